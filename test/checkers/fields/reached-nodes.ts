import { firstAofNote } from '../../../controller/loop/connect/first-aof-note.ts';
import type { FencePort } from '../../../controller/ports/fence.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { HostPort } from '../../../controller/ports/host.ts';
import type { Endpoint, RedisNodePort } from '../../../controller/ports/redis-node.ts';
import type { FailoverGroup, NodeSpec } from '../../../crd/failover-group.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { managedSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import type { Server } from '../../support/node/server.ts';
import { changeGuard } from '../../support/node/sim-guard.ts';
import { type Meddling, simNodes } from '../../support/world/sim-ports.ts';
import type { World } from '../../support/world/world.ts';

/** The simulated machines, and the primary address that was sent to each replica. */
export interface Machines {
  readonly world: World;
  readonly meddling: Meddling;
  readonly sent: Map<string, Endpoint>;
  /** The lease duration (s) that was last sent to each machine's watchdog. */
  readonly leases: Map<string, number>;
}

/** Known on every host, and starts on none. */
export const brokenUnit = 'bot-broken.service';
/** A value that Redis refuses, whatever the setting. */
export const refusedSetting = 'nonsense';

const done: Outcome = { kind: 'done' };
const refused = (reason: string, message: string): Outcome => ({ kind: 'refused', reason, message });

/** `b-too` is another name of machine b. Any other unknown name leads nowhere. */
function machineAt(world: World, address: string): string {
  const name = address.replace(/-too$/, '');
  return world.redis.has(name) ? name : 'nowhere';
}

/** The same object with some of its methods replaced. */
function overriding<T extends object>(inner: T, own: Partial<T>): T {
  return new Proxy(inner, {
    get(target, key) {
      if (Object.hasOwn(own, key)) return Reflect.get(own, key);
      const value: unknown = Reflect.get(target, key);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Redis shows sizes in bytes, whatever they were written in. */
function asShown(settings: Readonly<Record<string, string>>): Record<string, string> {
  const bytes = (value: string) => value.replace(/^(\d+)mb$/, (_all, mb) => String(Number(mb) * 1024 ** 2));
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, bytes(value)]));
}

function redisAt(machine: string, inner: RedisNodePort, machines: Machines, shown: readonly string[]) {
  const { world, sent } = machines;
  const seen = (view: RedisView): RedisView => {
    if (view.state !== 'answers') return view;
    const config = Object.fromEntries(Object.entries(view.config).filter(([name]) => shown.includes(name)));
    if (view.role === 'primary') return { ...view, config };
    const address = sent.get(machine);
    const of = address !== undefined && machineAt(world, address.host) === view.of.host ? address : view.of;
    return { ...view, config, of };
  };
  return overriding<RedisNodePort>(inner, {
    observe: async () => seen(await inner.observe()),
    follow: (primary) => {
      sent.set(machine, primary);
      return inner.follow({ ...primary, host: machineAt(world, primary.host) });
    },
    // One after the other, up to the first that is refused, as the adapter of Redis does it.
    setConfig: async (settings) => {
      const names = Object.keys(settings);
      const at = names.findIndex((name) => settings[name] === refusedSetting);
      if (at < 0) return inner.setConfig(asShown(settings));
      const before = Object.fromEntries(names.slice(0, at).map((name) => [name, settings[name] ?? '']));
      const outcome = await inner.setConfig(asShown(before));
      machines.meddling.effects.push(`refusal ${machine}`);
      return outcome.kind === 'done' ? refused('InvalidSetting', `${names[at]}: CONFIG SET failed`) : outcome;
    },
  });
}

/** The guard user has the node's name, so the adapter asks for a new login after a rename. */
function asNode(user: string, inner: RedisNodePort, server: Server): RedisNodePort {
  return overriding<RedisNodePort>(inner, {
    observe: async () => {
      const view = await inner.observe();
      if (view.state !== 'answers' || view.guard?.isOn !== true || server.guard?.user === user) return view;
      return { ...view, guard: { ...view.guard, needsSave: true } };
    },
    setGuard: (on) => {
      changeGuard(server, { user });
      return inner.setGuard(on);
    },
  });
}

/** A host reports the requested units in the requested order. A lease is sent again when its duration changes. */
function hostAt(machine: string, inner: HostPort, machines: Machines, units: readonly string[]): HostPort {
  const { world, leases, sent } = machines;
  return overriding<HostPort>(inner, {
    // Redis saves its primary under the address that it was given. The simulated file has only its machine.
    roleAtStart: async (file) => {
      const [start, primary] = [await inner.roleAtStart?.(file), sent.get(machine)];
      const isSaved =
        primary !== undefined && start?.replicaOf?.split(' ')[0] === machineAt(world, primary.host);
      return start && isSaved ? { ...start, replicaOf: `${primary.host} ${primary.port}` } : start;
    },
    observe: async (lease) => {
      const host = world.host(machine);
      const isHeard = host.powered && world.reaches('@host', machine);
      if (lease !== undefined && isHeard && lease.epoch >= host.epoch) {
        if (leases.get(machine) !== lease.seconds) host.leaseUntil = undefined;
        leases.set(machine, lease.seconds);
      }
      const view = await inner.observe(lease);
      if (view.state !== 'answers') return view;
      const found = (name: string) =>
        view.units.find((unit) => unit.name === name) ?? plainUnit(name, 'unknownUnit');
      return { ...view, units: units.map(found) };
    },
    startUnits: async (names, epoch) => {
      const broken = names.indexOf(brokenUnit);
      if (broken < 0) return inner.startUnits(names, epoch);
      const before = names.slice(0, broken);
      const started = before.length === 0 ? done : await inner.startUnits(before, epoch);
      return started.kind === 'done'
        ? refused('UnitDoesNotStart', `there is no program for ${brokenUnit}.`)
        : started;
    },
  });
}

function fenceAt(machine: string, fence: NonNullable<NodeSpec['fence']>, machines: Machines): FencePort {
  const { agent, ssh, command, powerOn } = fence;
  const isNowhere = (agent?.parameters?.ip ?? ssh?.host) === 'nowhere';
  const unreached = refused('FenceUnusable', 'nobody answers');
  return {
    powerOff: async () => {
      if (isNowhere) return unreached;
      if (agent === undefined && command?.[0] !== 'off')
        return refused('FenceNotConfirmed', 'the command failed');
      machines.meddling.effects.push(`powerOff ${machine}`);
      machines.world.power(machine, false);
      return done;
    },
    isOff: async () => {
      if (isNowhere) return unreached;
      return machines.world.host(machine).powered ? refused('FenceNotConfirmed', 'it runs') : done;
    },
    powerOn: async () => {
      if (isNowhere) return unreached;
      if (agent === undefined && powerOn?.[0] !== 'on') return refused('PowerOnFailed', 'the command failed');
      machines.meddling.effects.push(`powerOn ${machine}`);
      machines.world.power(machine, true);
      return done;
    },
    close: () => undefined,
  };
}

/** The ends of every node of the spec, as a controller holds them that has just connected. */
export function reachedNodes({ spec }: FailoverGroup, machines: Machines): Map<string, GroupNode> {
  const { world, meddling } = machines;
  const ports = simNodes(world, meddling);
  const units = spec.units.map(({ name }) => name);
  const shown = managedSettings(spec);
  const nodes = spec.nodes.map((node): GroupNode => {
    const machine = machineAt(world, node.redis.host);
    const redis = ports.get(machine)?.redis;
    const place = node.ssh === undefined ? machine : machineAt(world, node.ssh.host);
    const host = ports.get(place)?.host;
    if (redis === undefined || host === undefined) throw new Error(`no machine for ${node.name}`);
    return {
      name: node.name,
      endpoint: node.redis,
      ...firstAofNote(node.name),
      redis: asNode(node.name, redisAt(machine, redis, machines, shown), world.get(machine)),
      ...(node.ssh === undefined && node.local === undefined
        ? {}
        : { host: hostAt(place, host, machines, units) }),
      ...(node.fence === undefined ? {} : { fence: fenceAt(place, node.fence, machines) }),
    };
  });
  return new Map(nodes.map((node) => [node.name, node]));
}
