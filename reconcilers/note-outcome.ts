import type { Action, Effect, EffectOf, Outcome } from './action.ts';
import { roleName, withRole } from './facts/known-role.ts';
import type { Memory, NodeMemory } from './facts/memory.ts';
import { nodeMemory, withNodeMemory } from './facts/memory.ts';
import { runAsked, runBegun } from './facts/programs/unit-run.ts';
import type { Preserving } from './facts/replication/preserving.ts';
import { failed, holdMs } from './facts/replication/preserving.ts';
import { noteRepetition } from './plan/repeated-actions.ts';
import { noteWrite } from './plan/settings/config-files.ts';
import { acceptConfig, opensToWrites, refuseConfig } from './plan/settings/redis-config.ts';
import { isLasting } from './transition/failed-attempt.ts';
import type { Deed } from './transition/progress.ts';
import { isAliveThere, noteProgress, takeUp } from './transition/progress.ts';

/** The adapter's reason (controller/redis/refusals.ts) for a value that the server does not accept. */
const invalidSetting = 'InvalidSetting';
/** The same for a snapshot that is still being written. */
const saveBusy = 'SaveBusy';

/** Takes the outcome of one executed action into memory. */
export function noteOutcome(memory: Memory, action: Action, outcome: Outcome, deed: Deed): Memory {
  const { endedAt } = deed;
  if (action.kind === 'record')
    return outcome.kind === 'done' && action.opens === true
      ? takeUp(memory, action.status.transition, endedAt)
      : memory;
  const judged =
    outcome.kind === 'done'
      ? noteDone(memory, action, outcome, endedAt)
      : noteFailed(noteNewerEpoch(memory, action, outcome), action, outcome, endedAt);
  const noted = noteRepetition(noteWrite(judged, action, outcome, endedAt), action, outcome, deed);
  return noteProgress(opensToWrites(action) ? maybeOpened(noted, action.node) : noted, action, outcome, deed);
}

/** A setting was sent that may let the node accept writes alone. Until the next look, it no longer counts as refusing them. */
function maybeOpened(memory: Memory, node: string): Memory {
  const { lastSeen } = nodeMemory(memory, node);
  if (lastSeen === undefined) return memory;
  return withNodeMemory(memory, node, { lastSeen: { ...lastSeen, refusesAlone: false } });
}

function noteDone(
  memory: Memory,
  action: Effect,
  outcome: Extract<Outcome, { kind: 'done' }>,
  now: number,
): Memory {
  switch (action.kind) {
    case 'applyConfig':
      return withNodeMemory(
        acceptConfig(memory, action.node, action.settings),
        action.node,
        action.mayPass === true ? { passingSetAt: now } : {},
      );
    case 'startUnits':
      return withNodeMemory(memory, action.node, {
        unitStarts: nextStart(memory, action.node, now),
        unitRuns: runsBegun(memory, action, now),
        warmUps: undefined,
      });
    case 'startRedis':
      return withNodeMemory(memory, action.node, { redisStarts: nextRedisStart(memory, action.node, now) });
    case 'beginStop':
    case 'stopUnits': {
      // Earlier starts do not count towards the next one.
      const { unitStarts: _old, unitRuns = {}, ...rest } = nodeMemory(memory, action.node);
      const asked = Object.fromEntries(action.units.map((unit) => [unit, runAsked(unitRuns[unit], now)]));
      const node = { ...rest, unitRuns: { ...unitRuns, ...asked } };
      return { ...memory, nodes: { ...memory.nodes, [action.node]: node } };
    }
    case 'preserve':
      return notePreserved(memory, action, outcome, now);
    case 'setPasswordHash':
      return withNodeMemory(memory, action.node, { newPassword: action });
    case 'disconnectClients':
      return withNodeMemory(memory, action.node, { disconnectedFor: action.rotation });
    case 'warmUp':
      return noteWarmUp(memory, action.node, now);
    case 'rehearse':
      return withNodeMemory(memory, action.node, { rehearsedAt: now });
    case 'handOver':
      return noteRole(noteRole(memory, action.to), action.from, action.to);
    case 'promote':
      return noteRole(notHeld(memory, action.node), action.node);
    case 'repoint': {
      const moved = noteRole(notHeld(memory, action.node), action.node, action.to);
      return action.wasPrimary ? withNodeMemory(moved, action.node, { demotedFor: action.to }) : moved;
    }
    case 'askWhetherOff':
      return withNodeMemory(memory, action.node, { askedIfOffAt: now, isFoundOff: true });
    case 'switchOn':
      return withNodeMemory(memory, action.node, { switchedOnAt: now });
    case 'fence':
      return action.method === 'outOfBand'
        ? { ...memory, poweredOff: [...new Set([...memory.poweredOff, action.node])] }
        : memory;
    default:
      return memory;
  }
}

const noteRole = (memory: Memory, node: string, follows?: string): Memory =>
  withNodeMemory(memory, node, withRole(nodeMemory(memory, node), roleName(follows)));

/** The node changed its role: its writes are no longer paused, and an earlier refusal no longer counts. */
function notHeld(memory: Memory, node: string): Memory {
  const { preserving: _over, roleRefusal: _past, ...rest } = nodeMemory(memory, node);
  return { ...memory, nodes: { ...memory.nodes, [node]: rest } };
}

type Preserve = EffectOf<'preserve'>;

const stepUnderWay = { hold: 'held', save: 'saving', copy: 'copying', pull: 'copying' } as const;

function notePreserved(
  memory: Memory,
  action: Preserve,
  { detail = {} }: Extract<Outcome, { kind: 'done' }>,
  now: number,
): Memory {
  const before = preservingOf(memory, action, now);
  const { replicationId } = action.data;
  const heldUntil = now + holdMs;
  if (action.step === 'hold' && before.offset === action.data.offset)
    return withNodeMemory(memory, action.node, { preserving: { ...before, heldUntil } });
  const offset = Number(detail.offset ?? action.data.offset);
  const step = detail.path === undefined ? stepUnderWay[action.step] : 'held';
  const preserving = { ...before, step, offset, at: now, heldUntil };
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

/** The copy in progress of the same data, or a fresh start. */
function preservingOf(memory: Memory, { node, data }: Preserve, now: number): Preserving {
  const before = nodeMemory(memory, node).preserving;
  const isSame = before?.runId === data.runId && before.replicationId === data.replicationId;
  return isSame ? before : { ...data, step: 'held', at: now, heldUntil: now, failures: 0 };
}

function runsBegun(
  memory: Memory,
  { node, units }: EffectOf<'startUnits'>,
  now: number,
): NonNullable<NodeMemory['unitRuns']> {
  const { unitRuns = {}, unitStarts } = nodeMemory(memory, node);
  // Units that we started a short while ago have crashed since: systemd does not restart them, we do.
  const isRestart = unitStarts?.refusal === undefined && nextStart(memory, node, now).count > 1;
  const begun = (unit: string) => {
    const run = runBegun(unitRuns[unit], now);
    return isRestart && unitRuns[unit]?.isGated !== true
      ? { ...run, crashes: unitRuns[unit]?.crashes ?? 0 }
      : run;
  };
  return { ...unitRuns, ...Object.fromEntries(units.map((unit) => [unit, begun(unit)])) };
}

/** Counts starts in a row. After a long run the count begins again: the units then crashed for another reason. */
function nextStart(memory: Memory, node: string, now: number): { count: number; at: number } {
  const before = nodeMemory(memory, node).unitStarts;
  return { count: before === undefined || now - before.at > 120_000 ? 1 : before.count + 1, at: now };
}

const nextRedisStart = (memory: Memory, node: string, now: number): Starts =>
  next(nodeMemory(memory, node).redisStarts, now);

const noteWarmUp = (memory: Memory, node: string, now: number): Memory =>
  withNodeMemory(memory, node, { warmUps: next(nodeMemory(memory, node).warmUps, now) });

interface Starts {
  readonly count: number;
  readonly at: number;
}

const next = (before: Starts | undefined, now: number): Starts => ({
  count: before === undefined || now - before.at > 300_000 ? 1 : before.count + 1,
  at: now,
});

/**
 * Notes a newer epoch that another controller has claimed at the node, even if that controller is gone. Without hosts nothing
 * else shows it.
 */
function noteNewerEpoch(memory: Memory, action: Effect, outcome: Exclude<Outcome, { kind: 'done' }>): Memory {
  if (outcome.kind !== 'refused' || outcome.newerEpoch === undefined) return memory;
  const node = action.kind === 'handOver' ? action.from : action.node;
  return withNodeMemory(memory, node, { newerEpoch: outcome.newerEpoch });
}

/** A start, or a setting, that is refused is tried again, less and less often, and its reason is reported. */
function noteFailed(
  memory: Memory,
  action: Effect,
  outcome: Exclude<Outcome, { kind: 'done' }>,
  now: number,
): Memory {
  if (action.kind === 'fence' && isAliveThere(outcome))
    return withNodeMemory(memory, action.node, { aliveThereAt: now });
  // Whatever the reason was, trying the same again would only make the outage longer.
  if (action.kind === 'endScript') return withNodeMemory(memory, action.node, { scriptStays: true });
  if (action.kind === 'startRedis')
    return withNodeMemory(memory, action.node, { redisStarts: nextRedisStart(memory, action.node, now) });
  // Tried again after a while: nothing waits for it.
  if (action.kind === 'rehearse') return withNodeMemory(memory, action.node, { rehearsedAt: now });
  if (action.kind === 'warmUp') return noteWarmUp(memory, action.node, now);
  if (action.kind === 'askWhetherOff') return withNodeMemory(memory, action.node, { askedIfOffAt: now });
  if (action.kind === 'switchOn') return withNodeMemory(memory, action.node, { switchedOnAt: now });
  if (outcome.kind !== 'refused') return memory;
  if (action.kind === 'disconnectClients' && isLasting(outcome.reason))
    return withNodeMemory(memory, action.node, { disconnectedFor: action.rotation });
  if (action.kind === 'setPasswordHash' && isLasting(outcome.reason))
    return withNodeMemory(memory, action.node, { newPassword: { ...action, refusal: outcome.message } });
  if (action.kind === 'applyConfig' && outcome.reason === invalidSetting)
    return refuseConfig(memory, action.node, { settings: action.settings, message: outcome.message }, now);
  if ((action.kind === 'promote' || action.kind === 'repoint') && isLasting(outcome.reason))
    return withNodeMemory(memory, action.node, { roleRefusal: outcome.message });
  // Another save began after ours. The file is complete again when that one has ended too.
  if (action.kind === 'preserve' && action.step === 'copy' && outcome.reason === saveBusy) return memory;
  if (action.kind === 'preserve') {
    const preserving = failed(preservingOf(memory, action, now), outcome.message, now);
    return withNodeMemory(memory, action.node, { preserving });
  }
  if (action.kind !== 'startUnits') return memory;
  const unitStarts = { ...nextStart(memory, action.node, now), refusal: outcome.message };
  return withNodeMemory(memory, action.node, { unitStarts });
}
