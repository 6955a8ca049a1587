/** The controller is cut off, killed or starved. */

import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { LogLine } from '../../../support/controller/controller-log.ts';
import { monotonicMs } from '../../lab/bot-log.ts';
import { isInstalled } from '../../lab/command.ts';
import { installPackages } from '../../lab/lab-needs.ts';
import { underLoad } from '../busy-cores.ts';
import { otherThan, redisUnit } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import { isMove, type Stage } from '../stage.ts';
import { beyondLeaseMs, outlasts, unplug } from './network.ts';

export const cutOffFromPrimary: Scenario = {
  name: 'controller-cut-primary',
  about:
    'The controller alone loses the primary: its replica hears it, so nothing moves, and the bots outlast the lease.',
  run: async (stage) => {
    await stage.lab.cut('ct100', 'controller');
    await stage.said('PrimaryAvailable', Reason.PrimaryIsolatedFromController);
    await stage.nothingMoves(beyondLeaseMs);
    assert.equal(stage.condition('PrimaryAvailable')?.reason, Reason.PrimaryIsolatedFromController);
    await stage.lab.heal('ct100');
    await stage.settled('ct100');
  },
};

export const cutOffFromReplica: Scenario = {
  name: 'controller-cut-replica',
  about: 'The controller loses the replica: nothing moves, and writes go on.',
  run: (stage) =>
    outlasts(stage, 'ct100', {
      ...unplug(stage, 'ct101', 'controller'),
      reported: ['FailoverReady', Reason.CandidateUnreachable],
    }),
};

export const cutOffFromBoth: Scenario = {
  name: 'controller-cut-both',
  about:
    'The controller loses both hosts for longer than the lease: the bots run on, for a replica acknowledges.',
  run: async (stage) => {
    for (const node of ['ct100', 'ct101']) await stage.lab.cut(node, 'controller');
    await stage.until('it is told', () => stage.condition('PrimaryAvailable')?.status !== 'True');
    await stage.nothingMoves(beyondLeaseMs);
    for (const node of ['ct100', 'ct101']) await stage.lab.heal(node);
    await stage.settled('ct100');
  },
};

/** A moment: when the action was done, or so many ms later, in the midst of the next one. */
type Moment = readonly [action: string, laterMs?: number];

/** Kills the controller at a moment of the move that `begin` begins, and starts it again. */
async function killedAt(stage: Stage, [action, laterMs]: Moment, begin: () => Promise<void>): Promise<void> {
  const isIt = (line: LogLine) => line.msg === 'acted' && line.action === action;
  const killed = stage.killControllerAt(action, isIt, laterMs);
  await begin();
  await killed;
  stage.startController();
}

const inSwitchover: readonly Moment[] = [
  ['record'],
  ['record', 50],
  ['stopUnits'],
  ['stopUnits', 5],
  ['handOver'],
  ['handOver', 50],
  ['startUnits'],
  ['persistRole'],
];

const inFailover: readonly Moment[] = [
  ['record'],
  ['promote'],
  ['promote', 30],
  ['stopUnits', 50],
  ['startUnits'],
];

export const killedInSwitchover: Scenario = {
  name: 'controller-killed-in-switchover',
  about: 'The controller is killed at moments of a switchover in turn, and started again: nothing is lost.',
  run: async (stage) => {
    let leader = 'ct100';
    for (const moment of inSwitchover) {
      const to = otherThan(leader);
      await killedAt(stage, moment, async () => stage.edit(['spec', 'primary'], to));
      await stage.settled(to);
      leader = to;
    }
    return { primary: leader };
  },
};

export const killedInFailover: Scenario = {
  name: 'controller-killed-in-failover',
  about: 'The controller is killed at moments of a failover in turn, and started again: no bot runs twice.',
  run: async (stage) => {
    let leader = 'ct100';
    for (const moment of inFailover) {
      await killedAt(stage, moment, async () => void (await stage.crash(leader, redisUnit)));
      await stage.tookOver(otherThan(leader));
      await stage.settled(otherThan(leader));
      leader = otherThan(leader);
    }
    return { primary: leader, mayLose: true };
  },
};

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
    await stage.startControllerAndWait();
    assert.deepEqual(stage.actions.slice(before).filter(isMove), [], `after ${round + 1} restarts`);
  }
}

export const roughConditions: Scenario = {
  name: 'rough-conditions',
  about:
    'With the settings for a LAN, busy cores, 1 % packet loss and controller restarts cause no failover and stop no program.',
  group: { user: 'understudy' },
  before: async (stage) => {
    if (!isInstalled('iptables')) await installPackages(['iptables'], console.error);
    await stage.install();
  },
  run: async (stage) => {
    const sinceMs = monotonicMs();
    const mend = await stage.lab.losePackets(0.01);
    try {
      await underLoad(availableParallelism(), () => restartControllers(stage));
    } finally {
      await mend();
    }
    await stage.settled('ct100');
    const events = stage.records().flatMap((record) => record.events);
    assert.deepEqual(
      events.filter(({ kind, atMs }) => atMs >= sinceMs && (kind === 'start' || kind === 'stop')),
      [],
    );
    return { primary: 'ct100' };
  },
};
