import { execFile } from 'node:child_process';
import { watch } from 'node:fs';
import { readFile, realpath, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { gitOriginOf } from '../../../../crd/git-source.ts';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import { readStatus } from '../../../../crd/read-status.ts';
import { FileSecrets } from '../../../adapters/secrets/file-secrets.ts';
import { unitText } from '../../../adapters/secrets/secret-path.ts';
import { isControllerHung, isControllerRunning } from '../../../adapters/stores/file/announcement.ts';
import { findStateDir, recordFileOf, unrenamedRecord } from '../../../adapters/stores/file/find-state.ts';
import { hashOf } from '../../../adapters/stores/file/group-record.ts';
import { preparedDraftOf } from '../../../adapters/stores/file/prepared-drafts.ts';
import { changeRequest } from '../../../adapters/stores/file/request-files.ts';
import { knownStateDirs } from '../../../adapters/stores/file/state-dir.ts';
import { withFullDisk } from '../../../adapters/stores/file/state-disk.ts';
import { statusFileOf } from '../../../adapters/stores/file/status-file.ts';
import { attempt, codeOf } from '../../../ports/error-code.ts';
import type {
  GroupAccess,
  GroupChoice,
  ListedDocument,
  OpenListing,
  RecordedStatus,
  SpecEdit,
} from '../../../ports/group-access.ts';
import { fileAdvice, gitAdvice } from '../../../serve/render/controller-advice.ts';
import { withFreezeCheck } from '../frozen-controller.ts';
import { editGroupFile } from './edit-group-file.ts';
import { firstPasswordFile } from './first-password-file.ts';
import {
  documentOf,
  emptyFolderText,
  type GroupDocument,
  type OptionsOfFile,
  optionsHere,
  readDocuments,
  readGroup,
  validAmong,
} from './group-document.ts';
import { editReversibly } from './reversible-edit.ts';
import { writableFile } from './writable-file.ts';

/** Opens a group in a YAML file for a CLI command. Throws UnderstudyError. */
export async function openFileGroup(choice: GroupChoice): Promise<GroupAccess> {
  return accessTo(await readGroup(choice), choice, await optionsHere());
}

async function accessTo(
  { path, file, folder, group, withRequests }: GroupDocument,
  choice: GroupChoice,
  optionsOf: OptionsOfFile,
): Promise<GroupAccess> {
  const secrets = new FileSecrets({ folder, env: process.env, unitText, masker: choice.masker });
  const access: GroupAccess = {
    ...baseAccess(file, path, optionsOf(file, group.metadata.name)),
    ...((await followsGit(group, file, choice.stateDir)) && { controllerAdvice: gitAdvice(path) }),
    group,
    secrets,
    stateDir: () => findStateDir(file, choice.stateDir),
    read: async () => (await readGroup({ ...choice, file, group: group.metadata.name })).group,
    record: () => readRecordedStatus(file, choice.stateDir, group),
    watch: (onChange) => watchFolder(dirname(file), onChange),
    editSpec: (edit) => editReversibly(file, edit, choice.stateDir),
    editDocument: (edit) => editGroupFile(file, edit),
    request: async (annotation, edit) => {
      await changeRequest(file, annotation, edit, choice.stateDir);
    },
    withRequests,
    writableSecret: (source) => writableFile(source, folder),
    firstPassword: () => firstPasswordFile(access),
    revertedBy: async (edit) => ((await isRevertedByGit(file, edit)) ? 'Git' : undefined),
    close: () => secrets.close(),
  };
  return access;
}

/**
 * True if the controller takes the group from Git. Checks status too: the annotation stays when Git is no longer used.
 */
async function followsGit(
  group: GroupAccess['group'],
  file: string,
  stateDir: string | undefined,
): Promise<boolean> {
  if (gitOriginOf(group) === undefined) return false;
  const { status } = await readRecordedStatus(file, stateDir);
  return status.source !== undefined || status.conditions === undefined;
}

export async function listFiles(choice: GroupChoice): Promise<OpenListing> {
  const path = resolve(choice.file);
  const [{ isFolder, documents }, optionsOf] = [await readDocuments(path), await optionsHere()];
  const byName = Map.groupBy(validAmong(documents), ({ group }) => group.metadata.name);
  return {
    location: path,
    whenEmpty: documents.length === 0 ? await emptyFolderText(path) : '',
    documents: documents.map(({ file, parsed }) =>
      withFreezeCheck({
        ...baseAccess(file, path, optionsOf(file, parsed.ok ? parsed.group.metadata.name : undefined)),
        parsed,
        record: () => readRecordedStatus(file, choice.stateDir),
      }),
    ),
    open: async (name) => {
      const [found, second] = byName.get(name) ?? [];
      // `openFileGroup` explains why a name is missing or ambiguous.
      if (found === undefined || second !== undefined) return openFileGroup({ ...choice, group: name });
      return accessTo(await documentOf(choice, isFolder, found), choice, optionsOf);
    },
    close: () => undefined,
  };
}

/** Builds the part of `GroupAccess` that needs no valid spec. `path`: what --file names. */
function baseAccess(
  file: string,
  path: string,
  commandOptions: readonly string[],
): Omit<ListedDocument, 'parsed' | 'record'> {
  return {
    location: file,
    commandOptions,
    controllerAdvice: fileAdvice(path),
    isControllerRunning: () => hasLocalController(file),
    isUnresponsive: () => onFileOrFolder(file, isControllerHung),
  };
}

/** Polling interval (ms), for changes that inotify misses. */
const pollMs = 100;

/** Watches the folder, because its files are replaced by rename. */
function watchFolder(folder: string, onChange: () => void): () => void {
  const timer = setInterval(onChange, pollMs);
  // Polling is enough when the inotify limit is reached.
  const watcher = attempt(() => watch(folder, () => onChange()).on('error', () => undefined));
  return () => {
    clearInterval(timer);
    watcher?.close();
  };
}

const onFileOrFolder = async (file: string, check: (path: string) => Promise<boolean>): Promise<boolean> =>
  (await Promise.all([file, dirname(file)].map((path) => check(path).catch(() => false)))).includes(true);

/** Whether a controller on this machine works on the file, or on the folder that it is in. */
export const hasLocalController = (file: string): Promise<boolean> =>
  onFileOrFolder(file, isControllerRunning);

/** Reads the status file of a group. The status is empty if no controller has written one. Never rejects. */
export async function readRecordedStatus(
  file: string,
  stateDir?: string,
  group?: FailoverGroup,
): Promise<RecordedStatus> {
  const statusFile = await recordFileOf(file, stateDir, group);
  const nothing = { generation: 0, status: {} };
  let text: string;
  try {
    text = await readFile(statusFile, 'utf8');
  } catch (error) {
    const code = codeOf(error);
    return code === 'ENOENT' ? nothing : { ...nothing, problem: `${statusFile} cannot be read (${code}).` };
  }
  try {
    const record =
      (await unrenamedRecord(statusFile)) ??
      (JSON.parse(text) as { generation?: unknown; specHash?: unknown; status?: unknown });
    // Count an edit that the controller has not read yet as the next generation.
    const isEdited = group !== undefined && hashOf(group.spec) !== record.specHash;
    const generation = (typeof record.generation === 'number' ? record.generation : 0) + Number(isEdited);
    const read = readStatus(record.status);
    if (read !== undefined)
      return { generation, status: withFullDisk(read.status, await findStateDir(file, stateDir)) };
  } catch {
    // Reported below, like a file without a status.
  }
  return { ...nothing, problem: `${statusFile} cannot be understood. Another version may have written it.` };
}

/** Whether Git tracks the file, and its committed version contradicts the edit. */
async function isRevertedByGit(file: string, edit: SpecEdit): Promise<boolean> {
  try {
    const target = await realpath(file);
    const { stdout } = await promisify(execFile)('git', ['cat-file', 'blob', `HEAD:./${basename(target)}`], {
      cwd: dirname(target),
      env: { ...process.env, LC_ALL: 'C' },
      timeout: 5_000,
    });
    const committed = parseFailoverGroup(stdout, file);
    if (!committed.ok) return true;
    const { primary, paused } = committed.group.spec;
    return (edit.primary ?? primary) !== primary || (edit.paused ?? paused) !== paused;
  } catch (cause) {
    // Git refuses to read another user's checkout, but the refusal shows that there is one.
    return String((cause as { stderr?: unknown }).stderr).includes('safe.directory');
  }
}

/** Deletes status and requests, which a later group on the same servers would inherit. No controller may be running. */
export async function deleteState(file: string, group: string, stateDir: string | undefined): Promise<void> {
  const folder = dirname(file);
  for (const dir of [
    (await findStateDir(file, stateDir)) ?? folder,
    folder,
    ...(await knownStateDirs(folder)),
  ]) {
    const status = statusFileOf(file, dir);
    for (const path of [
      status,
      preparedDraftOf(status),
      `${status}.spec`,
      join(dir, `.${group}.requests.json`),
    ])
      await rm(path, { force: true });
  }
}
