import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inLab } from '../../../bench/lab/lab-stage.ts';
import { shell } from '../../lab/shell.ts';
import { type NodeName, otherThan, redisUnit } from '../../scenarios/group-document.ts';
import { ApplicationRun } from './application-run.ts';
import type { Application } from './applications.ts';
import { machines, Sentinels, type System, Understudy } from './systems.ts';
import { type Comparison, type EventName, events, type SystemName } from './verdict.ts';

export interface PlayOptions {
  readonly applications: readonly Application[];
  readonly rounds: number;
  /** For the logs. */
  readonly folder: string;
  readonly say: (line: string) => void;
}

/** BullMQ takes up to a minute to find a stalled job. */
const redeliveryMs = 75_000;

const causes: Readonly<Record<EventName, (system: System, standby: NodeName) => Promise<unknown>>> = {
  idle: () => delay(30_000),
  switchover: (system, standby) => system.switchOver(standby),
  // It stays down for longer than the lease, and than Sentinel's down-after.
  standbyStop: ({ lab }, standby) =>
    shell(lab, standby, `systemctl stop ${redisUnit}; sleep 7; systemctl start ${redisUnit}`),
  // systemd starts it again.
  standbyKill: ({ lab }, standby) => shell(lab, standby, `systemctl kill --signal KILL ${redisUnit}`),
  controllerRestart: (system) => system.restartManager(),
};

/** Plays the events under the applications, with both systems at once in labs of their own. */
export async function compareApplications(options: PlayOptions): Promise<Comparison[]> {
  const { say } = options;
  const inOwnLab = (
    name: SystemName,
    kind: typeof Understudy | typeof Sentinels,
  ): Promise<ApplicationRun[]> =>
    inLab(say, (lab) => play(name, new kind(lab), options), { name, nodes: machines.length });
  const sides = [inOwnLab('understudy', Understudy), inOwnLab('sentinel', Sentinels)] as const;
  // After a failure too, each side removes its lab.
  await Promise.allSettled(sides);
  const [ours, theirs] = await Promise.all(sides);
  return ours.flatMap((run, index) => {
    const twin = theirs[index];
    assert.ok(twin);
    const { name } = run.application;
    return events.map((event) => ({
      name,
      event,
      understudy: run.outcome(event),
      sentinel: twin.outcome(event),
    }));
  });
}

async function play(
  name: SystemName,
  system: System,
  { applications, rounds, folder, say }: PlayOptions,
): Promise<ApplicationRun[]> {
  say(`${name}: installing …`);
  await system.install();
  let primary = await system.untilHealthy();
  const runs = applications.map(
    (one) => new ApplicationRun(one, system, join(folder, `${name}-${one.name}.log`)),
  );
  const stop = (): void => {
    for (const run of runs) run.stop();
  };
  process.once('exit', stop);
  try {
    await Promise.all(runs.map((run) => run.start()));
    for (let round = 1; round <= rounds; round += 1)
      for (const event of events) {
        if (event === 'idle' && round > 1) continue;
        for (const run of runs) run.begin(event);
        const expected = event === 'switchover' ? otherThan(primary) : primary;
        await causes[event](system, otherThan(primary));
        // The status of a moment ago would still say that all is well.
        await delay(2_000);
        primary = await system.untilHealthy();
        assert.equal(primary, expected, `${name} has the wrong primary after ${event} in round ${round}`);
        const harms = (await Promise.all(runs.map((run) => run.check()))).flat();
        say(`${name}, round ${round}, ${event}: ${harms.join(', ') || 'unnoticed'}`);
      }
    await Promise.all(runs.map((run) => run.drain(redeliveryMs)));
    return runs;
  } finally {
    stop();
    process.off('exit', stop);
    writeFileSync(join(folder, `${name}.log`), await system.log().catch(String));
  }
}
