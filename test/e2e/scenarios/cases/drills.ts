import assert from 'node:assert/strict';
import type { DrillKind } from '../../../../crd/spec/drill-spec.ts';
import { drillKinds } from '../../../../crd/spec/drill-spec.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

/** What `understudy drill` said of one. */
export interface Drilled {
  readonly kind: DrillKind;
  readonly seconds: number;
  readonly clientGapSeconds: number;
  readonly writes: number;
  readonly lostWrites: number;
}

export async function drill(stage: Stage, kind: DrillKind): Promise<Drilled> {
  await stage.said('FailoverReady', 'WouldSucceed');
  const { code, document } = await stage.understudy('drill', kind, '--yes');
  assert.equal(code, 0, JSON.stringify(document));
  const told = document.drill as Drilled & { steps: readonly { seconds: number }[] };
  assert.ok(told.writes > 50, JSON.stringify(document));
  await stage.settled('ct100');
  const { clientGapSeconds, writes, lostWrites, steps } = told;
  const seconds = Math.round(steps.reduce((sum, step) => sum + step.seconds, 0) * 10) / 10;
  return { kind, seconds, clientGapSeconds, writes, lostWrites };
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
      const { lostWrites, clientGapSeconds } = await drill(stage, kind);
      if (kind === 'switchover') assert.equal(lostWrites, 0);
      stoodStillMs[kind] = Math.round(clientGapSeconds * 1000);
    }
    return { primary: 'ct100', mayLose: true, stoodStillMs };
  },
};
