import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { leaseSecondsOf } from '../../../../crd/spec/policy-spec.ts';
import { secretSourcesIn } from '../../../../crd/spec/secret-source.ts';
import { pairFailover } from '../../../../reconcilers/adopt/group-draft.ts';
import { type GroupRows, readGroupRows } from '../../../adapters/stores/postgres/group-rows.ts';
import { rowOf } from '../../../adapters/stores/postgres/stored-groups.ts';
import type { ListedRow } from '../../../adapters/stores/postgres/table.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { firstSharingRedis } from '../shared-servers.ts';

/** If the standby fails with the leader on it, nothing renews the primary's lease until the other controller leads. */
const minLeaseSeconds = pairFailover.leaseSeconds;

/** Throws UnderstudyError unless the spec means the same on every machine, and its lease outlasts an election. */
export function checkPortable({ spec }: FailoverGroup, location: string): void {
  const leaseSeconds = leaseSecondsOf(spec);
  const isShort = leaseSeconds > 0 && leaseSeconds < minLeaseSeconds;
  const what = spec.units.length > 0 ? 'the programs' : 'writes';
  const problems = [
    ...(isShort
      ? [
          `spec.failover.leaseSeconds is ${leaseSeconds}, so ${what} would stop while the controllers elect a leader. Remove that line, or set at least ${minLeaseSeconds}.`,
        ]
      : []),
    ...spec.nodes.flatMap(({ local }, index) =>
      local === undefined
        ? []
        : `spec.nodes[${index}].local would be another host for each controller. Use ssh.`,
    ),
    ...secretSourcesIn(spec).flatMap(([field, { secret }]) =>
      secret === undefined ? [] : `${field}.secret needs Kubernetes. Use a file in /etc/understudy.`,
    ),
  ];
  if (problems.length > 0)
    throw new UnderstudyError(
      'GroupInvalid',
      problems.map((problem) => `${location}: ${problem}`).join('\n'),
    );
}

type StoredGroups = ReadonlyMap<string, GroupRows | undefined>;

/** Parses the rows of every group, by its name. */
export const storedGroups = (rows: readonly ListedRow[]): StoredGroups =>
  new Map(
    Map.groupBy(rows, ({ group }) => group)
      .entries()
      .map(([name, own]) => [name, readGroupRows(rowOf(own, name, 'spec'), rowOf(own, name, 'status'))]),
  );

export const groupsInForce = (stored: StoredGroups): FailoverGroup[] =>
  [...stored.values()].flatMap((rows) => rows?.inForce?.group ?? []);

/** Throws UnderstudyError if the group comes from Git, since the next fetch would undo the change. */
export function checkNotFromGit(stored: StoredGroups, name: string): void {
  const source = stored.get(name)?.status.source;
  if (source?.file !== undefined)
    throw new UnderstudyError(
      'EditFailed',
      `The controllers take ${name} from ${source.url}, so nothing was stored. Commit the change to ${source.file} there.`,
    );
}

/** Throws UnderstudyError if two groups would share a Redis, as they would after a group is renamed. */
export function checkServersFree(inForce: readonly FailoverGroup[], groups: readonly FailoverGroup[]): void {
  const names = new Set(groups.map(({ metadata }) => metadata.name));
  const rivalOf = firstSharingRedis([
    ...inForce.filter(({ metadata }) => !names.has(metadata.name)),
    ...groups,
  ]);
  for (const group of groups) {
    const other = rivalOf(group);
    if (other !== undefined)
      throw new UnderstudyError(
        'GroupInvalid',
        `The groups ${group.metadata.name} and ${other.metadata.name} have a Redis in common, so nothing was stored. To rename a group, remove it first: understudy teardown`,
      );
  }
}
