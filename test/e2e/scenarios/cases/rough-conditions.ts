import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs, readBotRecords } from '../../lab/bot-log.ts';
import { isInstalled } from '../../lab/command.ts';
import { installPackages } from '../../lab/lab-needs.ts';
import { nodeNames } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import { isMove, type Stage } from '../stage.ts';

const minutes = process.env.UNDERSTUDY_PROOF === '1' ? 20 : 2;

/** How long (s) the controller stays away, in turn: not at all, about as long as the lease, and far longer. */
const absences = [0, 4, 0, 6, 20];

async function restartControllers(stage: Stage): Promise<void> {
  const end = monotonicMs() + minutes * 60_000;
  const before = stage.actions.length;
  for (let round = 0; monotonicMs() < end; round += 1) {
    await delay(15_000);
    await (round % 2 === 0 ? stage.killController() : stage.stopController());
    await delay((absences[round % absences.length] ?? 0) * 1000);
    const started = stage.logged('a controller that has started', ({ msg }) => msg === 'started');
    stage.startController();
    await started;
    assert.deepEqual(stage.actions.slice(before).filter(isMove), [], `after ${round + 1} restarts`);
  }
}

export const roughConditions: Scenario = {
  name: 'rough-conditions',
  about:
    'With the settings for a LAN, busy cores, 1 % packet loss and controller restarts cause no failover and stop no program.',
  isLong: true,
  group: { user: 'understudy' },
  before: async (stage) => {
    if (!isInstalled('iptables')) await installPackages(['iptables'], console.error);
    await stage.install();
  },
  run: async (stage) => {
    const sinceMs = monotonicMs();
    const mend = await stage.lab.losePackets(0.01);
    // Each ends with this process, whose pipe it writes to.
    const spin = 'while echo; do i=0; while [ $i -lt 100000 ]; do i=$((i + 1)); done; done';
    const spinners = Array.from({ length: availableParallelism() }, () => spawn('sh', ['-c', spin]));
    try {
      await restartControllers(stage);
    } finally {
      for (const spinner of spinners) spinner.kill();
      await mend();
    }
    await stage.settled('ct100');
    const events = readBotRecords(stage.lab, nodeNames).flatMap((record) => record.events);
    assert.deepEqual(
      events.filter(({ kind, atMs }) => atMs >= sinceMs && (kind === 'start' || kind === 'stop')),
      [],
    );
    return { primary: 'ct100' };
  },
};
