import type { ConnectGroup } from '../../../controller/loop/pass/connected-groups.ts';
import { type FencePort, fenceReads } from '../../../controller/ports/fence.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import { type HostPort, hostReads, type LeaseOptions } from '../../../controller/ports/host.ts';
import { type RedisNodePort, redisReads } from '../../../controller/ports/redis-node.ts';
import type { StorePort } from '../../../controller/ports/store.ts';
import { wrapPort } from '../../../controller/ports/wrap-port.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import type { HostView, RedisView } from '../../../reconcilers/facts/observation.ts';
import type { Seams } from './open-controller.ts';
import { recordName } from './record-name.ts';

/** What stands between a controller and its ports. */
export interface Between {
  /** Carries out an effect, and what is to happen when it has taken place; the answer is given on only then. */
  effect<T extends { readonly kind: string }>(name: string, act: () => Promise<T>): Promise<T>;
  /** The loop's probe of one witness (not the probe that an action makes just before it acts). */
  probe<T>(witness: string, ask: () => Promise<T>): Promise<T>;
}

/** Every call that changes something goes through `between`, named as in `redis b promote`; so does every probe. */
export function seamsThrough(between: Between): Seams {
  return {
    store: (store) => storeThrough(between, store),
    connect: (connect: ConnectGroup) => async (group, status) =>
      (await connect(group, status)).map((node) => nodeThrough(between, node)),
  };
}

function nodeThrough(between: Between, node: GroupNode): GroupNode {
  const { name, host, fence } = node;
  if (host === undefined) throw new Error(`${name} has no host: its looks could not be told apart`);
  const probing = { now: false };
  return {
    ...node,
    redis: redisThrough(between, { name, inner: node.redis, probing }),
    host: hostThrough(between, { name, inner: host, probing }),
    ...(fence === undefined ? {} : { fence: fenceThrough(between, name, fence) }),
  };
}

/** The effect covers more than the command: it ends when the other machine has confirmed it. */
function fenceThrough(between: Between, name: string, inner: FencePort): FencePort {
  return wrapPort(inner, {
    direct: fenceReads,
    intercept: (send, method) => between.effect(`fence ${name} ${method}`, send),
    replaced: {},
  });
}

/** Distinguishes the loop's probes from an action's: the loop asks a node's Redis and host at once, an action only Redis. */
interface Probing {
  now: boolean;
}

function redisThrough(
  between: Between,
  { name, inner, probing }: { name: string; inner: RedisNodePort; probing: Probing },
): RedisNodePort {
  const effect = <T extends { readonly kind: string }>(what: string, act: () => Promise<T>): Promise<T> =>
    between.effect(`redis ${name} ${what}`, act);
  return wrapPort(inner, {
    direct: redisReads,
    intercept: (send, method) => effect(method, send),
    replaced: {
      observe: async (): Promise<RedisView> => {
        // The question to the host comes in the same turn.
        await Promise.resolve();
        const ask = () => inner.observe();
        return probing.now ? between.probe(`redis ${name}`, ask) : ask();
      },
      // The adapter sends one after the other, too.
      setConfig: (settings) =>
        oneByOne(Object.entries(settings), ([key, value]) =>
          effect(`setConfig ${key} ${value}`, () => inner.setConfig({ [key]: value })),
        ),
    },
  });
}

function hostThrough(
  between: Between,
  { name, inner, probing }: { name: string; inner: HostPort; probing: Probing },
): HostPort {
  const effect = <T extends { readonly kind: string }>(what: string, act: () => Promise<T>): Promise<T> =>
    between.effect(`host ${name} ${what}`, act);
  return wrapPort(inner, {
    // Every pass repeats recordStart without waiting for it, and a local host has no start hook.
    direct: [...hostReads, 'recordStart', 'announceController', 'startHook'],
    intercept: (send, method) => effect(method, send),
    replaced: {
      observe: async (lease?: LeaseOptions): Promise<HostView> => {
        probing.now = true;
        queueMicrotask(() => {
          probing.now = false;
        });
        return between.probe(`host ${name}`, () => inner.observe(lease));
      },
      startUnits: (units, epoch) =>
        oneByOne(units, (unit) => effect(`startUnits ${unit}`, () => inner.startUnits([unit], epoch))),
      stopUnits: (units, epoch) =>
        oneByOne(units, (unit) => effect(`stopUnits ${unit}`, () => inner.stopUnits([unit], epoch))),
      runCommand: (command, epoch) => effect(command, () => inner.runCommand(command, epoch)),
    },
  });
}

/** A controller may die between any two of them. */
async function oneByOne<T>(items: readonly T[], act: (item: T) => Promise<Outcome>): Promise<Outcome> {
  for (const item of items) {
    const outcome = await act(item);
    if (outcome.kind !== 'done') return outcome;
  }
  return { kind: 'done' };
}

function storeThrough(between: Between, inner: StorePort): StorePort {
  return {
    start: (onChange) => inner.start(onChange),
    keys: () => inner.keys(),
    get: (key) => inner.get(key),
    rejected: (key) => inner.rejected(key),
    claim: (key) => inner.claim(key),
    letGo: (key) => inner.letGo(key),
    writeStatus: (key, status, version) =>
      between.effect(recordName(inner.get(key)?.status ?? {}, status), () =>
        inner.writeStatus(key, status, version),
      ),
    stop: () => inner.stop(),
  };
}
