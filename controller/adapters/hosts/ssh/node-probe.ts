import { isTimer } from '../../../../crd/spec/unit-spec.ts';
import type { HostView, LeaseView, UnitView } from '../../../../reconcilers/facts/observation.ts';
import { listedCopies, parseIndexLine } from '../../../ports/files/copy-index.ts';
import { splitAt } from '../../../ports/files/split-at.ts';
import { withContainerDoubt, withContainerRestarts } from './container-report.ts';
import { remoteText } from './remote-text.ts';
import { assignmentIn, journalIn } from './start-report.ts';
import { programView, redisUnitView, timerView } from './unit-show.ts';

/** A host's state, as `understudy-node observe` prints it. `HostView` and `LeaseView` explain each inherited field. */
export interface NodeProbe extends Omit<Extract<HostView, { state: 'answers' }>, 'state'> {
  /** Seconds since boot, as the node itself counts. */
  readonly uptime: number;
  /**
   * The stored line with the role that Redis will start in, or `none`. Absent: the host has no start hook to apply it.
   */
  readonly startRecord?: string | undefined;
  /** `optionsHash`: the hash of the options that the node's watchdog runs with. */
  readonly lease: LeaseView & { readonly optionsHash?: string };
}

const leaseStates: Readonly<Record<string, LeaseView['state']>> = {
  armed: 'armed',
  'carrying-on': 'carryingOn',
  expired: 'expired',
  absent: 'absent',
};

/**
 * Parses the output of `observe`. `names` lists the units, Redis's first. Returns undefined if the output is
 * incomplete.
 */
export function parseProbe(lines: readonly string[], names: readonly string[]): NodeProbe | undefined {
  const { byKey, showBlocks, jobs } = groupLines(lines);
  const uptime = parseNumber(byKey.get('uptime'), /^\d+(\.\d+)?$/);
  const epoch = parseNumber(byKey.get('epoch'), /^\d{1,15}$/);
  const disk = parseNumber(byKey.get('disk'), /^\d+$/);
  const dataDisk = parseNumber(byKey.get('data-disk'), /^\d+$/);
  const cpu = parseNumber(byKey.get('cpu'), /^\d+$/);
  const endedAt = parseNumber(byKey.get('ended')?.split(' ')[0], /^\d+(\.\d+)?$/);
  const [, from, until] = /^(\d+\.\d+) (\d+\.\d+)$/.exec(byKey.get('refusal') ?? '') ?? [];
  const bootId = byKey.get('boot');
  const leaving = byKey.get('leaving');
  const assignment = assignmentIn(byKey.get('assignment'));
  const journal = journalIn(byKey.get('journal'));
  const lease = parseLease(byKey.get('lease'));
  if (uptime === undefined || epoch === undefined || lease === undefined) return undefined;
  if (bootId === undefined || !/^[0-9a-f-]{36}$/.test(bootId)) return undefined;
  const notSetUpUnits = new Set(byKey.get('not-set-up')?.split(' '));
  const unguarded = new Set(lines.flatMap((line) => /^unguarded (\S+)$/.exec(line)?.[1] ?? []));
  const views = names.map((name, index) => {
    // `programView` takes a systemd job (`Job=`) on a stopped unit for a queued start, so drop those that are stops.
    const [own = [], ...ofJobs] = [showBlocks.get(index) ?? [], ...(jobs.get(index) ?? [])].map((block) =>
      block.filter((line) => !isQueuedStop(line, byKey)),
    );
    const view = isTimer(name)
      ? timerView(name, { lines: own, jobs: ofJobs, unguarded }, uptime)
      : (index === 0 ? redisUnitView : programView)(name, own, uptime);
    const gate = gateStates.find((state) => lines.includes(`gate ${index} ${state}`));
    if (view === undefined) return view;
    const after = (prefix: string): string | undefined =>
      lines.find((line) => line.startsWith(prefix))?.slice(prefix.length);
    const doubt = after(`container ${index} `);
    const restarts = after(`restarted-container ${index} `);
    return {
      ...withContainerDoubt(withContainerRestarts(view, restarts), doubt),
      ...(lines.includes(`gateless-container ${index}`) ? { lacksGateVariable: true } : {}),
      ...(notSetUpUnits.has(name) ? { notSetUp: true } : {}),
      ...(unguarded.has(name) ? { isUnguarded: true } : {}),
      ...(gate === undefined ? {} : { gate }),
      ...parseGateWatch(lines, index),
    };
  });
  const [redis, ...units] = views;
  if (redis === undefined || units.some((view) => view === undefined)) return undefined;
  return {
    bootId,
    uptime,
    epoch,
    ...(disk === undefined ? {} : { freeDiskBytes: disk }),
    ...(dataDisk === undefined ? {} : { freeDataBytes: dataDisk }),
    ...(byKey.has('disk-low') && { isDiskNearlyFull: true }),
    ...(byKey.has('run-full') && { isRunFull: true }),
    ...parseCopies(lines, byKey),
    ...(redis.state === 'unknownUnit' ? {} : { redisUnit: withCpu(redis, cpu) }),
    units: units.filter((view) => view !== undefined),
    ...(byKey.has('data-not-set-up') ? { dataNotSetUp: remoteText(byKey.get('data-not-set-up') ?? '') } : {}),
    ...(leaving === 'waits' || leaving === 'goes' ? { leaving } : {}),
    ...(byKey.has('address') ? { addressSetUp: remoteText(byKey.get('address') ?? '') } : {}),
    ...(byKey.has('address-taken') ? { addressTaken: remoteText(byKey.get('address-taken') ?? '') } : {}),
    ...(byKey.has('starts-with') && { startRecord: byKey.get('starts-with'), hasStartHook: true }),
    ...(assignment && { assignment }),
    ...(journal && { journal }),
    ...(endedAt === undefined ? {} : { stoppedByWatchdogSeconds: Math.max(0, uptime - endedAt) }),
    ...(from !== undefined && { refusal: { from: Number(from), until: Number(until) } }),
    ...(byKey.has('stopped-redis') && { redisStoppedByWatchdog: true }),
    ...(byKey.has('stopped-full') && { redisStoppedForRoom: true }),
    lease,
  };
}

/** True if the `Job=ID` line is in `queued-stops`. */
function isQueuedStop(line: string, byKey: ReadonlyMap<string, string>): boolean {
  const stops = byKey.get('queued-stops')?.split(' ') ?? [];
  return line.startsWith('Job=') && stops.includes(line.slice('Job='.length));
}

const gateStates = ['closed', 'waiting', 'open', 'ignored'] as const;

/** Parses `gate-watch INDEX on|off [READ]`. */
function parseGateWatch(
  lines: readonly string[],
  index: number,
): Pick<UnitView, 'isGateWatched' | 'gateReadId'> {
  const line = lines.find((one) => one.startsWith(`gate-watch ${index} `)) ?? '';
  const [, state, gateReadId] = / (on|off)(?: (\d{1,20}))?$/.exec(line) ?? [];
  return state === undefined ? {} : { isGateWatched: state === 'on', ...(gateReadId && { gateReadId }) };
}

const withCpu = (unit: UnitView, centiseconds: number | undefined): UnitView =>
  centiseconds === undefined ? unit : { ...unit, cpuSeconds: centiseconds / 100 };

/**
 * Parses the preserved snapshots: `copies`, `copy …`, and `copying running|failed WHY`.
 */
function parseCopies(
  lines: readonly string[],
  byKey: ReadonlyMap<string, string>,
): Pick<NodeProbe, 'copies' | 'unlistedCopies' | 'copying'> {
  const copies = lines.flatMap((line) =>
    line.startsWith('copy ') ? (parseIndexLine(line.slice('copy '.length)) ?? []) : [],
  );
  const [state, why] = splitAt(byKey.get('copying') ?? '', ' ');
  const unlistedCopies = parseNumber(byKey.get('unlisted-copies'), /^\d+$/);
  return {
    ...(byKey.has('copies') ? listedCopies(copies) : {}),
    ...(unlistedCopies === undefined ? {} : { unlistedCopies }),
    ...(state === 'running' ? { copying: { state } } : {}),
    ...(state === 'failed' ? { copying: { state, message: remoteText(why) } } : {}),
  };
}

/**
 * `byKey`: `KEY VALUE` lines. `showBlocks`: each unit's `systemctl show`. `jobs`: that of each service a timer runs.
 */
function groupLines(lines: readonly string[]): {
  byKey: ReadonlyMap<string, string>;
  showBlocks: ReadonlyMap<number, readonly string[]>;
  jobs: ReadonlyMap<number, readonly (readonly string[])[]>;
} {
  const byKey = new Map<string, string>();
  const showBlocks = new Map<number, string[]>();
  const jobs = new Map<number, string[][]>();
  let block: string[] | undefined;
  for (const line of lines) {
    const [, kind, index] = /^(unit|job) (\d+)$/.exec(line) ?? [];
    if (index !== undefined) {
      block = [];
      if (kind === 'unit') showBlocks.set(Number(index), block);
      else jobs.set(Number(index), [...(jobs.get(Number(index)) ?? []), block]);
    } else if (block !== undefined && line.includes('=')) block.push(line);
    else byKey.set(...splitAt(line, ' '));
  }
  return { byKey, showBlocks, jobs };
}

function parseNumber(text: string | undefined, shape: RegExp): number | undefined {
  return text !== undefined && shape.test(text) ? Number(text) : undefined;
}

/** Parses `STATE UNTIL OPTIONS_HASH FLAG…`. Each flag sets a field that `LeaseView` explains. UNTIL is not used. */
function parseLease(text: string | undefined): NodeProbe['lease'] | undefined {
  const [word = '', , optionsHash, ...flags] = (text ?? '').split(' ');
  const state = Object.hasOwn(leaseStates, word) ? leaseStates[word] : undefined;
  if (state === undefined) return undefined;
  const waking = flags.includes('wakes-fence') ? { wakesFence: true } : {};
  const stranded = flags.includes('stranded') ? { isStranded: true } : {};
  const [, at, awake] = / last-fence=(\d+)(,awake)?(?: |$)/.exec(text ?? '') ?? [];
  const last = at === undefined ? {} : { lastFence: { at: Number(at) / 100, isAwake: awake !== undefined } };
  const stop = flags.includes('stops-redis') ? { stopsRedis: true } : {};
  const search = flags.includes('finds-no-redis') ? { findsNoRedis: true } : {};
  const seconds = /^kills-after=(\d+)$/.exec(flags.at(-1) ?? '')?.[1];
  const kill = seconds === undefined ? {} : { killAfterSeconds: Number(seconds) };
  const longFlag = flags.find((flag) => flag.startsWith('long='));
  const long = longFlag === undefined ? {} : { isLong: longFlag !== 'long=no' };
  if (optionsHash === undefined || optionsHash === '-') return { state };
  return { state, optionsHash, ...waking, ...stranded, ...last, ...stop, ...search, ...long, ...kill };
}
