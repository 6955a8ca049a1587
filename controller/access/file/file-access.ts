import { type FSWatcher, watch } from 'node:fs';
import { dirname } from 'node:path';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { setPaused, setSpecPrimary } from '../../../crd/yaml/edit.ts';
import type { GroupAccess, GroupChoice, SpecEdit } from '../../ports/group-access.ts';
import { fileAdvice } from '../../render/controller-advice.ts';
import { FileSecrets } from '../../secrets/file-secrets.ts';
import { unitText } from '../../secrets/secret-path.ts';
import { findStateDir } from '../../stores/file/find-state.ts';
import { changeRequest } from '../../stores/file/request-files.ts';
import { isLookedAfter, isUnresponsive } from './controller-probe.ts';
import { editGroupFile } from './edit-group-file.ts';
import { isRevertedByGit } from './git-checkout.ts';
import { optionsHere, readGroup } from './group-document.ts';
import { readRecordedStatus } from './recorded-status.ts';
import { writableFile } from './writable-file.ts';

/** A group in a YAML file. Throws UnderstudyError. */
export async function openFileGroup(choice: GroupChoice): Promise<GroupAccess> {
  const { path, file, folder, group } = await readGroup(choice);
  const secrets = new FileSecrets({ folder, env: process.env, unitText, masker: choice.masker });
  return {
    group,
    location: file,
    commandOptions: await optionsHere(file, group.metadata.name),
    controllerAdvice: fileAdvice(path),
    secrets,
    stateDir: () => findStateDir(file, choice.stateDir),
    read: async () => (await readGroup({ ...choice, file, group: group.metadata.name })).group,
    record: () => readRecordedStatus(file, choice.stateDir, group),
    watch: (onChange) => watchFolder(dirname(file), onChange),
    editSpec: (edit) => editGroupFile(file, (text) => editedSpec(text, file, edit)),
    request: async (annotation, edit) => {
      await changeRequest(file, annotation, edit, choice.stateDir);
    },
    writableSecret: (source) => writableFile(source, folder),
    isControllerRunning: () => isLookedAfter(file),
    isUnresponsive: () => isUnresponsive(file),
    revertedBy: async (edit) => ((await isRevertedByGit(file, edit)) ? 'Git' : undefined),
    close: () => secrets.close(),
  };
}

/** A field that already has the value, if only by default, is left alone. */
function editedSpec(text: string, file: string, { primary, paused }: SpecEdit): string {
  const parsed = parseFailoverGroup(text, file);
  const spec = parsed.ok ? parsed.group.spec : undefined;
  const moved = primary === undefined || primary === spec?.primary ? text : setSpecPrimary(text, primary);
  return paused === undefined || paused === spec?.paused ? moved : setPaused(moved, paused);
}

/** Polling interval (ms), for changes that inotify misses. */
const pollMs = 100;

/** Watches the folder, because its files are replaced by rename. */
function watchFolder(folder: string, onChange: () => void): () => void {
  const timer = setInterval(onChange, pollMs);
  let watcher: FSWatcher | undefined;
  try {
    watcher = watch(folder, () => onChange()).on('error', () => undefined);
  } catch {
    // Polling is enough when the inotify limit is reached.
  }
  return () => {
    clearInterval(timer);
    watcher?.close();
  };
}
