import { rename } from 'node:fs/promises';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { DatabaseView, withTable } from '../../../access/database/database-view.ts';
import { checkPortable, checkServersFree } from '../../../access/database/document-checks.ts';
import { forgetState } from '../../../access/file/forget-state.ts';
import { withGroup } from '../../../access/open-group.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { readGroupText } from '../../../stores/file/group-text.ts';
import { type Overlay, withValue } from '../../../stores/file/request-overlay.ts';
import { importGroup, rowsIfAny, validGroup } from '../../../stores/postgres/stored-groups.ts';
import { type Change, thisMachine } from '../changes.ts';
import type { DraftedGroup } from '../new-group.ts';
import { service, stopService, systemctl } from '../service.ts';
import { checkSettled, type ServiceGroup } from '../service-group.ts';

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
  await withTable(database, (table) => table.checkCreatable());
  checkServersFree(await withTable(database, rowsIfAny), [group]);
  const view = await DatabaseView.open(database, undefined);
  view.close();
  const leader = view.leader(group.metadata.name);
  if (leader !== undefined && view.group(group.metadata.name) !== undefined)
    throw new UnderstudyError(
      'BadUsage',
      `The database already has a group ${group.metadata.name}, led by ${leader}. Nothing was changed. To update it from this file, run: ${operatorCommand({}, 'apply', '--file', file)}`,
    );
}

export const storeDraft = (draft: string, database: string): Promise<void> =>
  withTable(database, (table) =>
    importGroup(table, { document: draft, generation: 1, status: {}, requests: {} }),
  );

/** The file is renamed before any controller uses the database, so the group is never managed from both. */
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
    await forgetState(file, group.metadata.name, stateDir);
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
  return withGroup({ file, stateDir }, async (access) => {
    const document = await readGroupText(file);
    const plain = validGroup(document, file);
    const { generation, status, problem } = await access.record();
    if (problem !== undefined) throw new UnderstudyError('EditFailed', problem);
    const [written, merged] = [plain.metadata.annotations ?? {}, access.group.metadata.annotations ?? {}];
    const requests = Object.keys({ ...written, ...merged })
      .filter((name) => written[name] !== merged[name])
      .reduce<Overlay>((overlay, name) => withValue(overlay, plain, [name, merged[name] ?? '']), {});
    await withTable(database, (table) => importGroup(table, { document, generation, status, requests }));
  });
}

/** For a machine that is no node, and has handed its group over. */
export const retireService = (): Change => ({
  on: thisMachine,
  summary: `Disable ${service}: from now on, run commands on a node`,
  details: ['its options in /etc/default/understudy, such as the Sentinel port, must be set on the nodes'],
  apply: () => systemctl('disable', '--now', service),
});
