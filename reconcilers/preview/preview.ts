import type { FailoverGroupSpec, NodeSpec } from '../../crd/failover-group.ts';
import { derive } from '../facts/derive.ts';
import { isSame } from '../facts/is-same.ts';
import { isRemoved, isSameMachine, withMembers } from '../facts/members.ts';
import type { NodeObservation, UnitView } from '../facts/observation.ts';
import { nodesSharingFence } from '../facts/power-fence.ts';
import type { Situation } from '../facts/situation.ts';
import { canonical } from '../plan/settings/redis-config.ts';
import { costOf, loadOf } from '../plan/settings/setting-costs.ts';
import { type Decision, reconcile } from '../reconcile.ts';
import { formatBytes } from '../report/quantities.ts';
import { type Disruption, movesAndStops, primaryIn, runningOn } from './disruptions.ts';
import { changesForSetup, setupAdvice } from './needed-setup.ts';

type Proposal = Pick<Situation, 'spec' | 'overrides'>;

export interface Preview {
  /** The controller's first pass after the change. Absent unless every node was probed. */
  readonly decision?: Decision;
  readonly disruptions: readonly Disruption[];
  /** What the nodes must be set up again for, and how. Absent: nothing. */
  readonly setup?: string;
  readonly notes: readonly string[];
}

/** Predicts what a proposed spec and annotations would do to a running group. Without probes, it relies on status. */
export function preview(live: Situation, proposal: Proposal): Preview {
  const { spec, status } = withMembers({ spec: proposal.spec, status: live.status });
  const unprobed = spec.nodes.filter((node) => !live.spec.nodes.some((known) => isSameNode(known, node)));
  // Use no probes at all if one is missing, because the planner would treat that node as failed.
  const nodes = unprobed.length > 0 ? [] : live.observation.nodes.flatMap((node) => adaptProbe(spec, node));
  const { problem: _replaced, ...valid } = live;
  const next = {
    ...valid,
    ...proposal,
    spec,
    status,
    generation: live.generation + 1,
    observation: { ...live.observation, nodes },
  };
  const alreadyPending = movesAndStops(live).filter(({ when }) => when === 'later');
  const wasPending = (one: Disruption): boolean => alreadyPending.some((other) => isSame(one, other));
  const predicted = movesAndStops(next);
  const forSetup = changesForSetup(live.spec, spec);
  return {
    ...(nodes.length > 0 && { decision: reconcile(next) }),
    disruptions: [
      ...predicted.filter((one) => !wasPending(one)),
      ...lostNodes(live, spec),
      ...droppedPrograms(live, spec),
      ...lostAddress(live.spec, spec),
      ...settingCosts(live, spec),
      ...newRequests(live, proposal),
    ],
    ...(forSetup.length > 0 && { setup: setupAdvice(next, forSetup) }),
    notes: [
      ...predicted.filter(wasPending).map(({ message }) => `Pending even without this change. ${message}`),
      ...unprobed.map(
        ({ name }) => `${name} was not probed, because only the proposed file has its address.`,
      ),
      ...cautions(live.spec, spec),
    ],
  };
}

const isSameNode = (one: NodeSpec, other: NodeSpec): boolean =>
  (['name', 'redis', 'ssh', 'local'] as const).every((field) => isSame(one[field], other[field]));

const hasUnit = ({ units }: FailoverGroupSpec, unit: string): boolean =>
  units.some(({ name }) => name === unit);

const stoppedUnit: Omit<UnitView, 'name'> = {
  state: 'stopped',
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: false,
};

/** Adapts a node's probe to the proposed spec: drops a removed node, and assumes that new units are stopped. */
function adaptProbe(spec: FailoverGroupSpec, node: NodeObservation): NodeObservation[] {
  const { host } = node;
  if (!spec.nodes.some(({ name }) => name === node.name)) return [];
  // A setting that the probe has not read counts as different.
  const unread = Object.fromEntries(Object.keys(spec.redis.config).map((name) => [name, '?']));
  const redis =
    node.redis.state === 'answers'
      ? { ...node.redis, config: { ...unread, ...node.redis.config } }
      : node.redis;
  if (host.state !== 'answers') return [{ ...node, redis }];
  const units = spec.units.map(
    ({ name }) => host.units.find((unit) => unit.name === name) ?? { ...stoppedUnit, name },
  );
  return [{ ...node, redis, host: { ...host, units } }];
}

/** Finds a node in another spec: by its name, or else by its address. */
const entryOf = (node: NodeSpec, { nodes }: FailoverGroupSpec): NodeSpec | undefined =>
  nodes.find(({ name }) => name === node.name) ?? nodes.find((other) => isSameMachine(node, other));

function lostNodes(live: Situation, spec: FailoverGroupSpec): Disruption[] {
  return live.spec.nodes.flatMap((node): Disruption[] => {
    const proposed = entryOf(node, spec);
    const kind = node.name === primaryIn(live) ? 'primary' : 'standby';
    const disruption = (what: string): Disruption[] => [
      { kind, when: 'now', message: `The ${kind} ${node.name} would ${what}` },
    ];
    if (isRemoved(proposed))
      return isRemoved(node) ? [] : disruption('leave the group once the change of primary is complete.');
    if (proposed !== undefined && isSameNode(node, { ...proposed, name: node.name }))
      return proposed.name === node.name ? [] : disruption(`be renamed to ${proposed.name}.`);
    const what = proposed === undefined ? 'leave the group' : 'get another address or login';
    return disruption(
      kind === 'primary' ? `${what}, so the group may lose its primary. Switch over first.` : `${what}.`,
    );
  });
}

function droppedPrograms(live: Situation, spec: FailoverGroupSpec): Disruption[] {
  const group = derive(live);
  return group.nodes.flatMap((node): Disruption[] => {
    const isKept = node.spec !== undefined && entryOf(node.spec, spec) !== undefined;
    const programs = runningOn(group, node).filter((unit) => !isKept || !hasUnit(spec, unit));
    if (programs.length === 0) return [];
    const names = programs.join(', ');
    if (isKept) {
      const message = `${names} would leave spec.units, and stop on ${node.name}.`;
      return [{ kind: 'stop', when: 'now', message, programs }];
    }
    const message = `${names} would be left running on ${node.name}, unmanaged. Hold a program before you remove it.`;
    return [{ kind: 'unmanaged', when: 'now', message, programs }];
  });
}

function lostAddress(live: FailoverGroupSpec, next: FailoverGroupSpec): Disruption[] {
  if (live.address === undefined || isSame(live.address, next.address)) return [];
  return [
    { kind: 'address', when: 'now', message: 'The virtual IP that clients use would change or be removed.' },
  ];
}

/**
 * Predicts what the changed Redis settings would cost. A node that was not probed is assumed to match the live spec.
 */
function settingCosts(live: Situation, spec: FailoverGroupSpec): Disruption[] {
  const { nodes } = derive(live);
  const primary = nodes.find(({ name }) => name === primaryIn(live));
  const used = (primary?.data ?? primary?.recorded)?.usedMemoryBytes ?? 0;
  const before = live.spec.redis.config;
  const when = spec.paused ? 'later' : 'now';
  return Object.entries(spec.redis.config).flatMap(([name, wanted]): Disruption[] => {
    if (before[name] === wanted) return [];
    const limit = name === 'maxmemory' ? Number(canonical(wanted)) : 0;
    if (limit > 0 && limit <= used) {
      const message = `maxmemory would be below the ${formatBytes(used)} in use, so Redis would refuse writes or evict keys.`;
      return [{ kind: 'memory', when, message }];
    }
    const costs = nodes.flatMap(({ name: node, data }) => {
      const cost = costOf(
        name,
        data?.config[name] ?? before[name] ?? wanted,
        wanted,
        loadOf(data, primary?.data),
      );
      return cost === undefined ? [] : { node, effect: cost.effect };
    });
    return [...Map.groupBy(costs, ({ effect }) => effect)].map(([effect, on]) => ({
      kind: name === 'maxmemory' ? 'memory' : 'setting',
      when,
      message: `With ${name} "${wanted}", Redis on ${on.map(({ node }) => node).join(' and ')} would ${effect}.`,
    }));
  });
}

/**
 * Annotations that only get a warning: they take several passes, and their validity depends on when they are merged.
 */
const requestWarnings = [
  ['drill', 'requests a drill, which may move the primary and stop programs'],
  ['rollout', 'requests a rollout, which moves the primary and restarts programs'],
  ['restore', 'requests a restore, which stops programs and replaces all data'],
  ['acceptDataOf', 'chooses whose data to keep, which may move the primary'],
  ['confirmedFenced', 'confirms that a node is off, which may allow a failover'],
] as const;

const newRequests = (live: Proposal, { overrides }: Proposal): Disruption[] =>
  requestWarnings
    .filter(([name]) => overrides[name] !== undefined && !isSame(overrides[name], live.overrides[name]))
    .map(([, what]) => ({ kind: 'request', when: 'later', message: `An annotation ${what}.` }));

function cautions(live: FailoverGroupSpec, next: FailoverGroupSpec): string[] {
  const credentials = ({ redis, ssh }: FailoverGroupSpec) => [redis.auth, redis.tls, ssh];
  return [
    next.paused && 'The group would be paused, so it would not fail over.',
    !isSame(credentials(live), credentials(next)) && 'The changed credentials were neither read nor tried.',
    next.drill !== undefined &&
      !isSame(live.drill, next.drill) &&
      'Scheduled drills may move the primary and stop programs.',
    ...next.nodes.map(({ name, fence }) => {
      if (fence === undefined || live.nodes.some((node) => node.name === name && isSame(node.fence, fence)))
        return false;
      const twins = nodesSharingFence(name, next);
      return twins.length > 0
        ? `The fence of ${name} would not be used, because it points at the same machine as that of ${twins.join(' and ')}.`
        : `The changed fence of ${name} was not tried. Only a power-off drill shows that it switches the right machine.`;
    }),
    ...next.units.map(
      ({ name }) =>
        !hasUnit(live, name) &&
        `${name} is assumed to be installed and stopped on every node. It cannot start without that.`,
    ),
  ].filter((note) => note !== false);
}
