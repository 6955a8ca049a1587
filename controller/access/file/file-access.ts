import { type FSWatcher, watch } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { setPaused, setSpecPrimary } from '../../../crd/yaml/edit.ts';
import type { GroupAccess, GroupChoice, Listing, SpecEdit } from '../../ports/group-access.ts';
import { fileAdvice } from '../../render/controller-advice.ts';
import { FileSecrets } from '../../secrets/file-secrets.ts';
import { unitText } from '../../secrets/service-credentials.ts';
import { isControllerRunning } from '../../stores/file/exclusive.ts';
import { findStateDir } from '../../stores/file/find-state.ts';
import { changeRequest } from '../../stores/file/requests.ts';
import { editGroupFile } from './edit-group-file.ts';
import { isRevertedByGit } from './git-checkout.ts';
import { optionsHere, readDocuments, readGroup } from './group-document.ts';
import { readRecordedStatus } from './recorded-status.ts';
import { writableFile } from './writable-file.ts';

/** A group in a YAML file. Throws UnderstudyError. */
export async function openFileGroup(choice: GroupChoice): Promise<GroupAccess> {
  const { path, file, folder, group } = await readGroup(choice);
  const secrets = new FileSecrets({ folder, env: process.env, unitText });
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
    revertedBy: async (edit) => ((await isRevertedByGit(file, edit)) ? 'Git' : undefined),
    close: () => secrets.close(),
  };
}

export async function listFiles(choice: GroupChoice): Promise<Listing> {
  const path = resolve(choice.file);
  const documents = (await readDocuments(path)).documents.map(async ({ file, parsed }) => ({
    location: file,
    parsed,
    commandOptions: await optionsHere(file, parsed.ok ? parsed.group.metadata.name : undefined),
    controllerAdvice: fileAdvice(path),
    record: () => readRecordedStatus(file, choice.stateDir),
    isControllerRunning: () => isLookedAfter(file),
  }));
  return {
    location: path,
    whenEmpty: `${path} has no YAML file with a group.`,
    documents: await Promise.all(documents),
  };
}

/** Whether a controller on this machine works on the file, or on the folder that it is in. */
export async function isLookedAfter(file: string): Promise<boolean> {
  const answers = [file, dirname(file)].map((path) => isControllerRunning(path).catch(() => false));
  return (await Promise.all(answers)).includes(true);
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
