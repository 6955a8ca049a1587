import type { Action, Effect, EffectOf, Outcome } from './action.ts';
import type { Attempts } from './backoff.ts';
import { noteFailedCommand } from './facts/causes/failed-commands.ts';
import {
  type Memory,
  type NodeMemory,
  nodeMemory,
  type OutcomeMemory,
  roleName,
  withNodeMemory,
  withRole,
} from './facts/memory.ts';
import { retriedWithinMs } from './facts/programs/unit-failures.ts';
import { isResting, runAfterStart, runAfterStop, runRetried } from './facts/programs/unit-run.ts';
import { asFailedCopy, holdMs, type Preserving } from './facts/replication/preserving.ts';
import { isPowerOff, noteFenceOutcome, notePowerOffSent } from './fencing/fence-commands.ts';
import { withPromotion } from './lineage/update-ledger.ts';
import { foundNoLink } from './plan/pinned-links.ts';
import { noteRepetition } from './plan/repeated-actions.ts';
import { noteWrite } from './plan/settings/config-files.ts';
import { noteAcceptedConfig, noteRefusedConfig } from './plan/settings/redis-config.ts';
import { opensToWrites } from './plan/settings/write-fence.ts';
import { isPermanent } from './transition/failed-attempt.ts';
import { type CompletedStep, isAliveThere, noteProgress, withOpened } from './transition/progress.ts';

// Refusals from controller/adapters/redis/refusals.ts: Redis rejects a value, or a snapshot is still being written.
const invalidSetting = 'InvalidSetting';
const saveBusy = 'SaveBusy';

/** Updates the planner's memory with the outcome of one executed action, for what the next probe cannot show. */
export function noteOutcome(memory: Memory, action: Action, outcome: Outcome, step: CompletedStep): Memory {
  const { endedAt } = step;
  if (action.kind === 'record') {
    if (outcome.kind !== 'done') return outcome.kind === 'unknown' ? noteSent(memory, action) : memory;
    const { isChangeInDoubt, ...rest } = memory;
    const withoutDoubt = isChangeInDoubt === true ? rest : memory;
    return action.opens === true ? withOpened(withoutDoubt, action.status.transition, endedAt) : withoutDoubt;
  }
  const withEffect = noteEffect(
    noteNewerEpoch(notePromotion(memory, action, outcome), action, outcome),
    action,
    outcome,
    step,
  );
  const noted = noteRepetition(noteWrite(withEffect, action, outcome, endedAt), action, outcome, step);
  const withFence = noteFenceOutcome(noteSent(noted, action), action, outcome, endedAt);
  return noteProgress(noteFailedCommand(withFence, action, outcome, endedAt), action, outcome, step);
}

function notePromotion(memory: Memory, action: Effect, outcome: Outcome): Memory {
  if (outcome.kind !== 'done' || outcome.promoted === undefined) return memory;
  const node = action.kind === 'handOver' ? action.to : action.node;
  return { ...memory, ledger: withPromotion(memory.ledger ?? [], node, outcome.promoted) };
}

/** Assumes that an action took effect where that is the safe assumption. Also called while its outcome is pending. */
export function noteSent(memory: Memory, action: Action): Memory {
  if (action.kind === 'record' && action.opens === true) return { ...memory, isChangeInDoubt: true };
  if (isPowerOff(action)) return notePowerOffSent(memory, action.node);
  return opensToWrites(action) ? noteMaybeUnfenced(memory, action.node) : memory;
}

/** Assumes until the next probe that the node accepts writes without a replica, since such a setting was sent to it. */
function noteMaybeUnfenced(memory: Memory, node: string): Memory {
  const { lastSeen } = nodeMemory(memory, node);
  if (lastSeen === undefined) return memory;
  return withNodeMemory(memory, node, { lastSeen: { ...lastSeen, refusesAlone: false } });
}

/**
 * Notes what is specific to each kind of action. A refused start or setting is kept, for its backoff and its finding.
 */
function noteEffect(memory: Memory, action: Effect, outcome: Outcome, step: CompletedStep): Memory {
  const { endedAt: now, begunAt: sentAt = now } = step;
  const isDone = outcome.kind === 'done';
  if (action.kind === 'handOver')
    return isDone ? noteRole(noteRole(memory, action.to), action.from, action.to) : memory;
  const { node } = action;
  const known = nodeMemory(memory, node);
  const note = (change: OutcomeMemory & Pick<NodeMemory, 'unitRuns' | 'integrity'>): Memory =>
    withNodeMemory(memory, node, change);
  const refused = outcome.kind === 'refused' ? outcome : undefined;
  const permanentRefusal = refused !== undefined && isPermanent(refused.reason) ? refused.message : undefined;
  switch (action.kind) {
    case 'applyConfig': {
      const { settings, mayPass } = action;
      if (refused?.reason === invalidSetting) return noteRefusedConfig(memory, action, refused, now);
      const times = {
        ...(mayPass && { passingSetAt: now }),
        ...(opensToWrites(action) && { openedAt: now }),
      };
      return isDone ? withNodeMemory(noteAcceptedConfig(memory, node, settings), node, times) : memory;
    }
    case 'startUnits': {
      if (isDone && haveExitedCleanly(known, action))
        return note({ unitRuns: runsAfterStart(memory, action, now) });
      const unitStarts = { ...nextStart(known.unitStarts, now, retriedWithinMs), sentAt };
      if (isDone)
        return note({ unitStarts, unitRuns: runsAfterStart(memory, action, now), warmUps: undefined });
      return refused === undefined
        ? memory
        : note({ unitStarts: { ...unitStarts, refusal: refused.message } });
    }
    case 'beginStop':
    case 'stopUnits':
      return isDone ? noteStop(memory, action, now) : memory;
    case 'preserve':
      return notePreserve(memory, action, outcome, now);
    case 'promote':
    case 'repoint':
      if (isDone) return noteNewRole(memory, action);
      return permanentRefusal === undefined ? memory : note({ roleRefusal: permanentRefusal });
    case 'fence':
      return isAliveThere(outcome) ? note({ aliveThereAt: now }) : memory;
    case 'setPasswordHash':
      if (isDone) return note({ newPassword: action });
      return permanentRefusal === undefined
        ? memory
        : note({ newPassword: { ...action, refusal: permanentRefusal } });
    case 'disconnectClients':
      return isDone || permanentRefusal !== undefined ? note({ disconnectedFor: action.rotation }) : memory;
    case 'resyncReplica':
      // Note the resync now, because a small data set is copied before the next probe.
      return isDone && known.integrity !== undefined
        ? note({ integrity: { ...known.integrity, resyncsTo: action.replicationId } })
        : memory;
    case 'readdress': {
      const { host, port } = action;
      if (foundNoLink(outcome) && port !== undefined) return note({ failedAddress: { host, port } });
      return isDone ? note({ failedAddress: undefined }) : memory;
    }
    case 'endScript':
      // If the Lua script was not killed, do not try again: whatever the reason, that would only make the
      // outage longer.
      return isDone ? memory : note({ scriptStays: true });
    // For these, note the attempt whatever its outcome, so that the planner waits before it repeats them.
    case 'startRedis':
      return note({ redisStarts: nextStart(known.redisStarts, now, 300_000) });
    case 'warmUp':
      return note({
        ...(!(isDone && haveExitedCleanly(known, action)) && {
          warmUps: nextStart(known.warmUps, now, 300_000),
        }),
        ...(isDone && { unitRuns: runsAfterWarmUp(known, action, now) }),
      });
    case 'rehearse':
      return note({ rehearsedAt: now });
    case 'switchOn':
      return note({ switchedOnAt: now });
    case 'askWhetherOff':
      return note({ askedIfOffAt: now });
    // The next probe shows what became of these.
    case 'admitReplicas':
    case 'allowStop':
    case 'assignStandby':
    case 'cutPower':
    case 'expectAddress':
    case 'kill':
    case 'loadBackup':
    case 'makeRoom':
    case 'stopFull':
    case 'moveAddress':
    case 'persistRole':
    case 'promoteRestored':
    case 'reconnectReplica':
    case 'resumeWrites':
    case 'rewriteAof':
    case 'rotatePassword':
    case 'saveSnapshot':
    case 'setGuard':
    case 'shutOut':
    case 'stopReplaced':
    case 'watchGate':
      return memory;
  }
}

function noteStop(memory: Memory, { node, units }: EffectOf<'beginStop' | 'stopUnits'>, now: number): Memory {
  const { unitRuns = {} } = nodeMemory(memory, node);
  const stoppedRuns = Object.fromEntries(units.map((unit) => [unit, runAfterStop(unitRuns[unit], now)]));
  return withNodeMemory(memory, node, { unitStarts: undefined, unitRuns: { ...unitRuns, ...stoppedRuns } });
}

const noteRole = (memory: Memory, node: string, follows?: string): Memory =>
  withNodeMemory(memory, node, withRole(nodeMemory(memory, node), roleName(follows)));

/** Records the node's new role. Its writes are no longer paused, and an earlier refusal no longer counts. */
function noteNewRole(memory: Memory, action: EffectOf<'promote' | 'repoint'>): Memory {
  const { node } = action;
  const released = withNodeMemory(memory, node, { preserving: undefined, roleRefusal: undefined });
  if (action.kind === 'promote') return noteRole(released, node);
  const moved = noteRole(released, node, action.to);
  return action.wasPrimary ? withNodeMemory(moved, node, { demotedFor: action.to }) : moved;
}

type Preserve = EffectOf<'preserve'>;

const stepUnderWay = { hold: 'paused', save: 'saving', copy: 'copying', pull: 'copying' } as const;

/** Records a step of preserving diverged data: pause writes (`hold`), save, copy or pull. A `path` means it is done. */
function notePreserve(memory: Memory, action: Preserve, outcome: Outcome, now: number): Memory {
  const before = preservingOf(memory, action, now);
  if (outcome.kind === 'unknown') return memory;
  if (outcome.kind === 'refused') {
    // This is no failure: another save began after ours, and the file can be copied once that one has ended.
    if (action.step === 'copy' && outcome.reason === saveBusy) return memory;
    return withNodeMemory(memory, action.node, { preserving: asFailedCopy(before, outcome.message, now) });
  }
  const { detail = {} } = outcome;
  const { replicationId } = action.data;
  const pausedUntil = now + holdMs;
  if (action.step === 'hold' && before.offset === action.data.offset)
    return withNodeMemory(memory, action.node, { preserving: { ...before, pausedUntil } });
  const offset = Number(detail.offset ?? action.data.offset);
  const step = detail.path === undefined ? stepUnderWay[action.step] : 'paused';
  const preserving = { ...before, step, offset, at: now, pausedUntil };
  if (detail.path === undefined) return withNodeMemory(memory, action.node, { preserving });
  const preserved = {
    path: String(detail.path),
    bytes: Number(detail.bytes ?? 0),
    replicationId,
    offset,
    at: now,
  };
  return withNodeMemory(memory, action.node, { preserving: { ...preserving, failures: 0 }, preserved });
}

/** Returns the recorded progress if it belongs to the same Redis process and replication ID. Otherwise starts over. */
function preservingOf(memory: Memory, { node, data }: Preserve, now: number): Preserving {
  const before = nodeMemory(memory, node).preserving;
  const isSame = before?.runId === data.runId && before.replicationId === data.replicationId;
  return isSame ? before : { ...data, step: 'paused', at: now, pausedUntil: now, failures: 0 };
}

/** True if all the units had exited cleanly. Starting them is then no retry, and adds nothing to the backoff. */
const haveExitedCleanly = (known: NodeMemory, { units }: EffectOf<'startUnits' | 'warmUp'>): boolean =>
  units.every((unit) => isResting(known, unit));

/** The programs count as loading at once, so that an exit before the next probe is one before the gate. */
function runsAfterWarmUp(
  { unitRuns }: NodeMemory,
  { units }: EffectOf<'warmUp'>,
  now: number,
): NodeMemory['unitRuns'] {
  const loading = { ...runAfterStart(undefined, now), isGated: true };
  return { ...unitRuns, ...Object.fromEntries(units.map((unit) => [unit, loading])) };
}

function runsAfterStart(
  memory: Memory,
  { node, units }: EffectOf<'startUnits'>,
  now: number,
): NonNullable<NodeMemory['unitRuns']> {
  const { unitRuns = {}, unitStarts } = nodeMemory(memory, node);
  // If the controller's last start succeeded only recently, the units have crashed since, so keep their crash count.
  const isRestart =
    unitStarts?.refusal === undefined && nextStart(unitStarts, now, retriedWithinMs).count > 1;
  const begun = (unit: string) => (isRestart ? runRetried : runAfterStart)(unitRuns[unit], now);
  return { ...unitRuns, ...Object.fromEntries(units.map((unit) => [unit, begun(unit)])) };
}

/**
 * Counts consecutive starts, for the backoff. A start more than `withinMs` after the last is no retry, and counts as 1.
 */
const nextStart = (before: Attempts | undefined, now: number, withinMs: number): Attempts => ({
  count: before === undefined || now - before.at > withinMs ? 1 : before.count + 1,
  at: now,
});

/**
 * Notes that another controller, even a dead one, has claimed a newer epoch. Without hosts, only a refusal shows that.
 */
function noteNewerEpoch(memory: Memory, action: Effect, outcome: Outcome): Memory {
  if (outcome.kind !== 'refused' || outcome.newerEpoch === undefined) return memory;
  const node = action.kind === 'handOver' ? action.from : action.node;
  return withNodeMemory(memory, node, { newerEpoch: outcome.newerEpoch });
}
