/**
 * Tells a group's backups from those of another installation that has the same name, and so the same folder in a store.
 */
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { Backup, Manifest } from './manifest.ts';

export interface Owner {
  readonly group: FailoverGroup;
  readonly status: Status;
}

const addressesOf = ({ spec }: FailoverGroup): string[] =>
  spec.nodes.map(({ redis }) => `${redis.host}:${redis.port}`);

/** The fields by which a manifest names its group. A group without the resync guard has no ID. */
export const ownerFields = ({ group, status }: Owner): Pick<Manifest, 'group' | 'groupId' | 'addresses'> => ({
  group: group.metadata.name,
  ...(status.groupId !== undefined && { groupId: status.groupId }),
  addresses: addressesOf(group),
});

const isInLineage = ({ lineage = [] }: Status, backup: Backup): boolean =>
  lineage.some(({ replicationId }) => replicationId === backup.replicationId);

/**
 * True if the backup is provably the group's, so that retention may delete it. `replicationId` is that of the group's
 * data now, which no other primary can have. The group's ID alone is no proof: a clone of the machines has it too.
 */
export function isProvedOwn({ group, status }: Owner, backup: Backup, replicationId?: string): boolean {
  if (backup.replicationId === replicationId) return true;
  const sharesNode = addressesOf(group).some((address) => backup.addresses?.includes(address));
  const { groupId } = backup;
  return sharesNode && (groupId === undefined ? isInLineage(status, backup) : groupId === status.groupId);
}

/** True if `latest` or `--undo` may mean this backup. One without a group ID counts if status knows its data. */
export function isOwn(owner: Owner, backup: Backup): boolean {
  const { status } = owner;
  if (isProvedOwn(owner, backup, status.primaryReplicationId)) return true;
  return (
    backup.groupId === undefined && (isInLineage(status, backup) || backup.id === status.backups?.last?.id)
  );
}

/** True if the backups name no group ID, and come from one set of servers, as those of a migration do. */
export function areOneImport(backups: readonly Backup[]): boolean {
  const sources = new Set(backups.map(({ addresses, replicationId }) => addresses?.join() ?? replicationId));
  return sources.size === 1 && backups.every(({ groupId }) => groupId === undefined);
}
