import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { simAddress, simAddressUnit } from '../../support/node/held-address.ts';
import type { StageOptions } from '../../support/node/stage.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import { Chance } from './chance.ts';
import { installationOf, type ShippedSetup } from './setups.ts';
import { fenceOf } from './sim-fence-port.ts';

/** Where the controllers run: on machines of their own, or one on each node, with a database as the store. */
export const placements = ['apart', 'nodes'] as const;
export type Placement = (typeof placements)[number];

export const placementOf = (seed: number): Placement =>
  new Chance(seed, 'placement').happens(0.2) ? 'nodes' : 'apart';

/** The properties of a simulated group before the first fault: drawn from a seed, or given by a scenario. */
export interface Setting extends StageOptions {
  readonly leaseSeconds: number;
  readonly cooldownSeconds: number;
  readonly maxLagBytes: number;
  /** Absent: Required. */
  readonly fencing?: 'BestEffort';
  readonly mode: 'Automatic' | 'Manual';
  readonly placement: Placement;
  /** How many run apart from the nodes. */
  readonly controllers: number;
  /** Nodes that another machine can switch off. */
  readonly fencedNodes: readonly string[];
  /** The shortest way (ms) between a controller and a node. */
  readonly wayMs: number;
  /** How often a message is lost, or comes late. */
  readonly messageFaults: number;
  /** The document of a shipped set-up. The simulator puts its own nodes and programs into it. */
  readonly shipped?: FailoverGroup['spec'];
  /** The nodes are pods of the Redis chart. */
  readonly hasPods?: boolean;
}

export function settingOf(seed: number, placement: Placement = 'apart'): Setting {
  const chance = new Chance(seed, 'setting');
  const names = ['a', 'b', 'c'].slice(0, chance.happens(0.6) ? 2 : 3);
  const units = ['bot-a.service', 'bot-b.service'].slice(0, 1 + chance.below(2));
  const leaseSeconds = chance.pick([0, 5, 15] as const);
  const writesPerSecond = chance.pick([2, 100, 2_000, 20_000] as const);
  const replicationMs = chance.scaled(0.05, 5);
  const fullSyncMs = chance.scaled(200, 20_000);
  const watchdogHaste = chance.happens(0.5) ? 0 : chance.between(0, 5_000);
  const wayMs = chance.scaled(0.05, 4);
  const messageFaults = chance.pick([0, 0.002, 0.02, 0.1] as const);
  const cooldownSeconds = chance.pick([0, 10, 60, 300] as const);
  const maxLagBytes = chance.happens(0.5) ? 1_000_000 : 1_000 + 2 * 40 * writesPerSecond;
  const fencedNodes = names.filter(() => chance.happens(0.4));
  const controllers = chance.happens(0.5) ? 2 : 1;
  const hasHosts = chance.happens(0.85) || placement === 'nodes';
  // Mostly all alike; sometimes each as it was set up.
  const appendOnly = names.filter(
    chance.pick([() => false, () => false, () => true, () => chance.happens(0.5)] as const),
  );
  const loadMs = chance.pick([0, 0, chance.scaled(50, 5_000), chance.scaled(5_000, 1_800_000)] as const);
  const saveMs = chance.pick([250, 250, chance.scaled(300, 30_000), chance.scaled(30_000, 600_000)] as const);
  // Drawn apart: the other draws of a seed stay what they were.
  const address = new Chance(seed, 'address').happens(0.3) ? [simAddressUnit] : [];
  const hook = new Chance(seed, 'hook');
  const hooked = names.filter(hook.pick([() => true, () => false, () => hook.happens(0.5)] as const));
  return {
    names,
    hooked: hasHosts ? hooked : [],
    units: hasHosts ? [...address, ...units] : [],
    isWarm: new Chance(seed, 'warm').happens(0.3),
    isUnguarded: new Chance(seed, 'guard').happens(0.15),
    hasHosts,
    leaseSeconds: hasHosts ? leaseSeconds : 0,
    cooldownSeconds,
    maxLagBytes,
    mode: 'Automatic',
    placement,
    controllers,
    fencedNodes: new Chance(seed, 'fence').happens(0.15) ? fencedNodes : [],
    appendOnly,
    loadMs,
    saveMs,
    writesPerSecond,
    bytesPerWrite: 40,
    replicationMs,
    fullSyncMs,
    watchdogHaste,
    watchdog: new Chance(seed, 'watchdog').pick(['noWaker', 'usual', 'fast'] as const),
    wayMs,
    messageFaults,
  };
}

/** What the set-up leaves open is drawn as for a varied seed: the load, the size of the data, the programs and the network. */
export function shippedSetting(seed: number, setup: ShippedSetup): Setting {
  const { spec, controllers, hasPowerFences } = installationOf(setup);
  const drawn = settingOf(seed, 'nodes');
  const names = ['a', 'b', 'c'].slice(0, spec.nodes.length);
  const hasHosts = spec.nodes.every(({ ssh }) => ssh !== undefined);
  const { leaseSeconds, cooldownSeconds, maxLagBytes, mode, killAfterSeconds } = spec.failover;
  const { appendonly } = spec.redis.config;
  return {
    ...drawn,
    // The simulated Redis has no memory limit and no save points to set.
    shipped: { ...spec, redis: { ...spec.redis, config: appendonly === undefined ? {} : { appendonly } } },
    names,
    hasHosts,
    hasPods: !hasHosts,
    hooked: hasHosts ? names : [],
    units: hasHosts && !setup.endsWith('-redis-alone') ? drawn.units : [],
    isUnguarded: false,
    watchdog: killAfterSeconds === 2 ? 'fast' : 'usual',
    leaseSeconds,
    cooldownSeconds,
    maxLagBytes,
    mode,
    placement: controllers === 'onEachNode' ? 'nodes' : 'apart',
    controllers: controllers === 'onEachNode' ? 0 : controllers,
    fencedNodes: hasPowerFences ? names : [],
    // The others begin with snapshots only, and get their AOF from the controller.
    appendOnly: drawn.appendOnly.length > 0 ? names : [],
    hasAofSetting: true,
  };
}

/** The group's document. */
export function specOf(setting: Setting): FailoverGroup['spec'] {
  const { names, units, hasHosts, leaseSeconds, cooldownSeconds, maxLagBytes, mode } = setting;
  const spec = setting.shipped ?? simSpec(names, leaseSeconds);
  const kill = setting.watchdog === 'fast' ? { killAfterSeconds: 2 } : {};
  const host = (name: string) => (hasHosts ? { ssh: { host: name, port: 22, user: 'root' } } : {});
  const fence = (name: string) => (setting.fencedNodes.includes(name) ? { fence: fenceOf(name) } : {});
  const { fencing = spec.failover.fencing } = setting;
  return {
    ...spec,
    primary: names[0],
    paused: false,
    nodes: names.map((name) => ({ name, redis: { host: name, port: 6379 }, ...host(name), ...fence(name) })),
    ...(units.includes(simAddressUnit) ? { address: simAddress } : {}),
    units: units.map((name) => ({
      name,
      ...(setting.isWarm === true && name !== simAddressUnit ? { standby: 'Warm' } : {}),
    })),
    failover: { ...spec.failover, mode, fencing, leaseSeconds, cooldownSeconds, maxLagBytes, ...kill },
  } as FailoverGroup['spec'];
}

export function describe(setting: Setting): string {
  const { names, units, hasHosts, leaseSeconds, controllers, writesPerSecond, fencedNodes } = setting;
  const hosts = hasHosts ? `${units.length} units, lease ${leaseSeconds} s` : 'no hosts';
  const placed = setting.placement === 'nodes' ? 'a controller on each' : `${controllers} controllers`;
  return `${names.length} nodes, ${hosts}, ${placed}, ${writesPerSecond} writes/s, fences ${fencedNodes.join(' ') || 'none'}, message faults ${setting.messageFaults}`;
}
