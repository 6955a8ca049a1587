import { isAddressUnit } from '../../../../crd/spec/address-spec.ts';
import { isTimer } from '../../../../crd/spec/unit-spec.ts';
import type { HostView, LeaseView, UnitView } from '../../../../reconcilers/facts/observation.ts';
import { listedCopies, parseIndexLine } from '../../../ports/files/copy-index.ts';
import { remoteText } from './remote-text.ts';
import { assignmentIn, journalIn } from './start-report.ts';
import { programView, timerView, unitView } from './unit-show.ts';

/** A host's state, as `understudy-node observe` prints it. */
export interface NodeProbe extends Omit<Extract<HostView, { state: 'answers' }>, 'state'> {
  /** Seconds since boot, as the node itself counts. */
  readonly uptime: number;
  /** The stored line with the role that Redis will start in, or `none`. Absent: the host has no start hook to apply it. */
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

/** Parses the output of `observe`. `names` lists the units, Redis's first. Returns undefined if the output is incomplete. */
export function parseProbe(lines: readonly string[], names: readonly string[]): NodeProbe | undefined {
  const { facts, shown, jobs } = groupLines(lines);
  const uptime = parseNumber(facts.get('uptime'), /^\d+(\.\d+)?$/);
  const epoch = parseNumber(facts.get('epoch'), /^\d{1,15}$/);
  const disk = parseNumber(facts.get('disk'), /^\d+$/);
  const cpu = parseNumber(facts.get('cpu'), /^\d+$/);
  const endedAt = parseNumber(facts.get('ended')?.split(' ')[0], /^\d+(\.\d+)?$/);
  const [, from, until] = /^(\d+\.\d+) (\d+\.\d+)$/.exec(facts.get('refusal') ?? '') ?? [];
  const bootId = facts.get('boot');
  const leaving = facts.get('leaving');
  const assignment = assignmentIn(facts.get('assignment'));
  const journal = journalIn(facts.get('journal'));
  const lease = parseLease(facts.get('lease'));
  if (uptime === undefined || epoch === undefined || lease === undefined) return undefined;
  if (bootId === undefined || !/^[0-9a-f-]{36}$/.test(bootId)) return undefined;
  const notSetUpUnits = new Set(facts.get('not-set-up')?.split(' '));
  const gates = parseGates(lines);
  const unguarded = new Set(lines.flatMap((line) => /^unguarded (\S+)$/.exec(line)?.[1] ?? []));
  const views = names.map((name, index) => {
    const [own = [], ...ofJobs] = [shown.get(index) ?? [], ...(jobs.get(index) ?? [])].map((block) =>
      block.filter((line) => !isQueuedStop(line, name, facts)),
    );
    const view = isTimer(name)
      ? timerView(name, { lines: own, jobs: ofJobs, unguarded }, uptime)
      : (index === 0 ? unitView : programView)(name, own, uptime);
    const gate = gates.get(index);
    if (view === undefined) return view;
    return {
      ...view,
      ...(notSetUpUnits.has(name) ? { notSetUp: true } : {}),
      ...(unguarded.has(name) ? { isUnguarded: true } : {}),
      ...(gate === undefined ? {} : { gate }),
    };
  });
  const [redis, ...units] = views;
  if (redis === undefined || units.some((view) => view === undefined)) return undefined;
  return {
    bootId,
    uptime,
    epoch,
    ...(disk === undefined ? {} : { freeDiskBytes: disk }),
    ...parseCopies(lines, facts),
    ...(redis.state === 'unknownUnit' ? {} : { redisUnit: withCpu(redis, cpu) }),
    units: units.filter((view) => view !== undefined),
    ...(facts.has('data-not-set-up') ? { dataNotSetUp: remoteText(facts.get('data-not-set-up') ?? '') } : {}),
    ...(leaving === 'waits' || leaving === 'goes' ? { leaving } : {}),
    ...(facts.has('address') ? { addressSetUp: remoteText(facts.get('address') ?? '') } : {}),
    ...(facts.has('address-taken') ? { addressTaken: remoteText(facts.get('address-taken') ?? '') } : {}),
    ...(facts.has('starts-with') && { startRecord: facts.get('starts-with'), hasStartHook: true }),
    ...(facts.has('keeps-mark') && { keepsMark: true }),
    ...(assignment && { assignment }),
    ...(journal && { journal }),
    ...(endedAt === undefined ? {} : { stoppedByWatchdogSeconds: Math.max(0, uptime - endedAt) }),
    ...(from !== undefined && { refusal: { from: Number(from), until: Number(until) } }),
    ...(facts.has('stopped-redis') && { redisStoppedByWatchdog: true }),
    lease,
  };
}

/** True if a `Job=` line is a queued stop. Older scripts do not say: assume so for a virtual IP while Redis stops. */
function isQueuedStop(line: string, unit: string, facts: ReadonlyMap<string, string>): boolean {
  if (!line.startsWith('Job=')) return false;
  const stops = facts.get('queued-stops')?.split(' ');
  return stops?.includes(line.slice('Job='.length)) ?? (isAddressUnit(unit) && facts.has('leaving'));
}

const gateStates = ['closed', 'waiting', 'open', 'ignored'] as const;

/** Parses the `gate INDEX STATE` lines. A gate is the FIFO at which a program waits while its node is a standby. */
function parseGates(lines: readonly string[]): ReadonlyMap<number, (typeof gateStates)[number]> {
  return new Map(
    lines.flatMap((line) => {
      const [, index, word] = /^gate (\d+) (\w+)$/.exec(line) ?? [];
      const state = gateStates.find((known) => known === word);
      return state === undefined ? [] : [[Number(index), state] as const];
    }),
  );
}

/** Adds the unit's CPU time, which the node reports in hundredths of a second. */
const withCpu = (unit: UnitView, cpu: number | undefined): UnitView =>
  cpu === undefined ? unit : { ...unit, cpuSeconds: cpu / 100 };

/** Parses the preserved snapshots: `copies`, `copy …`, and `copying running|failed WHY`. An older script prints none. */
function parseCopies(
  lines: readonly string[],
  facts: ReadonlyMap<string, string>,
): Pick<NodeProbe, 'copies' | 'unlistedCopies' | 'copying'> {
  const copies = lines.flatMap((line) =>
    line.startsWith('copy ') ? (parseIndexLine(line.slice('copy '.length)) ?? []) : [],
  );
  const [state, ...why] = (facts.get('copying') ?? '').split(' ');
  const unlistedCopies = parseNumber(facts.get('unlisted-copies'), /^\d+$/);
  return {
    // An older script lists every snapshot.
    ...(facts.has('copies') ? listedCopies(copies) : {}),
    ...(unlistedCopies === undefined ? {} : { unlistedCopies }),
    ...(state === 'running' ? { copying: { state } } : {}),
    ...(state === 'failed' ? { copying: { state, message: remoteText(why.join(' ')) } } : {}),
  };
}

/** Splits the output into `facts` by first word, and `systemctl show` blocks of units (`shown`) and timer jobs by index. */
function groupLines(lines: readonly string[]): {
  facts: ReadonlyMap<string, string>;
  shown: ReadonlyMap<number, readonly string[]>;
  jobs: ReadonlyMap<number, readonly (readonly string[])[]>;
} {
  const facts = new Map<string, string>();
  const shown = new Map<number, string[]>();
  const jobs = new Map<number, string[][]>();
  let unit: string[] | undefined;
  for (const line of lines) {
    const [, kind, index] = /^(unit|job) (\d+)$/.exec(line) ?? [];
    if (index !== undefined) {
      unit = [];
      if (kind === 'unit') shown.set(Number(index), unit);
      else jobs.set(Number(index), [...(jobs.get(Number(index)) ?? []), unit]);
    } else if (unit !== undefined && line.includes('=')) unit.push(line);
    else {
      const [word = '', ...rest] = line.split(' ');
      if (word !== '') facts.set(word, rest.join(' '));
    }
  }
  return { facts, shown, jobs };
}

function parseNumber(text: string | undefined, shape: RegExp): number | undefined {
  return text !== undefined && shape.test(text) ? Number(text) : undefined;
}

/** Parses `STATE UNTIL OPTIONS_HASH [wakes-fence] [stranded] [refuses-all] [stops-redis] [kills-after=SECONDS]`. */
function parseLease(text: string | undefined): NodeProbe['lease'] | undefined {
  const [word = '', , optionsHash, ...facts] = (text ?? '').split(' ');
  const state = Object.hasOwn(leaseStates, word) ? leaseStates[word] : undefined;
  if (state === undefined) return undefined;
  const refusal = facts.includes('refuses-all') ? { refusesAll: true } : {};
  const waking = facts.includes('wakes-fence') ? { wakesFence: true } : {};
  const stranded = facts.includes('stranded') ? { isStranded: true } : {};
  const stop = facts.includes('stops-redis') ? { stopsRedis: true } : {};
  const seconds = /^kills-after=(\d+)$/.exec(facts.at(-1) ?? '')?.[1];
  const kill = seconds === undefined ? {} : { killAfterSeconds: Number(seconds) };
  if (optionsHash === undefined || optionsHash === '-') return { state };
  return { state, optionsHash, ...waking, ...refusal, ...stranded, ...stop, ...kill };
}
