import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../../crd/status.ts';
import { startUnit } from '../../adapters/hosts/local/unit-start.ts';
import { closeAdmin, connectAdmin } from './admin-connection.ts';
import { overlapMs, ownStartMs, readBotRuns, unitsGapMs } from './bot-record.ts';
import { countInSnapshot, lostKeys } from './missing-keys.ts';
import {
  isReady,
  type Play,
  type Played,
  playStep,
  timeoutMs,
  untilBotsWorkOn,
  untilClientsWrite,
  untilStatus,
} from './play.ts';
import type { Session } from './session.ts';
import { nodeNames, redisUnit, type Stage } from './stage.ts';
import type { StepResult } from './step-result.ts';
import { failback, failover, hang, rejoin, switchover } from './steps.ts';
import { Traffic, type TrafficOptions } from './traffic/traffic.ts';
import type { Narrator } from './view/narrator.ts';
import { WriteMeter } from './write-meter.ts';

const measuredSteps = [switchover, failover, rejoin, failback, hang];
export const stepNames: readonly string[] = ['converge', ...measuredSteps.map(({ name }) => name)];

/** A writer's pause (ms) after each write: the demo shows an ordinary load, not peak throughput. */
const restMs = 1;

export interface DemoOptions {
  readonly session: Session;
  readonly narrator: Narrator;
  readonly pauseMs: number;
  readonly interrupted: AbortSignal;
}

/** Runs all steps of the demo, and measures the downtime and lost writes of each. */
export async function runDemo(options: DemoOptions): Promise<StepResult[]> {
  const { session, narrator, pauseMs } = options;
  const { stage, status } = session;
  const ended = await converge(options);
  const traffic = await Traffic.start(trafficOptions(stage));
  session.traffic = traffic;
  narrator.meter = new WriteMeter(traffic);
  const play: Play = { stage, status, narrator, pauseMs, ended, traffic };
  await untilClientsWrite(play);
  await delay(pauseMs);
  narrator.end('converge');
  const measured: MeasuredStep[] = [];
  for (const step of measuredSteps) {
    const played = await playStep(play, step);
    const result = await measure(play, played, measured);
    measured.push(result);
    narrator.end(step.name, result.result);
  }
  await traffic.stop();
  return recount(play, measured);
}

/** The first step: starts two Redis servers and the controller, and waits until they replicate and the bots run. */
async function converge({ session, narrator, ...options }: DemoOptions): Promise<AbortSignal> {
  const { stage, status } = session;
  narrator.begin(
    'converge',
    'Two independent Redis servers start. One YAML file names the primary and the bots that run beside it. `understudy run --file group.yaml` sets up replication and starts the bots.',
  );
  for (const node of nodeNames) {
    await startUnit(stage.units(node), redisUnit);
    closeAdmin(await connectAdmin(stage.address[node], { timeoutMs, signal: options.interrupted }));
    narrator.report(`${node}: redis-server started on port ${stage.address[node].port}`);
  }
  await delay(options.pauseMs, undefined, { signal: options.interrupted });
  narrator.report('understudy run --file group.yaml');
  const ended = AbortSignal.any([options.interrupted, session.startController()]);
  const play = { stage, status, ended };
  await untilStatus(
    play,
    'ct100 is primary and the group is Ready',
    (seen) => seen.currentPrimary === 'ct100' && isReady(seen),
  );
  narrator.report(`web UI: ${stage.page.url}`);
  await untilBotsWorkOn(play, 'ct100');
  return ended;
}

function trafficOptions({ address }: Stage): TrafficOptions {
  const endpoints = nodeNames.map((name) => address[name]);
  // On a stalled machine, a short timeout would send a writer to the server that rejoins as a second primary.
  return { endpoints, password: address.ct100.password, restMs, client: { commandTimeoutMs: timeoutMs } };
}

interface MeasuredStep {
  readonly result: StepResult;
  /** From the end of the step before to the end of this one: every write and every tick belongs to one step. */
  readonly window: { from: number; to: number };
}

async function measure(play: Play, played: Played, before: readonly MeasuredStep[]): Promise<MeasuredStep> {
  const { stage, status, traffic } = play;
  const report = await traffic.report(played.window);
  const from = before.at(-1)?.window.to ?? Number.NEGATIVE_INFINITY;
  const window = { from, to: played.window.to };
  const { acked, ackedWrites } = await traffic.report(window);
  const lost = await lostKeys(acked, primaryOf(play));
  const runs = readBotRuns(stage.records);
  const ownStart = ownStartMs(runs, played.window);
  const result: StepResult = {
    name: played.name,
    writeGapMs: rounded(report.gap.gapMs),
    ackedWrites,
    lostWrites: lost.length,
    unitsGapMs: rounded(unitsGapMs(runs, played.window)),
    ...(ownStart === undefined ? {} : { unitsOwnStartMs: rounded(ownStart) }),
    overlapMs: rounded(overlapMs(runs, window)),
    told: played.told,
  };
  if (played.name !== rejoin.name) return { result, window };
  const failoverStep = before.find((step) => step.result.name === failover.name);
  const lostInFailover =
    failoverStep === undefined
      ? []
      : await lostKeys((await traffic.report(failoverStep.window)).acked, primaryOf(play));
  return { result: { ...result, ...(await verifyRdb(status.latest, lostInFailover)) }, window };
}

/** Verifies the preserved snapshot that status reports, by loading it into a Redis and counting the lost keys in it. */
async function verifyRdb({ lastTransition }: Status, lost: readonly string[]): Promise<Partial<StepResult>> {
  const { preserved, lostBytes } = lastTransition ?? {};
  const file = preserved?.slice(preserved.indexOf(':') + 1);
  return {
    keptWrites: file === undefined ? 0 : await countInSnapshot(lost, file),
    countedLostBytes: lostBytes ?? 0,
    countedExactly: lastTransition?.lostBytesExact === true,
    ...(preserved === undefined ? {} : { preserved }),
  };
}

/** Asks the last primary once more for every acknowledged write of every step: none may have vanished since. */
async function recount(play: Play, measured: readonly MeasuredStep[]): Promise<StepResult[]> {
  const results: StepResult[] = [];
  const end = await play.traffic.report();
  for (const [index, { result, window }] of measured.entries()) {
    const to = index === measured.length - 1 ? end.window.to : window.to;
    const { acked, ackedWrites } = await play.traffic.report({ ...window, to });
    const lost = await lostKeys(acked, primaryOf(play));
    const overlap = overlapMs(readBotRuns(play.stage.records), { ...window, to });
    results.push({
      ...result,
      ackedWrites,
      lostWrites: lost.length,
      overlapMs: rounded(overlap),
    });
  }
  return results;
}

function primaryOf({ status, stage }: Play) {
  const name = nodeNames.find((node) => node === status.latest.currentPrimary);
  if (name === undefined) throw new Error('there is no primary to ask for the writes');
  return stage.address[name];
}

/** Rounds to 0.01 ms, but never rounds a positive value to 0. */
function rounded(milliseconds: number): number {
  return milliseconds > 0 ? Math.max(0.01, Math.round(milliseconds * 100) / 100) : 0;
}
