import { setTimeout as delay } from 'node:timers/promises';
import { keysOf } from '../../../controller/commands/demo/traffic/acked-keys.ts';
import { ackedKeys, monotonicMs, overlapMs, readBotRecords } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { shell } from '../../e2e/lab/shell.ts';
import { type NodeName, nodeNames, otherThan } from '../../e2e/scenarios/group-document.ts';
import { missingKeys } from '../../e2e/scenarios/held-keys.ts';
import { longestPauseMs } from '../../e2e/scenarios/longest-pause.ts';
import { until } from '../../support/redis/until.ts';
import { type Contest, type Counted, counted, ratioOf, within } from '../contest.ts';
import { startRemoteClient } from '../lab/remote-client.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import type { Cluster } from './cluster.ts';
import { type CrashSteps, crashSteps, medianSteps, plainStopAndStartMs } from './crash-steps.ts';
import { sum } from './machine-cost.ts';
import { bothHealthy, forBoth, type System, sideBySide, systems } from './side-by-side.ts';

interface Downtime<Gap> {
  /** The longest gap between the acknowledged writes of a remote client. */
  readonly writeGapMs: Gap;
  /** The same for the slower of the two programs, on whichever node it runs. */
  readonly programGapMs: Gap;
  /** Of the remote client. */
  readonly lostWrites: number;
  /** The lab cuts a host's network just before its power, so the last local writes are lost under any system. */
  readonly lostProgramWrites: number;
  /** Of the client and the programs together. */
  readonly ackedWrites: number;
  readonly overlapMs: number;
}

export interface DowntimeResult {
  readonly bench: 'pacemaker';
  readonly runs: number;
  readonly events: Readonly<Record<string, Record<System, Counted<Downtime<Percentiles>>>>>;
  readonly crash?: {
    /** The median of each step of Understudy's. */
    readonly steps: CrashSteps;
    readonly plainStopAndStartMs: Percentiles;
    /** How many times as long the programs wait with Pacemaker. */
    readonly pacemakerTimesPrograms: number | undefined;
  };
}

type Cause = (cluster: Cluster, primary: NodeName) => Promise<unknown>;

export const causes: Readonly<Record<string, Cause>> = {
  move: (cluster, primary) => cluster.move(otherThan(primary)),
  crash: ({ lab }, primary) => shell(lab, primary, 'kill -KILL $(pidof redis-server)'),
  powerLoss: ({ lab }, primary) => cutPower(lab, primary),
};

/** Also waits for the power-off, so that a failover without the fence cannot count. */
async function cutPower(lab: Lab, node: NodeName): Promise<void> {
  const stops = lab.countStops(node);
  await lab.kill(node);
  await until(`${node} is fenced`, async () => stops() > 0, { everyMs: 250 });
}

/** The systems take turns at each event. The next event waits until both are healthy again. */
export function benchPacemaker(
  { runs, only }: { readonly runs: number; readonly only?: readonly string[] },
  contest: Contest,
): Promise<DowntimeResult> {
  return sideBySide('failover', contest, async (clusters) => {
    const events: Record<string, Record<System, Counted<Downtime<Percentiles>>>> = {};
    const traces: CrashSteps[] = [];
    const plainStopsAndStarts: number[] = [];
    for (const [event, cause] of Object.entries(causes)) {
      if (only?.includes(event) === false) continue;
      const samples: Record<System, Downtime<number>[]> = { understudy: [], pacemaker: [] };
      for (let run = 1; run <= runs; run += 1) {
        const healthy = await bothHealthy(contest, clusters);
        if (event === 'crash' && healthy.understudy)
          plainStopsAndStarts.push(await plainStopAndStartMs(healthy.understudy.cluster.lab));
        for (const system of run % 2 === 1 ? systems : systems.toReversed()) {
          const start = healthy[system];
          const sinceMs = monotonicMs();
          const sample =
            start && (await contest.attempt(system, () => measure(start.cluster, start.primary, cause)));
          if (sample !== undefined) samples[system].push(sample);
          contest.progress(`${event} ${run}/${runs}, ${system}: ${JSON.stringify(sample) ?? 'failed'}`);
          if (start && sample && event === 'crash' && system === 'understudy') {
            traces.push(await crashSteps(start.cluster.lab, start.primary, sinceMs));
            contest.progress(`its steps: ${JSON.stringify(traces.at(-1))}`);
          }
        }
        if (event !== 'move')
          await forBoth(contest, healthy, (_, { cluster, primary }) => repair(cluster, primary));
      }
      events[event] = {
        understudy: counted(runs, samples.understudy, summarize),
        pacemaker: counted(runs, samples.pacemaker, summarize),
      };
    }
    await bothHealthy(contest, clusters);
    const [theirs, ours] = [events.crash?.pacemaker.programGapMs, events.crash?.understudy.programGapMs];
    const result = { bench: 'pacemaker' as const, runs, events };
    if (traces.length === 0) return result;
    const pacemakerTimesPrograms = ratioOf(theirs?.p50, ours?.p50);
    return {
      ...result,
      crash: {
        steps: medianSteps(traces),
        plainStopAndStartMs: percentiles(plainStopsAndStarts),
        pacemakerTimesPrograms,
      },
    };
  });
}

async function measure(cluster: Cluster, primary: NodeName, cause: Cause): Promise<Downtime<number>> {
  const { lab } = cluster;
  const successor = otherThan(primary);
  for (const node of nodeNames) await shell(lab, node, 'truncate -c -s 0 /var/lib/quantshift/*.log');
  const client = await startRemoteClient(lab, primary);
  try {
    // The event falls anywhere in the second between two probes.
    await delay(500 + Math.random() * 1_000);
    const from = monotonicMs();
    await within(120_000, cause(cluster, primary));
    await untilBotsWrite(cluster, successor);
    await within(60_000, client.acked((await client.report()).ackedWrites + 50));
    const window = { from, to: monotonicMs() };
    await client.stop();
    const records = readBotRecords(lab, nodeNames);
    const clientKeys = [...keysOf((await client.report()).acked)];
    const programKeys = ackedKeys(records);
    return {
      writeGapMs: Math.round((await client.report(window)).gap.gapMs),
      programGapMs: Math.round(longestPauseMs(records, 'acked', window)),
      lostWrites: (await missingKeys(lab, successor, clientKeys)).length,
      lostProgramWrites: (await missingKeys(lab, successor, programKeys)).length,
      ackedWrites: clientKeys.length + programKeys.length,
      overlapMs: Math.round(overlapMs(records)),
    };
  } finally {
    await client.close();
  }
}

async function untilBotsWrite(cluster: Cluster, node: NodeName): Promise<void> {
  const everyMs = 250;
  const probe = async () => cluster.botsWriteOn(node, monotonicMs() - everyMs);
  await until(`the bots write on ${node}`, probe, { timeoutMs: 180_000, everyMs });
}

async function repair(cluster: Cluster, node: NodeName): Promise<void> {
  if (!cluster.lab.isOn(node)) await cluster.lab.boot(node);
  await cluster.readmit(node);
}

function summarize(samples: readonly Downtime<number>[]): Downtime<Percentiles> {
  const all = (field: keyof Downtime<number>) => samples.map((sample) => sample[field]);
  return {
    writeGapMs: percentiles(all('writeGapMs')),
    programGapMs: percentiles(all('programGapMs')),
    lostWrites: sum(all('lostWrites')),
    lostProgramWrites: sum(all('lostProgramWrites')),
    ackedWrites: sum(all('ackedWrites')),
    overlapMs: sum(all('overlapMs')),
  };
}
