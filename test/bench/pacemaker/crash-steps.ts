/** Where the programs' downtime after a crash of Redis goes, from the logs of the bots, the controller and systemd. */
import { type BotEventKind, monotonicMs, readBotRecords } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { shell } from '../../e2e/lab/shell.ts';
import { type NodeName, otherThan, units } from '../../e2e/scenarios/group-document.ts';
import { percentile } from '../percentile.ts';
import { thirdMachine } from './cluster.ts';

/** When each step ended (ms), counted from the last write of a program on the old primary. Of two programs, the later counts. */
export type CrashSteps = Readonly<Record<string, number>>;

/** SD_MESSAGE_UNIT_STARTED */
const unitStarted = '39f53479d3a045ac8e11786248231fbf';

/** The bots log monotonic time, and systemd and the controller wall time. */
const wallOffsetMs = (): number => Date.now() - monotonicMs();

/** When (ms) the later bot logged its first (0) or last (-1) event of that kind. */
const botsAt = (lab: Lab, node: string, kind: BotEventKind, index: 0 | -1): number =>
  Math.max(
    ...readBotRecords(lab, [node]).map(
      ({ events }) => events.filter((event) => event.kind === kind).at(index)?.atMs ?? Number.NaN,
    ),
  );

export async function crashSteps(lab: Lab, from: NodeName, sinceMs: number): Promise<CrashSteps> {
  const to = otherThan(from);
  const journal = async (node: string, filter: string): Promise<Record<string, string>[]> => {
    const since = ((sinceMs + wallOffsetMs()) / 1_000).toFixed(3);
    const lines = await shell(lab, node, `journalctl -o json --since @${since} ${filter}`);
    return lines.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  };
  const logged = (await journal(thirdMachine, '_SYSTEMD_UNIT=understudy.service')).flatMap(
    ({ MESSAGE = '' }) => (MESSAGE.startsWith('{') ? [JSON.parse(MESSAGE) as Record<string, string>] : []),
  );
  const loggedAt = (field: string, value: string): number =>
    Date.parse(logged.find((line) => line[field] === value)?.time ?? '') - wallOffsetMs();
  const spawned = (await journal(to, `MESSAGE_ID=${unitStarted}`))
    .filter(({ UNIT = '' }) => UNIT.startsWith('quantshift-'))
    .map((entry) => Number(entry._SOURCE_REALTIME_TIMESTAMP) / 1_000 - wallOffsetMs());
  const crashedAt = botsAt(lab, from, 'acked', -1);
  const steps = {
    confirmed: loggedAt('reason', 'PrimaryProcessDead'),
    recorded: loggedAt('action', 'record'),
    promoted: loggedAt('action', 'promote'),
    programsSignalled: botsAt(lab, from, 'stop', -1),
    provedStopped: loggedAt('action', 'stopUnits'),
    programsSpawned: Math.max(...spawned),
    programsLoaded: botsAt(lab, to, 'start', 0),
    firstWrites: botsAt(lab, to, 'acked', 0),
  };
  return Object.fromEntries(Object.entries(steps).map(([step, at]) => [step, Math.round(at - crashedAt)]));
}

/**
 * The floor for any manager that uses systemd: from `systemctl stop` until the bots' code runs again after `systemctl start`, on
 * a host where nothing manages them. `systemctl restart` is no floor, since it does both in one job on one machine.
 */
export async function plainStopAndStartMs(lab: Lab): Promise<number> {
  const [start, stop] = ['start', 'stop'].map((verb) => `systemctl ${verb} ${units.join(' ')}`);
  const script = `${start}; sleep 1; date +%s%3N; ${stop}; ${start}; sleep 1; ${stop}`;
  const begunAt = Number(await shell(lab, thirdMachine, script)) - wallOffsetMs();
  return Math.round(botsAt(lab, thirdMachine, 'start', -1) - begunAt);
}

export function medianSteps(runs: readonly CrashSteps[]): CrashSteps {
  const median = (step: string): number =>
    percentile(
      runs.map((steps) => steps[step] ?? Number.NaN),
      50,
    );
  return Object.fromEntries(Object.keys(runs[0] ?? {}).map((step) => [step, median(step)]));
}
