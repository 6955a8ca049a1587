import { shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import { DatabaseView, withTable } from '../../../access/database/database-view.ts';
import { forgetState } from '../../../access/file/forget-state.ts';
import { withGroup } from '../../../access/open-group.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { serviceDatabaseFile } from '../../../stores/file/options-for-file.ts';
import { statusFileOf, writeStatusFile } from '../../../stores/file/status-file.ts';
import { deleteGroup } from '../../../stores/postgres/stored-groups.ts';
import { type Change, thisMachine } from '../changes.ts';
import { putFile } from '../local-files.ts';
import { service } from '../service.ts';
import { checkSettled, choiceOf, type ServiceGroup } from '../service-group.ts';
import type { Machine, Machines } from './machines.ts';
import { stopChange } from './node-services.ts';
import { credentialFiles } from './secret-copies.ts';

/** The controller's copy of the rows must go, or it would write the group into the next database. */
const forgetDatabase = `rm -rf ${serviceDatabaseFile} /var/lib/understudy-controller/.state/store-url-* /var/lib/understudy-state/.state/store-url-*`;

export const forgetDatabaseHere = (own: Machine): Change => ({
  on: thisMachine,
  summary: `Delete ${serviceDatabaseFile}`,
  apply: () => own.run(forgetDatabase),
});

interface Leaving extends ServiceGroup {
  readonly database: string;
  readonly stateDir: string | undefined;
  /** The database has other groups, so the nodes' services go on. */
  readonly hasOthers: boolean;
}

/** Leaves the group in its file on this machine, with history and requests, and no controller working on it. */
export async function moveOut(leaving: Leaving, { own, nodes }: Machines): Promise<Change[]> {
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
    apply: () => withTable(database, (table) => deleteGroup(table, group.metadata.name)),
  };
  const restart = (node: Machine): Change => ({
    on: node.name,
    summary: `Start ${service}`,
    apply: () => node.run(`systemctl start ${service}`),
  });
  const retire = (node: Machine): Change => ({
    on: node.name,
    summary: `Disable ${service}, and delete its credentials`,
    details: [serviceDatabaseFile, ...credentials],
    apply: () =>
      node.run(`[ "$(systemctl show -P UnitFileState ${service})" != enabled ] || systemctl disable ${service}
        ${forgetDatabase} ${credentials.map(shellWord).join(' ')} /run/understudy-secrets /run/private/understudy-controller`),
  });
  const after = hasOthers
    ? [remove, ...nodes.map(restart)]
    : [...nodes.filter((node) => node !== own).map(retire), remove, forgetDatabaseHere(own)];
  return [...nodes.map(stopChange), save, ...after];
}

/** A change of primary that has begun meanwhile is part of the status, and the next controller finishes it. */
async function copyToFile({ file, group, database, stateDir }: Leaving): Promise<void> {
  const view = await DatabaseView.open(database, undefined);
  view.close();
  if (view.fault !== undefined) throw view.fault;
  const rows = view.group(group.metadata.name);
  if (rows?.inForce === undefined)
    throw new UnderstudyError('GroupInvalid', 'The database no longer has a valid group of that name.');
  await putFile(file, rows.inForce.document, 0o644);
  await forgetState(file, group.metadata.name, stateDir);
  await writeStatusFile(statusFileOf(file), {
    generation: rows.spec.generation,
    specHash: '',
    status: rows.status,
  });
  const { annotations = {} } = rows.inForce.group.metadata;
  await withGroup({ file, stateDir }, async (access) => {
    for (const name of Object.keys(rows.spec.requests))
      await access.request(name, () => annotations[name] ?? '');
  });
}
