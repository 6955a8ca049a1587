import { join } from 'node:path';
import { monotonicMs } from '../../e2e/lab/bot-log.ts';
import { attempt } from '../../e2e/lab/command.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { findNode } from '../../e2e/lab/lab-nodes.ts';
import type { NodeName } from '../../e2e/scenarios/group-document.ts';
import { otherThan, units } from '../../e2e/scenarios/group-document.ts';
import type { Stage } from '../../e2e/scenarios/stage.ts';
import { until } from '../../support/redis/until.ts';
import { type Contest, type Counted, counted } from '../contest.ts';
import { type Percentiles, percentiles } from '../percentile.ts';
import { arrivedGap, onStage, type Seen, tally } from './lab-stage.ts';

export interface SwitchoverFigures extends Seen {
  readonly runs: number;
  /** From a bot's last tick on the old node to its first on the new one; of the slower bot. */
  readonly unitsGapMs: Percentiles;
  /** The longest in which no writer outside was acknowledged anything. */
  readonly writeGapMs: Percentiles;
}

/** As a script calls it: each call a connection of its own. */
const freshSsh = (lab: Lab): string =>
  `ssh -F none -i ${lab.privateKeyFile} -o UserKnownHostsFile=${lab.knownHostsFile} -o StrictHostKeyChecking=yes -o BatchMode=yes -o LogLevel=ERROR`;

/** Moves the primary and its programs. Resolves when that is done. */
type Move = (stage: Stage, from: NodeName, to: NodeName) => Promise<void>;

interface Contender {
  /** Waits until ct100 is primary and the bots run there. */
  readonly begin: (stage: Stage) => Promise<void>;
  readonly move: Move;
  readonly settled: (stage: Stage, primary: NodeName) => Promise<unknown>;
}

const byUnderstudy: Contender = {
  begin: async (stage) => {
    await stage.keepRedisDown();
    stage.startController();
    await stage.settled('ct100');
  },
  move: (stage, _from, to) => stage.command('switchover', to),
  settled: (stage, primary) => stage.settled(primary),
};

/** A switchover as operators do it by hand, without a controller. */
const byRunbook: Contender = {
  begin: async (stage) => {
    await stage.on('ct100', `systemctl start ${units.join(' ')}`);
  },
  move: async ({ lab }, from, to) => {
    const script = join(import.meta.dirname, 'runbook-switchover.sh');
    const command = lab.enter(['timeout', '60', script, findNode(from).address, findNode(to).address]);
    const { code, stderr } = await attempt(command, { env: { ...process.env, SSH_COMMAND: freshSsh(lab) } });
    if (code !== 0) throw new Error(`the manual script: exit ${code}: ${stderr}`);
  },
  settled: (stage, primary) => linked(stage, otherThan(primary)),
};

const switchContenders = { understudy: byUnderstudy, 'runbook-script': byRunbook };

async function linked({ lab }: Stage, replica: NodeName): Promise<void> {
  await until(`${replica} is in sync`, async () =>
    (await lab.redis(replica, 'INFO', 'replication')).includes('master_link_status:up'),
  );
}

interface Gaps {
  readonly unitsGapMs: number;
  readonly writeGapMs: number;
}

/** Switches back and forth `runs` times under writers, each time from rest. After a failure it goes on with fresh hosts. */
export async function benchSwitchovers(
  lab: Lab,
  name: keyof typeof switchContenders,
  runs: number,
  contest: Contest,
): Promise<Counted<SwitchoverFigures>> {
  const contender = switchContenders[name];
  const gaps: Gaps[] = [];
  let seen: Seen | undefined;
  let begun = 0;
  const series = async (stage: Stage): Promise<void> => {
    let primary: NodeName = 'ct100';
    for (let isFirst = true; begun < runs; isFirst = false) {
      begun += 1;
      const from: NodeName = primary;
      const measured = await contest.attempt(name, async () => {
        if (isFirst) await contender.begin(stage).then(() => stage.startWriters());
        return measure(stage, contender, from);
      });
      if (measured === undefined) return;
      gaps.push(measured);
      primary = otherThan(from);
    }
    seen = await contest.attempt(name, () => tally(stage, primary));
  };
  while (begun < runs) await onStage(lab, {}, series);
  return counted(runs, gaps, () => ({
    runs,
    unitsGapMs: percentiles(gaps.map(({ unitsGapMs }) => unitsGapMs)),
    writeGapMs: percentiles(gaps.map(({ writeGapMs }) => writeGapMs)),
    // Only a series that has reached its end has a known primary to compare the writes with.
    ...seen,
  }));
}

async function measure(stage: Stage, { move, settled }: Contender, primary: NodeName): Promise<Gaps> {
  await stage.written();
  const to = otherThan(primary);
  const sinceMs = monotonicMs();
  await move(stage, primary, to);
  const unitsGapMs = await arrivedGap(stage.lab, primary, to, sinceMs);
  await stage.written();
  const report = await stage.traffic?.report({ from: sinceMs });
  await settled(stage, to);
  return { unitsGapMs, writeGapMs: report?.gap.gapMs ?? 0 };
}
