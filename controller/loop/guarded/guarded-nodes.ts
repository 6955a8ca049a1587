import { type Failure, refused } from '../../../reconcilers/action.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { Leadership } from '../../adapters/leadership/leadership.ts';
import { commandTrips } from '../../adapters/redis/options.ts';
import { supportedRoundTripMs } from '../../adapters/redis/transport/round-trip.ts';
import { type FencePort, fenceReads } from '../../ports/fence.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { type HostPort, hostReads } from '../../ports/host.ts';
import { type RedisNodePort, redisReads } from '../../ports/redis-node.ts';
import { wrapPort } from '../../ports/wrap-port.ts';
import type { ConnectGroup } from '../pass/connected-groups.ts';

/** A Redis command takes effect within this time (ms), or never: its timeout on the slowest link, and a margin. */
const commandMs = 1_000 + commandTrips * supportedRoundTripMs;
/** A command reaches its host within this time (ms). After that the epoch protects the host. */
const hostCommandMs = 3_000;

/**
 * Wraps a group's connections so that only the leader can change a node. A change is refused with NotLeading unless the
 * leader's lease outlasts the time that it may take to arrive. Probes always run, but then renew no node's lease.
 */
export function guardedConnect(connect: ConnectGroup, leadership: Leadership): ConnectGroup {
  return async (group, status) => (await connect(group, status)).map((node) => guardedNode(node, leadership));
}

function guardedNode(node: GroupNode, leadership: Leadership): GroupNode {
  const { host, fence } = node;
  return {
    ...node,
    redis: guardedRedis(node.redis, leadership),
    ...(host === undefined ? {} : { host: guardedHost(host, leadership) }),
    ...(fence === undefined ? {} : { fence: guardedFence(fence, leadership) }),
  };
}

/** Returns a NotLeading refusal if the leader's lease expires in less than `neededMs`. */
export function leaseRefusal(leadership: Leadership, neededMs: number): Failure | undefined {
  if (leadership.leftMs() >= neededMs) return undefined;
  const message = 'Nothing was sent: this controller no longer leads, or its term ends too soon.';
  return refused(Reason.NotLeading, message);
}

function guardedRedis(inner: RedisNodePort, leadership: Leadership): RedisNodePort {
  return wrapPort(inner, {
    direct: redisReads,
    intercept: async (send) => leaseRefusal(leadership, commandMs) ?? send(),
    replaced: {},
  });
}

function guardedHost(inner: HostPort, leadership: Leadership): HostPort {
  const refusal = (): Failure | undefined => leaseRefusal(leadership, hostCommandMs);
  return wrapPort(inner, {
    direct: hostReads,
    intercept: async (send) => refusal() ?? send(),
    replaced: {
      observe: (lease) => inner.observe(refusal() === undefined ? lease : undefined),
      recordStart: async (record, epoch) => {
        if (refusal() === undefined) await inner.recordStart?.(record, epoch);
      },
      announceController: () => {
        if (refusal() === undefined) inner.announceController?.();
      },
      startHook: () => {
        const hook = inner.startHook?.();
        return hook && { save: async (record, epoch) => refusal() ?? hook.save(record, epoch) };
      },
    },
  });
}

function guardedFence(inner: FencePort, leadership: Leadership): FencePort {
  const refusal = (): Failure | undefined => leaseRefusal(leadership, hostCommandMs);
  return wrapPort(inner, {
    direct: fenceReads,
    intercept: async (send) => refusal() ?? send(),
    replaced: {
      /** A power fence checks no epoch and may be slow to send its command, so it must stop when the lease expires. */
      powerOff: async () => refusal() ?? inner.powerOff(() => leadership.leftMs()),
    },
  });
}
