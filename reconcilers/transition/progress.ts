/** Tracks, in the controller's memory, which steps of the running change of primary are done, and when. */
import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import type { LastSeen, Transition } from '../../crd/status.ts';
import type { Effect, Outcome } from '../action.ts';
import { type GroupFacts, ledgerOf } from '../facts/group-facts.ts';
import { type Memory, nodeMemory, type Progress } from '../facts/memory.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import { isPowerOff } from '../fencing/fence-commands.ts';
import { withFields } from '../fields.ts';
import { entryOf, type History } from '../lineage/history.ts';

/** When an action ended (ms, of the same clock as `now`), and the epoch that it was done under. */
export interface CompletedStep {
  readonly endedAt: number;
  readonly epoch: number;
  /** When it was sent (ms). Absent: it took no time. */
  readonly begunAt?: number;
}

export function noteProgress(
  memory: Memory,
  action: Effect,
  outcome: Outcome,
  { endedAt, epoch }: CompletedStep,
): Memory {
  const { progress } = memory;
  // The group's epoch may have risen since the change was recorded; it goes on under the newer one.
  // safeguard: overtaken-epoch
  if (progress === undefined || epoch < progress.epoch) return memory;
  // A failed power check, power-on or power-off does not count as a failure of the change, since no step depends on it.
  if (action.kind === 'askWhetherOff' || action.kind === 'switchOn') return memory;
  if (isPowerOff(action) && outcome.kind !== 'done') return memory;
  const mayPromote = (action.kind === 'promote' || action.kind === 'handOver') && outcome.kind !== 'refused';
  const before = mayPromote ? withFields(progress, { isUnpromoted: undefined }) : progress;
  return { ...memory, progress: advance(before, action, outcome, endedAt) };
}

export function withProgress(memory: Memory, open: Transition | undefined, now: number): Memory {
  if (open === undefined || memory.progress?.epoch === open.epoch) return memory;
  const detectedAt = open.from === undefined ? undefined : nodeMemory(memory, open.from).redisDownSince;
  const progress: Progress = {
    epoch: open.epoch,
    handedOver: false,
    persisted: [],
    decidedAt: now,
    unknowns: 0,
  };
  return { ...memory, progress: withFields(progress, { detectedAt }) };
}

/** Begins the progress of a change that this process has just recorded: a new one, or an open one under a new epoch. */
export function withOpened(memory: Memory, open: Transition | undefined, now: number): Memory {
  const begun = withProgress(memory, open, now);
  if (open === undefined || begun.progress === undefined) return begun;
  // Every controller takes a new epoch before it promotes. So no other has done that if the epochs have no gap.
  const lastUnpromoted = memory.progress?.isUnpromoted === true ? memory.progress.epoch : undefined;
  const isUnpromoted = [open.fromEpoch, lastUnpromoted].includes(open.epoch - 1);
  return isUnpromoted ? { ...begun, progress: { ...begun.progress, isUnpromoted } } : begun;
}

function advance(before: Progress, action: Effect, outcome: Outcome, now: number): Progress {
  const fenceFailed = action.kind === 'fence' && outcome.kind !== 'done' && !isAliveThere(outcome);
  const progress = fenceFailed ? { ...before, failedFences: (before.failedFences ?? 0) + 1 } : before;
  if (outcome.kind === 'unknown')
    return { ...progress, unknowns: progress.unknowns + 1, doubt: outcome.message };
  if (outcome.kind === 'refused') {
    const refusal = { reason: outcome.reason, message: outcome.message };
    return { ...progress, refusal, ...(action.kind === 'startUnits' ? { unitsRefusal: refusal } : {}) };
  }
  switch (action.kind) {
    case 'handOver':
      return { ...progress, handedOver: true, promotedAt: now, ...handoverFigures(outcome.detail) };
    case 'persistRole':
      return { ...progress, persisted: [...progress.persisted, action.node] };
    case 'promote':
      return { ...progress, promotedAt: now, promotedAs: outcome.promoted?.replicationId };
    case 'fence':
      return { ...progress, fencedAt: now };
    case 'stopUnits':
      return havePrograms(action)
        ? { ...progress, unitsStoppedAt: progress.unitsStoppedAt ?? now }
        : progress;
    case 'startUnits':
      return havePrograms(action) ? { ...progress, unitsStartedAt: now } : progress;
    case 'repoint':
      // Repointing the old primary also releases its clients and saves its role, as `handOver` and `persistRole` do.
      return action.wasPrimary
        ? {
            ...handoverFigures(outcome.detail),
            ...progress,
            handedOver: true,
            persisted: [...progress.persisted, action.node],
          }
        : progress;
    // No step of a change of primary.
    case 'admitReplicas':
    case 'allowStop':
    case 'applyConfig':
    case 'askWhetherOff':
    case 'assignStandby':
    case 'beginStop':
    case 'cutPower':
    case 'disconnectClients':
    case 'endScript':
    case 'expectAddress':
    case 'kill':
    case 'loadBackup':
    case 'makeRoom':
    case 'stopFull':
    case 'moveAddress':
    case 'preserve':
    case 'promoteRestored':
    case 'readdress':
    case 'reconnectReplica':
    case 'rehearse':
    case 'resumeWrites':
    case 'resyncReplica':
    case 'rewriteAof':
    case 'rotatePassword':
    case 'saveSnapshot':
    case 'setGuard':
    case 'setPasswordHash':
    case 'shutOut':
    case 'startRedis':
    case 'stopReplaced':
    case 'switchOn':
    case 'warmUp':
    case 'watchGate':
      return progress;
  }
}

const havePrograms = ({ units }: { readonly units: readonly string[] }): boolean =>
  !units.every(isAddressUnit);

/** Returns the replication ID and offset at which the running failover promoted the node. */
export function promotionOf(group: GroupFacts, name: string): History | undefined {
  const id = group.status.transition?.to === name ? group.progress?.promotedAs : undefined;
  return id === undefined ? undefined : entryOf(ledgerOf(group), id)?.parent;
}

/**
 * Whether the node's script reports that Redis answers on its own machine. Switching that machine off would be wrong.
 */
export function isAliveThere(outcome: Outcome): boolean {
  return outcome.kind === 'refused' && outcome.reason === 'RedisAnswers';
}

function handoverFigures({
  writeGapMs,
  subscribers,
}: Readonly<Record<string, string | number>> = {}): Pick<Progress, 'writeGapMs' | 'subscribers'> {
  return {
    ...(typeof writeGapMs === 'number' && { writeGapMs }),
    ...(typeof subscribers === 'number' && { subscribers }),
  };
}

/**
 * Lets one node's replication position stand in for another's: drops the AOF size and write fence, which are per node.
 */
export const withoutNodeFields = (probe: LastSeen | undefined): LastSeen | undefined =>
  probe && withFields(probe, { aofBytes: undefined, refusesAlone: undefined });

/** Returns the old primary's position, once handed over to the node, which may die before a probe sees it there. */
export function positionHandedTo({ status, progress }: GroupFacts, name: string): LastSeen | undefined {
  const { transition: open } = status;
  return open?.to === name && progress?.handedOver === true ? withoutNodeFields(open.lastSeen) : undefined;
}

/**
 * Returns the newer of `seen` and the position just handed to the node. `seen` may be from an earlier time as primary.
 */
export function latestObservation(
  group: GroupFacts,
  name: string,
  seen: LastSeen | undefined,
): LastSeen | undefined {
  const atHandover = positionHandedTo(group, name);
  if (atHandover === undefined || seen === undefined) return atHandover ?? seen;
  return instantOf(group.wall, atHandover.time) > instantOf(group.wall, seen.time) ? atHandover : seen;
}
