import type { UnitState, UnitView } from '../../../../reconcilers/facts/observation.ts';
import { mayRun } from '../../../../reconcilers/fencing/units-set-up.ts';
import { splitAt } from '../../../ports/files/split-at.ts';
import { parseTimeSpan } from '../../time/time-span.ts';

/**
 * systemd's ActiveState (org.freedesktop.systemd1.Unit). An unknown value from a later version counts as `stopping`.
 */
const states: Readonly<Record<string, UnitState>> = {
  active: 'running',
  reloading: 'running',
  refreshing: 'running',
  activating: 'starting',
  deactivating: 'stopping',
  inactive: 'stopped',
  failed: 'failed',
};

/** The UnitFileState values of units that start at boot. `linked` is not one of them (systemctl(1), is-enabled). */
const bootStates = new Set(['enabled', 'enabled-runtime']);

/** DefaultTimeoutStopSec= of systemd (s). */
const defaultStopSeconds = 90;

const unstartableLoadStates = new Set(['not-found', 'masked', 'bad-setting', 'error', 'stub']);

/**
 * Parses a unit's state from the `Key=Value` lines of `systemctl show`; undefined if they are incomplete.
 * `name` is passed in because Id differs from it for an alias. `uptime` is the node's, in seconds, at that moment.
 */
export function unitView(name: string, lines: readonly string[], uptime: number): UnitView | undefined {
  const values = new Map(lines.map((line) => splitAt(line, '=')));
  const [load, active] = [values.get('LoadState'), values.get('ActiveState')];
  if (load === undefined || active === undefined) return undefined;
  const state = (Object.hasOwn(states, active) ? states[active] : undefined) ?? 'stopping';
  const isDown = state === 'stopped' || state === 'failed';
  const mainPid = numberOf(values.get('MainPID')) ?? 0;
  const common = {
    name,
    restarts: numberOf(values.get('NRestarts')) ?? 0,
    enabledAtBoot: bootStates.has(values.get('UnitFileState') ?? ''),
    restartsItself: (values.get('Restart') ?? 'no') !== 'no',
    ...(mainPid === 0 ? {} : { mainPid }),
    ...ageOf(values, mainPid > 0, uptime),
    ...lastExitOf(values),
    ...(unstartableLoadStates.has(load) ? {} : typeOf(values)),
  };
  // KillMode=process leaves processes behind: a unit that still has some is not down.
  const lingers = isDown && (numberOf(values.get('TasksCurrent')) ?? 0) > 0;
  // A unit that cannot be started is `unknownUnit`, but only once it is down: it may still run after its file is gone.
  if (isDown && !lingers && unstartableLoadStates.has(load))
    return { ...common, state: 'unknownUnit', result: load === 'not-found' ? 'success' : load };
  const view = { ...common, state: lingers ? 'stopping' : state, result: values.get('Result') ?? 'success' };
  // Only a script that prints `Leftovers` kills them before a start. Any other would start the program beside them.
  if (lingers && values.has('Leftovers')) return { ...view, endedAs: state };
  if (active !== 'deactivating') return view;
  return { ...view, stopSeconds: parseTimeSpan(values.get('TimeoutStopUSec') ?? '') ?? defaultStopSeconds };
}

/** Like `unitView`, for the unit of Redis. It is judged by its main process, and an init script has none. */
export function redisUnitView(name: string, lines: readonly string[], uptime: number): UnitView | undefined {
  const values = new Map(lines.map((line) => splitAt(line, '=')));
  const view = unitView(name, [...lines, ...mainProcessOutcome(values)], uptime);
  if (view === undefined) return undefined;
  // A unit that systemd has generated for an init script cannot be `enabled`.
  const isGeneratedForBoot = values.get('UnitFileState') === 'generated' && values.get('WantedBy') !== '';
  const isUntracked = view.state === 'running' && view.mainPid === undefined;
  return { ...view, ...(isGeneratedForBoot && { enabledAtBoot: true }), ...(isUntracked && { isUntracked }) };
}

/** ExecMainCode and ExecMainStatus, where the code is 1 for an exit and 2 for a signal (waitid(2)). */
const mainEnds = { success: '1 0', terminated: '2 15', killed: '2 9' };

/**
 * Returns the lines that replace a failure of another command of the unit, such as ExecStop=, with the outcome of
 * its main process. systemd's Result is the first failure of any of them.
 */
function mainProcessOutcome(values: ReadonlyMap<string, string>): string[] {
  const [active, result] = [values.get('ActiveState'), values.get('Result') ?? ''];
  if (!['exit-code', 'signal', 'core-dump'].includes(result)) return [];
  const end = `${values.get('ExecMainCode')} ${values.get('ExecMainStatus')}`;
  // The main process was killed after a command had failed, as when the stop has run out of time.
  if (result === 'exit-code' && end === mainEnds.killed) return ['Result=timeout'];
  const isStopping = active === 'deactivating' && (numberOf(values.get('MainPID')) ?? 0) > 0;
  if (!isStopping && end !== mainEnds.success && end !== mainEnds.terminated) return [];
  return active === 'failed' ? ['Result=success', 'ActiveState=inactive'] : ['Result=success'];
}

/**
 * Reads how the last run ended. systemd forgets that at a restart, so deploy/node/units/exits.sh adds `Last…` lines.
 */
function lastExitOf(values: ReadonlyMap<string, string>): Pick<UnitView, 'lastExit'> {
  const lastResult = values.get('LastResult');
  const prefix = lastResult === undefined ? '' : 'Last';
  const start = numberOf(values.get(`${prefix}ExecMainStartTimestampMonotonic`)) ?? 0;
  const exit = numberOf(values.get(`${prefix}ExecMainExitTimestampMonotonic`)) ?? 0;
  const ran = start > 0 && exit >= start ? { ranSeconds: (exit - start) / 1e6 } : undefined;
  // `LastJob` is the systemd job at that exit. A requested stop has one; the program's own exit (`isOwn`) has none.
  if (lastResult !== undefined)
    return { lastExit: { result: lastResult, ...ran, isOwn: (numberOf(values.get('LastJob')) ?? 0) === 0 } };
  return ran === undefined ? {} : { lastExit: { result: values.get('Result') ?? 'success', ...ran } };
}

/** Reads Type=. With RemainAfterExit= a oneshot counts as running until it is stopped. */
function typeOf(values: ReadonlyMap<string, string>): Pick<UnitView, 'notifiesReady' | 'runsOnce'> {
  const type = values.get('Type');
  if (type === 'notify' || type === 'notify-reload') return { notifiesReady: true };
  return type === 'oneshot' && values.get('RemainAfterExit') !== 'yes' ? { runsOnce: true } : {};
}

const shownValue = (lines: readonly string[], key: string): string | undefined =>
  lines.find((line) => line.startsWith(`${key}=`))?.slice(key.length + 1);

/** Parses a number. Returns undefined for `[not set]`, also when systemd writes that as 2^64 - 1. */
function numberOf(value: string | undefined): number | undefined {
  const number = value !== undefined && /^\d+$/.test(value) ? Number(value) : Number.NaN;
  return Number.isSafeInteger(number) ? number : undefined;
}

/**
 * Returns how long ago the main process started or exited. systemd's timestamps are microseconds since boot, or 0 for
 * never. With a container's own uptime (lxcfs) they can lie in the future. Then no age is better than a wrong one.
 */
function ageOf(
  values: ReadonlyMap<string, string>,
  isRunning: boolean,
  uptime: number,
): Pick<UnitView, 'startedSeconds' | 'endedSeconds'> {
  const at = numberOf(values.get(`ExecMain${isRunning ? 'Start' : 'Exit'}TimestampMonotonic`)) ?? 0;
  const seconds = uptime - at / 1e6;
  if (at === 0 || seconds < -1) return {};
  return { [isRunning ? 'startedSeconds' : 'endedSeconds']: Math.max(seconds, 0) };
}

interface ShownTimer {
  /** The timer's own `systemctl show` lines. */
  readonly lines: readonly string[];
  /** The lines of its job (the service that it triggers), and of any job that it had before an edit. */
  readonly jobs: readonly (readonly string[])[];
  /** Jobs that lack the guard, the drop-in that lets a unit start only where the controller permits it. */
  readonly unguarded: ReadonlySet<string>;
}

/**
 * Reports a timer and its job as one unit, which is stopped only when both are. undefined: the lines are incomplete.
 */
export function timerView(name: string, shown: ShownTimer, uptime: number): UnitView | undefined {
  const timer = unitView(name, shown.lines, uptime);
  const jobs = shown.jobs.flatMap((lines) => programView(shownValue(lines, 'Id') ?? '', lines, uptime) ?? []);
  if (timer === undefined || jobs.length < shown.jobs.length) return undefined;
  const current = jobs.find((job) => job.name === shownValue(shown.lines, 'Unit'));
  const view = current === undefined ? timer : { ...timer, job: jobFacts(current, shown) };
  if (mayRun(timer)) return view;
  const isStartable =
    timer.state !== 'unknownUnit' && current !== undefined && current.state !== 'unknownUnit';
  const runningJobs = jobs.filter(mayRun);
  if (runningJobs.length === 0) return isStartable ? view : { ...view, state: 'unknownUnit' };
  const limits = runningJobs.flatMap(({ stopSeconds }) => stopSeconds ?? []);
  // The timer is down, but a job still runs. `stopSeconds` means "needs no stop command", so set it only if
  // all are stopping.
  if (limits.length === runningJobs.length)
    return { ...view, state: 'stopping', stopSeconds: Math.max(...limits) };
  return { ...view, state: 'stopping', ...(isStartable ? { onlyJobRuns: true } : {}) };
}

/**
 * Like `unitView`, but a stopped unit with a queued systemd job (`Job=ID`) is `starting`, as when it waits for Redis.
 */
export function programView(name: string, lines: readonly string[], uptime: number): UnitView | undefined {
  const view = unitView(name, lines, uptime);
  if (view === undefined) return undefined;
  const { endedSeconds: _notOfThisRun, ...undated } = view;
  if (!mayRun(view) && /^[1-9]/.test(shownValue(lines, 'Job') ?? ''))
    return { ...undated, state: 'starting', result: 'success', isQueued: true };
  // Such a main process only starts the program, and may have exited weeks before the unit stops.
  const isLauncher =
    shownValue(lines, 'RemainAfterExit') === 'yes' && shownValue(lines, 'ExecMainStatus') === '0';
  return isLauncher ? undated : view;
}

const jobFacts = (
  { name, state, endedAs, result, enabledAtBoot }: UnitView,
  { unguarded }: ShownTimer,
): NonNullable<UnitView['job']> => ({
  name,
  enabledAtBoot,
  ...((endedAs ?? state) === 'failed' ? { failedWith: result } : {}),
  ...(unguarded.has(name) ? { isUnguarded: true } : {}),
});
