import type { UnitView } from '../../../reconcilers/facts/observation.ts';
import { type AddressHold, freshHold } from './held-address.ts';
import { plainUnit } from './plain-unit.ts';

export const unitKinds = ['ready', 'crashes', 'slow', 'once', 'missing'] as const;
/**
 * ready: Type=notify, and healthy. crashes: it loads for 15 s, exits with an error, and is restarted 10 s later.
 * slow: it needs `stopMs` to stop. once: Type=oneshot. missing: its host does not know it.
 */
export type UnitKind = (typeof unitKinds)[number];

/** A program under a simulated systemd. */
export interface SimUnit {
  state: 'running' | 'starting' | 'stopping' | 'stopped' | 'failed';
  /** Since when it is in this state (ms). */
  since: number;
  kind: UnitKind;
  stopMs: number;
  /** It cannot be stopped. */
  stubborn: boolean;
  /** How often its program has been run. */
  runs: number;
  /** By systemd, since the last start command. */
  restarts: number;
  lastExit?: { readonly result: string; readonly isOwn?: boolean };
  /** Restart=always. */
  restartsItself?: boolean;
  /** systemd has to kill it. */
  ignoresSigterm?: boolean;
  /** It exits with this code as soon as it is started. */
  endsWith?: number;
  /** The node script neither starts nor stops it. */
  notSetUp?: boolean;
  /** The watchdog cannot kill its container. */
  isUncontained?: boolean;
  /** Once it is down, its host cannot tell whether its program has ended. */
  leavesDoubt?: boolean;
  /** Of a warm program: closed, it waits there and does nothing. */
  gate?: 'closed' | 'open';
  /** Its gate is watched, and its next run will be seen to read it. */
  isGateWatched?: boolean;
  /** The run that was seen to read its gate. */
  gateReadId?: string;
  /** How long it takes to reach its gate after a start, in ms. Infinity: it never reads its gate. */
  gateAfterMs?: number;
  /** Until then (ms), its start waits for another unit. */
  queuedUntil?: number;
  /** It is not Type=notify, so only its trial proves it. */
  hasTrial?: boolean;
  /** Of the unit that holds the virtual IP. */
  address?: AddressHold;
}

const loadMs = 15_000;
const restartMs = 10_000;

export function freshUnit(name: string, isWarm = false): SimUnit {
  const hold = freshHold(name);
  return {
    state: 'stopped',
    since: 0,
    kind: 'ready',
    stopMs: 90_000,
    stubborn: false,
    runs: 0,
    restarts: 0,
    ...(isWarm && hold.address === undefined ? { gate: 'closed' } : hold),
  };
}

export const isDown = ({ state }: SimUnit): boolean => state === 'stopped' || state === 'failed';

export const isInDoubt = (unit: SimUnit): boolean => unit.leavesDoubt === true && isDown(unit);

/** It does its work, or may. */
export const isPastGate = (unit: SimUnit | undefined): boolean =>
  unit !== undefined && !isDown(unit) && unit.gate !== 'closed';

export const isUnknown = (unit: SimUnit | undefined): boolean =>
  unit === undefined || (unit.kind === 'missing' && isDown(unit));

export function enter(unit: SimUnit, state: SimUnit['state'], now: number): void {
  unit.state = state;
  unit.since = now;
  if (state !== 'running') return;
  unit.runs += 1;
  if (unit.isGateWatched !== true || unit.gateAfterMs === Number.POSITIVE_INFINITY) return;
  unit.isGateWatched = false;
  unit.gateReadId = `${unit.runs}`;
}

export function watchGate(unit: SimUnit): void {
  if (unit.gate === undefined || (unit.gate === 'closed' && !isDown(unit))) return;
  unit.gate = 'open';
  unit.isGateWatched = true;
  delete unit.gateReadId;
}

export function shutGate(unit: SimUnit): void {
  unit.gate = 'closed';
  unit.isGateWatched = false;
  delete unit.gateReadId;
}

function exit(unit: SimUnit, result: string, now: number): void {
  unit.lastExit = { result };
  enter(unit, result === 'success' ? 'stopped' : 'failed', now);
}

function restart(unit: SimUnit, now: number): void {
  unit.restarts += 1;
  enter(unit, 'running', now);
}

export function start(unit: SimUnit, now: number): void {
  unit.restarts = 0;
  enter(unit, unit.queuedUntil === undefined ? 'running' : 'starting', now);
  if (unit.endsWith !== undefined) exit(unit, unit.endsWith === 0 ? 'success' : 'exit-code', now);
}

export function beginStop(unit: SimUnit, now: number): void {
  if (isDown(unit) || unit.stubborn || unit.state === 'stopping') return;
  if (unit.ignoresSigterm === true) exit(unit, 'timeout', now);
  else enter(unit, unit.kind === 'slow' ? 'stopping' : 'stopped', now);
}

/** SIGKILL of its program. */
export function crash(unit: SimUnit, now: number): void {
  if (isDown(unit)) return;
  if (unit.restartsItself === true) restart(unit, now);
  else enter(unit, 'failed', now);
}

/** By the watchdog or a power loss. Its next start finds the gate closed. */
export function terminate(unit: SimUnit): void {
  unit.state = 'stopped';
  if (unit.gate !== undefined) shutGate(unit);
}

/** When (ms) its state changes without a command. */
export function nextChangeAt({ state, kind, since, stopMs, queuedUntil }: SimUnit): number {
  if (state === 'starting') return queuedUntil ?? since + restartMs;
  if (state === 'stopping') return since + stopMs;
  return state === 'running' && kind === 'crashes' ? since + loadMs : Number.POSITIVE_INFINITY;
}

export function supervise(unit: SimUnit, now: number): void {
  if (now < nextChangeAt(unit)) return;
  if (unit.state === 'starting' && unit.queuedUntil !== undefined) {
    delete unit.queuedUntil;
    start(unit, now);
  } else if (unit.state === 'starting') restart(unit, now);
  else enter(unit, unit.state === 'running' ? 'starting' : 'stopped', now);
}

export function unitView(name: string, unit: SimUnit, now: number): UnitView {
  if (isUnknown(unit)) return plainUnit(name, 'unknownUnit');
  const { state, kind, restarts, gate, since, gateAfterMs, lastExit, restartsItself = false } = unit;
  const isLoading = state !== 'running' || now - since < (gateAfterMs ?? 0);
  return {
    ...plainUnit(name, state),
    restarts,
    restartsItself,
    // Between two starts by systemd the result of the last one stands.
    ...(state === 'starting' &&
      (unit.queuedUntil === undefined ? { result: 'exit-code' } : { isQueued: true })),
    ...(lastExit === undefined ? {} : { lastExit }),
    ...(lastExit === undefined || state === 'running'
      ? {}
      : { result: lastExit.result, endedSeconds: (now - since) / 1000 }),
    ...(gate === undefined ? {} : { gate: gate === 'closed' && !isLoading ? ('waiting' as const) : gate }),
    ...(gate === undefined ? {} : { isGateWatched: unit.isGateWatched === true }),
    ...(unit.gateReadId === undefined ? {} : { gateReadId: unit.gateReadId }),
    ...(state === 'running' ? { mainPid: since, startedSeconds: (now - since) / 1000 } : {}),
    notifiesReady: kind !== 'crashes' && unit.hasTrial !== true,
    ...(kind === 'once' ? { runsOnce: true } : {}),
    ...(state === 'stopping' ? { stopSeconds: unit.stopMs / 1000 } : {}),
    ...(unit.isUncontained === true && !isDown(unit) ? { isUncontained: true } : {}),
    ...(isInDoubt(unit) ? { state: 'stopping', endedAs: 'stopped', isUncontained: true } : {}),
    ...(unit.notSetUp === true ? { notSetUp: true } : {}),
  };
}
