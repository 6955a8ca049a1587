import { rename } from 'node:fs/promises';
import { operatorCommand } from '../../../../../reconcilers/facts/operator-command.ts';
import { shellWord } from '../../../../../reconcilers/facts/shell-word.ts';
import { readGroupText } from '../../../../adapters/stores/file/group-text.ts';
import { serviceDatabaseFile } from '../../../../adapters/stores/file/options-for-file.ts';
import { type Overlay, withValue } from '../../../../adapters/stores/file/request-overlay.ts';
import { statusFileOf, writeStatusFile } from '../../../../adapters/stores/file/status-file.ts';
import {
  deleteGroup,
  importGroup,
  rowsIfAny,
  validGroup,
} from '../../../../adapters/stores/postgres/stored-groups.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { DatabaseView, usingTable } from '../../../access/database/database-view.ts';
import {
  checkPortable,
  checkServersFree,
  groupsInForce,
  storedGroups,
} from '../../../access/database/document-checks.ts';
import { deleteState } from '../../../access/file/file-access.ts';
import { usingGroup } from '../../../access/open-group.ts';
import { type Change, thisMachine } from '../changes.ts';
import { putFile } from '../local-files.ts';
import type { DraftedGroup } from '../new-group.ts';
import { service, stopService, systemctl } from '../service.ts';
import { checkSettled, choiceOf, type ServiceGroup } from '../service-group.ts';
import type { Machine, Machines } from './machines.ts';
import { stopChange } from './node-services.ts';
import { credentialFiles } from './secret-copies.ts';

/** Throws UnderstudyError if the database cannot take this new group, or this group from a file. */
export async function checkMoveIn(
  { file, group }: DraftedGroup,
  database: string,
  others: readonly ServiceGroup[],
): Promise<void> {
  checkPortable(group, file);
  const [other] = others.filter((one) => one.database === undefined);
  if (other !== undefined)
    throw new UnderstudyError(
      'NotSupported',
      `The service also manages ${other.file}, and it uses either files or a database. Nothing was changed. Remove that group first, and set it up again afterwards: ${operatorCommand({}, 'teardown', '--group', other.group.metadata.name)}`,
    );
  await usingTable(database, (table) => table.checkCreatable());
  checkServersFree(groupsInForce(storedGroups(await usingTable(database, rowsIfAny))), [group]);
  const view = await DatabaseView.open(database);
  view.close();
  const leader = view.leader(group.metadata.name);
  if (leader !== undefined && view.group(group.metadata.name) !== undefined)
    throw new UnderstudyError(
      'BadUsage',
      `The database already has a group ${group.metadata.name}, led by ${leader}. Nothing was changed. To update it from this file, run: ${operatorCommand({}, 'apply', '--file', file)}`,
    );
}

export const storeDraft = (draft: string, database: string): Promise<void> =>
  usingTable(database, (table) =>
    importGroup(table, { document: draft, generation: 1, status: {}, requests: {} }),
  );

/**
 * Plans to move a group from its file into the database. The file is renamed, so the group is never managed from both.
 */
export function moveIn(
  { file, group }: ServiceGroup,
  database: string,
  stateDir: string | undefined,
): Change {
  const apply = async (): Promise<void> => {
    await checkSettled({ file, stateDir });
    await stopService();
    try {
      await checkSettled({ file, stateDir });
      await copyToDatabase(file, database, stateDir);
      await rename(file, `${file}.moved`);
    } catch (cause) {
      await systemctl('start', service).catch(() => undefined);
      throw cause;
    }
    await deleteState(file, group.metadata.name, stateDir);
  };
  return {
    on: thisMachine,
    summary: `Stop ${service}, and move the group into the database with its history and requests`,
    details: [
      `keep its file as ${file}.moved`,
      ...(group.spec.backup?.to.directory === undefined
        ? []
        : [`the backups in ${group.spec.backup.to.directory} stay here: set spec.backup.to to ssh or s3`]),
    ],
    apply,
  };
}

function copyToDatabase(file: string, database: string, stateDir: string | undefined): Promise<void> {
  return usingGroup({ file, stateDir }, async (access) => {
    const document = await readGroupText(file);
    const declared = validGroup(document, file);
    const { generation, status, problem } = await access.record();
    if (problem !== undefined) throw new UnderstudyError('EditFailed', problem);
    const [written, merged] = [declared.metadata.annotations ?? {}, access.group.metadata.annotations ?? {}];
    const requests = Object.keys({ ...written, ...merged })
      .filter((name) => written[name] !== merged[name])
      .reduce<Overlay>((overlay, name) => withValue(overlay, declared, [name, merged[name] ?? '']), {});
    await usingTable(database, (table) => importGroup(table, { document, generation, status, requests }));
  });
}

/** Disables the service on a machine that is not a node, after its group has moved into the database. */
export const retireService = (): Change => ({
  on: thisMachine,
  summary: `Disable ${service}: from now on, run commands on a node`,
  details: ['its options in /etc/default/understudy, such as the Sentinel port, must be set on the nodes'],
  apply: () => systemctl('disable', '--now', service),
});

/** Deletes the connection string, and the cached rows, which the controller would write into the next database. */
const forgetDatabaseScript = `rm -rf ${serviceDatabaseFile} /var/lib/understudy-controller/.state/store-url-* /var/lib/understudy-state/.state/store-url-*`;

export const forgetDatabaseHere = (own: Machine): Change => ({
  on: thisMachine,
  summary: `Delete ${serviceDatabaseFile}`,
  apply: () => own.run(forgetDatabaseScript),
});

export const retireController = (node: Machine, credentials: readonly string[]): Change => ({
  on: node.name,
  summary: `Disable ${service}, and delete its credentials`,
  details: [serviceDatabaseFile, ...credentials],
  apply: () =>
    node.run(`[ "$(systemctl show -P UnitFileState ${shellWord(service)})" != enabled ] || systemctl disable ${shellWord(service)}
        ${forgetDatabaseScript} ${credentials.map(shellWord).join(' ')} /run/understudy-secrets /run/private/understudy-controller`),
});

interface LeavingGroup extends ServiceGroup {
  readonly database: string;
  /** True if the database has other groups, so the nodes' services are started again. */
  readonly hasOthers: boolean;
}

/** Plans to move a group from the database to a local file, with status and requests. No controller manages it then. */
export async function moveOut(leaving: LeavingGroup, { own, nodes }: Machines): Promise<Change[]> {
  const { file, group, database, hasOthers } = leaving;
  await checkSettled(choiceOf(leaving));
  const credentials = await credentialFiles(group);
  const save: Change = {
    on: thisMachine,
    summary: `Write the group to ${file}, with its history and requests`,
    apply: () => copyToFile(leaving),
  };
  const remove: Change = {
    on: thisMachine,
    summary: 'Delete the group from the database',
    apply: () => usingTable(database, (table) => deleteGroup(table, group.metadata.name)),
  };
  const restart = (node: Machine): Change => ({
    on: node.name,
    summary: `Start ${service}`,
    apply: () => node.run(`systemctl start ${shellWord(service)}`),
  });
  const cleanup = hasOthers
    ? [remove, ...nodes.map(restart)]
    : [
        ...nodes.filter((node) => node !== own).map((node) => retireController(node, credentials)),
        remove,
        forgetDatabaseHere(own),
      ];
  return [...nodes.map(stopChange), save, ...cleanup];
}

/**
 * Saves spec, status and requests to files. The next controller finishes a change of primary that has begun meanwhile.
 */
export async function copyToFile({
  file,
  group,
  database,
  stateDir,
}: Omit<LeavingGroup, 'hasOthers'>): Promise<void> {
  const view = await DatabaseView.open(database);
  view.close();
  if (view.fault !== undefined) throw view.fault;
  const rows = view.group(group.metadata.name);
  if (rows?.inForce === undefined)
    throw new UnderstudyError('GroupInvalid', 'The database no longer has a valid group of that name.');
  await putFile(file, rows.inForce.document, 0o644);
  await deleteState(file, group.metadata.name, stateDir);
  await writeStatusFile(statusFileOf(file), {
    generation: rows.spec.generation,
    specHash: '',
    status: rows.status,
  });
  const { annotations = {} } = rows.inForce.group.metadata;
  await usingGroup({ file, stateDir }, async (access) => {
    for (const name of Object.keys(rows.spec.requests))
      await access.request(name, () => annotations[name] ?? '');
  });
}
