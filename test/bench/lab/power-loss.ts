/** The primary of a group without programs loses power: the group that `setup` writes, beside three Sentinels. */
import { setTimeout as delay } from 'node:timers/promises';
import { keysOf } from '../../../controller/commands/demo/traffic/acked-keys.ts';
import { lanFailover } from '../../../reconcilers/adopt/group-draft.ts';
import { machines, Sentinels, type System, Understudy } from '../../e2e/clients/applications/systems.ts';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { nodeNames, otherThan } from '../../e2e/scenarios/group-document.ts';
import { missingKeys } from '../../e2e/scenarios/held-keys.ts';
import { type Contest, type Counted, counted, own, within } from '../contest.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { inLab } from './lab-stage.ts';
import { startRemoteClient } from './remote-client.ts';

interface Outage<Gap> {
  /** The longest gap between the acknowledged writes of a remote client. */
  readonly writeGapMs: Gap;
  readonly lostWrites: number;
  readonly ackedWrites: number;
}

export interface PowerLossResult {
  readonly bench: 'power-loss';
  readonly runs: number;
  readonly contenders: Readonly<Record<string, Counted<Outage<Percentiles>>>>;
}

/** Each run stands for a first failure. In the cooldown after the previous run, the timeout would be doubled. */
const understudyWith = (fencing: 'Required' | 'BestEffort') => (lab: Lab) =>
  new Understudy(lab, { hasProgram: false, failover: { fencing, cooldownSeconds: 0 } });

const contenders: Readonly<Record<string, (lab: Lab) => System>> = {
  [own]: understudyWith('Required'),
  // Like Sentinel, it promotes after the timeout, without proof that the old primary refuses writes.
  'understudy-best-effort': understudyWith('BestEffort'),
  sentinel: (lab) => new Sentinels(lab, { downAfterSeconds: lanFailover.unreachableAfterSeconds }),
};

const installationLimitMs = 900_000;

/** One contender after the other, each in a lab of its own. */
export async function benchPowerLoss(runs: number, contest: Contest): Promise<PowerLossResult> {
  const figures: Record<string, Counted<Outage<Percentiles>>> = {};
  for (const [name, create] of Object.entries(contenders)) {
    const play = (lab: Lab) => playRuns(name, create(lab), runs, contest);
    const outages = await inLab(contest.progress, play, { name, nodes: machines.length });
    figures[name] = counted(runs, outages, summarize);
  }
  return { bench: 'power-loss', runs, contenders: figures };
}

async function playRuns(
  name: string,
  system: System,
  runs: number,
  contest: Contest,
): Promise<Outage<number>[]> {
  contest.progress(`installing ${name} …`);
  // A failure of Understudy fails the benchmark, whatever its settings.
  const contender = system instanceof Understudy ? own : name;
  const install = () => system.install().then(() => true);
  if (!(await contest.attempt(contender, install, installationLimitMs))) return [];
  const outages: Outage<number>[] = [];
  for (let run = 1; run <= runs; run += 1) {
    const outage = await contest.attempt(contender, () => measure(system));
    if (outage !== undefined) outages.push(outage);
    contest.progress(`${run}/${runs}, ${name}: ${JSON.stringify(outage) ?? 'failed'}`);
  }
  return outages;
}

/** Each run meets a system at rest. Sentinel starts no failover within twice its failover-timeout of the last one. */
const restMs = 20_000;

async function measure(system: System): Promise<Outage<number>> {
  const { lab } = system;
  const boots = nodeNames.filter((node) => !lab.isOn(node)).map((node) => system.boot(node));
  await Promise.all([...boots, delay(restMs)]);
  const primary = await system.untilHealthy();
  const client = await startRemoteClient(lab, primary);
  try {
    // The event falls anywhere in the second between two probes.
    await delay(2_000 + Math.random() * 1_000);
    const from = monotonicMs();
    await lab.kill(primary);
    await within(120_000, client.acked((await client.report()).ackedWrites + 50));
    const window = { from, to: monotonicMs() };
    await client.stop();
    const { gap } = await client.report(window);
    const keys = [...keysOf((await client.report()).acked)];
    const lost = await missingKeys(lab, otherThan(primary), keys);
    return { writeGapMs: Math.round(gap.gapMs), lostWrites: lost.length, ackedWrites: keys.length };
  } finally {
    await client.close();
  }
}

const summarize = (outages: readonly Outage<number>[]): Outage<Percentiles> => ({
  writeGapMs: percentiles(outages.map(({ writeGapMs }) => writeGapMs)),
  lostWrites: outages.reduce((sum, { lostWrites }) => sum + lostWrites, 0),
  ackedWrites: outages.reduce((sum, { ackedWrites }) => sum + ackedWrites, 0),
});
