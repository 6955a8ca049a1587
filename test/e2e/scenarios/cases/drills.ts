import assert from 'node:assert/strict';
import { drillKinds } from '../../../../crd/spec/drill-spec.ts';
import { type Scenario, type ShippedWay, shippedWays } from '../scenario.ts';
import { dailyIn } from '../shipped/features.ts';

interface Drilled {
  readonly drill: { readonly clientGapSeconds: number; readonly writes: number; readonly lostWrites: number };
}

export const drills: Scenario = {
  name: 'R6-drills',
  about: 'Each kind of drill is held by the command, and puts everything back.',
  group: {
    isFencedOutOfBand: true,
    isSwitchedOnAgain: true,
    user: 'understudy',
    failover: { leaseSeconds: 15 },
  },
  before: (stage) => stage.install(),
  run: async (stage) => {
    const stoodStillMs: Record<string, number> = {};
    for (const kind of drillKinds) {
      await stage.said('FailoverReady', 'WouldSucceed');
      const { drill } = await stage.command<Drilled>('drill', kind, '--yes');
      assert.ok(drill.writes > 50, JSON.stringify(drill));
      await stage.settled('ct100');
      if (kind === 'switchover') assert.equal(drill.lostWrites, 0);
      stoodStillMs[kind] = Math.round(drill.clientGapSeconds * 1000);
    }
    return { primary: 'ct100', mayLose: true, stoodStillMs };
  },
};

export const scheduledDrill: Scenario<ShippedWay> = {
  name: 'scheduled drill',
  about: 'A drill runs by its schedule and passes.',
  on: shippedWays,
  async run(site, { primary }) {
    const since = Date.now();
    await site.target.editSpec({ drill: { schedule: dailyIn(10) } });
    const { drills } = await site.until(
      'the drill is over',
      (status) => Date.parse(status.drills?.last?.startTime ?? '') > since,
      240_000,
    );
    assert.equal(drills?.last?.outcome, 'Passed', JSON.stringify(drills));
    await site.settled(primary);
  },
};
