import { type Failure, refused } from '../../reconcilers/action.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import type { ConnectGroup } from '../loop/connected-groups.ts';
import type { FencePort } from '../ports/fence.ts';
import type { GroupNode } from '../ports/group-nodes.ts';
import type { HostPort } from '../ports/host.ts';
import type { RedisNodePort } from '../ports/redis-node.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { commandTrips } from '../redis/options.ts';
import { supportedRoundTripMs } from '../redis/transport/round-trip.ts';
import type { Leadership } from './leadership.ts';

/** A Redis command takes effect within this time (ms), or never: its timeout on the slowest link, and a margin. */
const commandMs = 1_000 + commandTrips * supportedRoundTripMs;
/** An order reaches its host within this time (ms). After that the epoch protects the host. */
const orderMs = 3_000;

/**
 * The nodes of a group as a leader may use them. A call that changes something is sent only while the leader's lease has
 * enough time left, and is refused as NotLeading otherwise. Looks are always allowed, but then they renew no node's lease.
 */
export function guarded(connect: ConnectGroup, leadership: Leadership): ConnectGroup {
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

/** The refusal of a call that takes `neededMs`, if too little time is left for it. */
export function barred(leadership: Leadership, neededMs: number): Failure | undefined {
  if (leadership.leftMs() >= neededMs) return undefined;
  const message = 'Nothing was sent: this controller no longer leads, or its term ends too soon.';
  return refused(Reason.NotLeading, message);
}

const notAsked = refused('NotSupported', 'it cannot be asked for that.');

function guardedRedis(inner: RedisNodePort, leadership: Leadership): RedisNodePort {
  const refusal = (): Failure | undefined => barred(leadership, commandMs);
  return {
    observe: (mayRecall) => inner.observe(mayRecall),
    claim: async (epoch) => refusal() ?? inner.claim(epoch),
    position: () => inner.position(),
    pauseWrites: async (milliseconds) => refusal() ?? inner.pauseWrites(milliseconds),
    resumeWrites: async (heldBy) => refusal() ?? inner.resumeWrites(heldBy),
    follow: async (primary) => refusal() ?? inner.follow(primary),
    promote: async () => refusal() ?? inner.promote(),
    dropClients: async () => refusal() ?? inner.dropClients(),
    dropLink: async () => refusal() ?? inner.dropLink?.() ?? notAsked,
    dropReplica: async (address) => refusal() ?? inner.dropReplica?.(address) ?? notAsked,
    persistConfig: async () => refusal() ?? inner.persistConfig(),
    admitReplicas: async (replicas, runId) => refusal() ?? inner.admitReplicas(replicas, runId),
    setGuard: async (on) => refusal() ?? inner.setGuard(on),
    setReplicationLogin: async () => refusal() ?? inner.setReplicationLogin(),
    acceptPassword: async () => refusal() ?? inner.acceptPassword(),
    retirePassword: async () => refusal() ?? inner.retirePassword(),
    setPasswordHash: async (hash, isAccepted) =>
      refusal() ?? inner.setPasswordHash?.(hash, isAccepted) ?? notAsked,
    setConfig: async (settings) => refusal() ?? inner.setConfig(settings),
    endScript: async () => refusal() ?? inner.endScript(),
    startSave: async () => refusal() ?? inner.startSave(),
    savedFile: () => inner.savedFile(),
    signOfLife: async (key) => inner.signOfLife?.(key) ?? notAsked,
    allowanceMs: () => inner.allowanceMs?.() ?? 0,
    onLost: (listener) => inner.onLost(listener),
    close: () => inner.close(),
  };
}

function guardedHost(inner: HostPort, leadership: Leadership): HostPort {
  const refusal = (): Failure | undefined => barred(leadership, orderMs);
  return {
    observe: (lease) => inner.observe(refusal() === undefined ? lease : undefined),
    startUnits: async (units, epoch) => refusal() ?? inner.startUnits(units, epoch),
    stopUnits: async (units, epoch) => refusal() ?? inner.stopUnits(units, epoch),
    warmUp: async (units, epoch) => refusal() ?? inner.warmUp(units, epoch),
    shutOut: async (units, epoch) => refusal() ?? inner.shutOut(units, epoch),
    kill: async (units, epoch) => refusal() ?? inner.kill(units, epoch),
    runChecks: async (units, epoch) => refusal() ?? inner.runChecks(units, epoch),
    rehearsal: async (asked) => inner.rehearsal?.(asked) ?? notAsked,
    beginStop: async (units, epoch) => refusal() ?? inner.beginStop(units, epoch),
    order: async (order, epoch) => refusal() ?? inner.order(order, epoch),
    copyAside: async (order) => refusal() ?? inner.copyAside(order),
    signOfLife: async (source) => inner.signOfLife?.(source) ?? notAsked,
    readCopy: async (path) => {
      if (inner.readCopy === undefined)
        throw new UnderstudyError('NotSupported', 'This host gives no copies.');
      return inner.readCopy(path);
    },
    removeCopy: async (path) => refusal() ?? inner.removeCopy?.(path) ?? notAsked,
    configLeftovers: async (configFile) => inner.configLeftovers?.(configFile),
    reaches: async (peer) => inner.reaches?.(peer) ?? false,
    recordStart: async (record, epoch) => {
      if (refusal() === undefined) await inner.recordStart?.(record, epoch);
    },
    startHook: () => {
      const hook = inner.startHook?.();
      return hook && { save: async (record, epoch) => refusal() ?? hook.save(record, epoch) };
    },
    roleAtStart: async (configFile) => inner.roleAtStart?.(configFile),
    onChange: (listener) => inner.onChange(listener),
    close: () => inner.close(),
  };
}

function guardedFence(inner: FencePort, leadership: Leadership): FencePort {
  return {
    /** A fence knows no epoch and may repeat its command, so it has to stop when the lease ends. */
    powerOff: async () => barred(leadership, orderMs) ?? inner.powerOff(leadership.leftMs()),
    isOff: async () => inner.isOff(),
    powerOn: async () => barred(leadership, orderMs) ?? inner.powerOn(),
    close: () => inner.close(),
  };
}
