// The real controller on real Redis, on a machine whose wall clock is wrong and steps.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { conditionOf, isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { ControllerProcess, runCommand } from '../../support/controller/controller-process.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { withShiftedTimes, yearMs } from '../../support/wall-clock.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const patience = { timeoutMs: 90_000, everyMs: 100 };

class Machine extends RedisStage {
  #errorMs = 0;
  readonly #env = {
    WRONG_CLOCK_FILE: join(this.folder, 'clock-error'),
    NODE_OPTIONS: `--import=${join(import.meta.dirname, 'wrong-clock.ts')}`,
  };

  static async start(t: TestContext, errorMs: number, spec = (_folder: string): object => ({})) {
    putRedisOnPath();
    const redisUnit = { name: 'redis-server.service', settings: [] };
    const stage = new Machine({ redisUnit, server: { config: ['repl-diskless-sync-delay 0'] } });
    t.after(() => stage.stop());
    await stage.startServers({ inSync: true });
    await stage.a.call('SET', 'order', '1');
    stage.addUnit('bot.service', () => '/bin/sleep 1000');
    stage.writeGroup({ units: [{ name: 'bot.service' }], ...spec(stage.folder) });
    stage.setError(errorMs);
    stage.run();
    await stage.untilProtected();
    return stage;
  }

  get wallNow(): number {
    return Date.now() + this.#errorMs;
  }

  setError(errorMs: number): void {
    this.#errorMs = errorMs;
    this.writeFile('clock-error', String(errorMs));
  }

  /** Sets the clock to this time of a day that lies so many days from today. */
  setTime(days: number, time: string): void {
    const day = new Date(Date.now() + days * dayMs).toISOString().slice(0, 10);
    this.setError(Date.parse(`${day}T${time}Z`) - Date.now());
  }

  run(): void {
    const args = ['run', '--file', this.file, '--probe-ms', '200'];
    this.controllers.push(new ControllerProcess(args, { env: this.#env }));
  }

  async succeed(...args: readonly string[]): Promise<void> {
    const { code, out, err } = await runCommand(['--file', this.file, ...args], { env: this.#env });
    assert.equal(code, 0, `${out}${err}`);
  }

  when(what: string, passes: (status: Status) => boolean | undefined): Promise<Status> {
    return this.untilStatus(what, passes, patience);
  }

  async untilProtected(): Promise<void> {
    await this.untilReady();
    await this.when('a failover to be possible', (status) => isTrue(status, 'FailoverReady'));
  }

  /** Waits until the controller has made a whole pass since now, by an edit that changes nothing. */
  async untilPassed(): Promise<Status> {
    const { observedGeneration = 0 } = await this.status();
    const text = readFileSync(this.file, 'utf8').replace(/^ {2}switchover: .*\n/m, '');
    this.writeFile(
      'group.yaml',
      `${text}  switchover: {catchUpTimeoutSeconds: ${11 + observedGeneration}}\n`,
    );
    return this.when('a pass', (status) => (status.observedGeneration ?? 0) > observedGeneration);
  }

  /** Kills the primary's Redis, and returns the status once the other node has the program. */
  async failOver(): Promise<Status> {
    const { currentPrimary = '' } = await this.status();
    process.kill(Number(await this.node(currentPrimary).info('process_id')), 'SIGKILL');
    return this.when(
      'the failover',
      (status) => status.lastTransition?.from === currentPrimary && isTrue(status, 'UnitsPlaced'),
    );
  }

  isToday(time: string | undefined): boolean {
    return Math.abs(Date.parse(time ?? '') - this.wallNow) < hourMs;
  }
}

const isBotRunning = ({ nodes = [] }: Status): boolean =>
  nodes.some(({ units = [] }) => units.some(({ state }) => state === 'running'));

describe('a wrong wall clock', { concurrency: 2 }, () => {
  for (const [way, errorMs] of [
    ['forward', -9 * hourMs],
    ['back', 9 * hourMs],
  ] as const)
    test(`after a step ${way}, holds, requests and reported times follow the clock`, async (t) => {
      const stage = await Machine.start(t, errorMs);
      stage.setError(0);
      await stage.succeed('hold', 'bot', '--for', '1h');
      assert.ok(!isBotRunning(await stage.status()));
      stage.setError(2 * hourMs);
      await stage.when('the hold to end', isBotRunning);
      await stage.untilProtected();
      await stage.succeed('drill', 'switchover', '--yes');
      stage.setError(errorMs);
      await stage.untilProtected();
      const { lastTransition, events = [] } = await stage.failOver();
      assert.ok(stage.isToday(lastTransition?.completionTime), lastTransition?.completionTime);
      assert.ok(stage.isToday(events.at(-1)?.time), events.at(-1)?.time);
    });

  test('a scheduled drill runs in its hour by the corrected clock, and at no other', async (t) => {
    const stage = await Machine.start(t, 0, () => ({
      drill: { schedule: '56 22 * * *', timeZone: 'UTC', kind: 'switchover' },
    }));
    for (const days of [3, -3]) {
      stage.setTime(days, '07:56:00');
      const { drills } = await stage.untilPassed();
      assert.deepEqual([drills?.open, drills?.last], [undefined, undefined]);
    }
    stage.setTime(5, '22:55:57');
    const { drills } = await stage.when('the drill', (status) => status.drills?.last !== undefined);
    assert.equal(drills?.last?.outcome, 'Passed');
    assert.match(drills?.last?.startTime ?? '', /T2[23]:(5[6-9]|0[0-5])/);
  });

  for (const [way, shiftMs] of [
    ['ahead', yearMs],
    ['behind', -yearMs],
  ] as const)
    test(`with every time in status a year ${way}, backups and failovers go on`, async (t) => {
      const stage = await Machine.start(t, 0, (folder) => ({
        backup: { schedule: '30 2 * * *', timeZone: 'UTC', to: { directory: join(folder, 'backups') } },
      }));
      await stage.failOver();
      await stage.untilProtected();
      stage.setTime(1, '02:29:58');
      const { backups } = await stage.when('a backup', (status) =>
        stage.isToday(status.backups?.lastGoodTime),
      );
      await stage.killController();
      const saved = JSON.parse(readFileSync(join(stage.folder, 'group.status.json'), 'utf8'));
      stage.writeFile('group.status.json', JSON.stringify(withShiftedTimes(saved, shiftMs)));
      stage.setTime(2, '02:29:50');
      stage.run();
      const after = await stage.when(
        'the next backup',
        (status) => stage.isToday(status.backups?.lastGoodTime) && isTrue(status, 'BackupsGood'),
      );
      assert.notEqual(after.backups?.last?.id, backups?.last?.id);
      await stage.untilProtected();
      const failedOver = await stage.failOver();
      assert.ok(stage.isToday(failedOver.lastTransition?.startTime));
      assert.equal(conditionOf(failedOver, 'PrimaryAvailable')?.status, 'True');
    });
});
