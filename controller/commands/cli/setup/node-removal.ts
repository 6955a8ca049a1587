import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { heldUnits } from '../../../../reconcilers/facts/programs/held-units.ts';
import { commandLine } from '../../../../reconcilers/facts/shell-word.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { hasTakenPolicies, releaseContainers } from '../../../adapters/hosts/local/container-record.ts';
import { UnitFolder } from '../../../adapters/hosts/local/unit-folder.ts';
import { overridesOf } from '../../../loop/pass/overrides.ts';
import { asRoot } from './admin-logins.ts';
import type { Change } from './changes.ts';
import {
  installedParts,
  isProgram,
  type NodeState,
  resetArguments,
  restartDropInRemoval,
  runInstaller,
} from './node-changes.ts';
import { removingSuffix, type ServiceGroup } from './service-group.ts';
import type { SetupRecord } from './setup-record.ts';

interface Removal extends ServiceGroup {
  readonly record: SetupRecord;
  readonly primary: string;
  /** The settings that each Redis is left with. An earlier step of the teardown finds them out. */
  readonly resets: () => Promise<SetupRecord['settings']>;
}

/** The group without the nodes that have no SSH, where nothing can be installed. */
export const withSshOnly = (group: FailoverGroup): FailoverGroup => ({
  ...group,
  spec: { ...group.spec, nodes: group.spec.nodes.filter(({ ssh }) => ssh !== undefined) },
});

/** Sorts the primary first, or its watchdog would stop the programs when the lease expires. */
export const primaryFirst = (nodes: readonly NodeState[], primary: string): NodeState[] =>
  nodes.toSorted((one, other) => Number(other.name === primary) - Number(one.name === primary));

/** The programs that are held now. `group` must have its submitted requests. */
export function heldPrograms({ metadata, spec }: FailoverGroup, status: Status): string[] {
  const overrides = overridesOf(metadata.annotations ?? {});
  return heldUnits({ spec, overrides, status, now: Date.now(), wall: agreedWall })
    .map(({ name }) => name)
    .filter(isProgram);
}

/** Plans what a teardown does on a node with SSH. */
export function nodeRemoval({ file, group, record, primary, resets }: Removal, node: NodeState): Change[] {
  const { name: on, login } = node;
  const { held = [] } = record;
  // A program that was added later was never enabled, because the controller started it.
  const wasAdded = (unit: string): boolean =>
    node.startedUnits.includes(unit) && !record.disabled.includes(unit);
  const enabled = group.spec.units
    .map(({ name }) => name)
    .filter((unit) => !held.includes(unit))
    .filter((unit) => (record.enabled.includes(unit) || wasAdded(unit)) && !node.missingUnits.includes(unit));
  const changes: Change[] = [
    ...keepHeldOff(held, primary, node),
    {
      on,
      summary: 'Remove the node script and guards, and restore ordinary replication',
      details: [
        ...installedParts(group, node),
        ...node.otherGroups.map((name) => `the same for the group ${name}, which has the same Redis unit`),
        'the Redis users understudy-replica-NODE',
        'the containers of the programs that work here get their restart policies back',
        'edit redis.conf if Redis would start from it with another role, password, replication login or appendonly',
        'other settings of spec.redis.config last until Redis restarts, unless redis.conf has them',
      ],
      apply: async (report) => {
        const more = resetArguments({ ...record, settings: await resets() }, on);
        for (const line of await runInstaller({ file: file + removingSuffix }, node, more)) report(line);
      },
    },
    ...restartDropInRemoval(node),
  ];
  if (on === primary && enabled.length > 0)
    changes.push({
      on,
      summary: 'Enable the programs at boot, here only, so that they cannot run twice',
      details: enabled,
      apply: () => asRoot(login, commandLine(['systemctl', 'enable', '--', ...enabled])),
    });
  return changes;
}

/** Comes before the removal of the guards, which until then keep even an enabled program from starting at a boot. */
function keepHeldOff(held: readonly string[], primary: string, node: NodeState): Change[] {
  const enabled = held.filter((unit) => node.enabledUnits.includes(unit));
  const listed = node.name === primary ? held : enabled;
  if (listed.length === 0) return [];
  const details = listed.map(
    (unit) =>
      `${unit}: to run it again, on ${primary} only: ${commandLine(['systemctl', 'enable', '--now', unit])}`,
  );
  const apply = async (): Promise<void> => {
    if (enabled.length > 0) await asRoot(node.login, commandLine(['systemctl', 'disable', '--', ...enabled]));
  };
  return [{ on: node.name, summary: 'Keep the held programs off, also after a reboot', details, apply }];
}

/** Plans what a teardown does on the `local` hosts. */
export const localRemovals = ({ spec }: FailoverGroup, primary: string): Change[] =>
  spec.nodes.flatMap(({ name: on, local }): Change[] => {
    if (local === undefined || !hasTakenPolicies(local.directory)) return [];
    const apply: Change['apply'] = async (report) => {
      const folder = new UnitFolder(local.directory);
      const places = spec.units.map(({ name }) => folder.place(name));
      for (const line of await releaseContainers(places, on === primary)) report(line);
    };
    return [{ on, summary: 'Give the restart policies back to the containers that work here', apply }];
  });
