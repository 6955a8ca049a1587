import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import type { CopiedFile, CopyCommand, HostPort } from '../../../controller/ports/host.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import type { HostView, UnitView } from '../../../reconcilers/facts/observation.ts';
import { until } from '../../support/redis/until.ts';

/** What a staged unit is like; without traits it runs until it is stopped. */
export interface UnitTraits {
  readonly restartsItself?: boolean;
  /** It is killed soon: its deadline is well below a second. */
  readonly ignoresSigterm?: boolean;
  /** It ends with this exit code as soon as it is started. */
  readonly endsWith?: number;
  /** Type=oneshot. */
  readonly runsOnce?: boolean;
  /** It ignores SIGTERM, and may take a minute to stop. */
  readonly stopsSlowly?: boolean;
}

/** A machine, real or not, and what tests may do to it. */
export interface HostStage {
  /** Whether the machine reports changes without being polled. Default: true. */
  readonly reportsChanges?: boolean;
  /** Whether it knows when a unit ended that ended well; absent: it does. */
  readonly knowsEnds?: boolean;
  /** Whether a unit that was asked to stop is seen to be stopping; absent: it is. */
  readonly showsStops?: boolean;
  /** How its watchdog's lease appears in a view. If absent, the lease is not tested. */
  readonly lease?: 'kept' | 'none';
  /** A new adapter; it observes `bot.service` and `second.service`, and `redis.service` as Redis's own. */
  host(): HostPort;
  define(name: string, traits?: UnitTraits): Promise<void>;
  /** SIGKILLs the unit's main process. */
  crash(name: string): Promise<void>;
  /** How often the unit's program was run since the stage was set. */
  runs(name: string): Promise<number>;
  /** A controller elsewhere starts the unit under epoch 1, and its process is gone before this resolves. */
  startByDyingController(name: string): Promise<void>;
  /** Writes a file on the machine and gives its path: the same path every time. */
  write(content: string): Promise<string>;
  read(path: string): Promise<string | undefined>;
  strike(): Promise<void>;
}

type Suite = (name: string, run: (stage: HostStage) => Promise<void>) => void;

/** What real and simulated hosts must do behind the port. */
export function hostConformance(what: string, set: () => Promise<HostStage>): void {
  const suite: Suite = (name, run) => {
    test(`${what}: ${name}`, async (context) => {
      const stage = await set();
      context.after(() => stage.strike());
      await run(stage);
    });
  };
  starting(suite);
  stopping(suite);
  rehearsing(suite);
  ending(suite);
  racing(suite);
  underEpochs(suite);
  renewing(suite);
  preserving(suite);
}

function starting(suite: Suite): void {
  suite('a unit that never ran is stopped, one without a file is unknown', async (stage) => {
    await stage.define('bot.service');
    const host = stage.host();
    const view = await answer(host);
    assert.deepEqual(
      view.units.map(({ name, state }) => [name, state]),
      [
        ['bot.service', 'stopped'],
        ['second.service', 'unknownUnit'],
      ],
    );
    assert.equal(view.redisUnit, undefined);
    assert.equal(view.epoch, 0);
    assert.ok((view.freeDiskBytes ?? 0) > 0);
  });

  suite('a started unit runs, and starting it again does nothing', async (stage) => {
    await stage.define('bot.service');
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    const before = await unit(host, 'bot.service');
    assert.deepEqual([before.state, before.result, before.restarts], ['running', 'success', 0]);
    assert.equal(before.endedSeconds, undefined);
    done(await host.startUnits(['bot.service'], 1));
    assert.equal(await stage.runs('bot.service'), 1);
  });

  suite('a unit that runs once and ends is told apart', async (stage) => {
    await stage.define('bot.service', { runsOnce: true });
    await stage.define('second.service');
    const { units } = await answer(stage.host());
    assert.deepEqual(
      units.map(({ state, runsOnce }) => [state, runsOnce === true]),
      [
        ['stopped', true],
        ['stopped', false],
      ],
    );
  });

  suite('nothing is started when one of the units is unknown', async (stage) => {
    await stage.define('bot.service');
    const host = stage.host();
    refusedWith(await host.startUnits(['bot.service', 'second.service'], 1), 'UnknownUnit');
    assert.equal((await unit(host, 'bot.service')).state, 'stopped');
    assert.equal(await stage.runs('bot.service'), 0);
  });

  suite('a name that leads elsewhere is refused', async (stage) => {
    const host = stage.host();
    for (const name of ['../bot.service', '/etc/bot.service', 'bot', '.service', ''])
      refusedWith(await host.startUnits([name], 1), 'UnitInvalid');
    refusedWith(await host.stopUnits(['../bot.service'], 1), 'UnitInvalid');
  });

  suite('a unit outlives the controller that started it, and another one stops it', async (stage) => {
    await stage.define('bot.service');
    await stage.startByDyingController('bot.service');
    const host = stage.host();
    assert.equal((await unit(host, 'bot.service')).state, 'running');
    done(await host.startUnits(['bot.service'], 2));
    assert.equal(await stage.runs('bot.service'), 1);
    done(await host.stopUnits(['bot.service'], 2));
    assert.equal((await unit(host, 'bot.service')).state, 'stopped');
  });
}

function stopping(suite: Suite): void {
  suite('a stopped unit is stopped with success, and stopping it again is done', async (stage) => {
    await stage.define('bot.service');
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    assert.equal(await stage.runs('bot.service'), 1);
    done(await host.stopUnits(['bot.service'], 1));
    const view = await unit(host, 'bot.service');
    assert.deepEqual([view.state, view.result], ['stopped', 'success']);
    if (stage.knowsEnds !== false) assert.ok((view.endedSeconds ?? -1) >= 0);
    done(await host.stopUnits(['bot.service', 'second.service'], 1));
    done(await host.startUnits(['bot.service'], 1));
    assert.equal((await unit(host, 'bot.service')).state, 'running');
    assert.equal(await stage.runs('bot.service'), 2);
  });

  suite('a stop that is only begun is seen by looks, and the unit stays down', async (stage) => {
    await stage.define('bot.service', { restartsItself: true });
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    assert.equal(await stage.runs('bot.service'), 1);
    done(await host.beginStop(['bot.service'], 1));
    await until('it is stopped', async () => (await unit(host, 'bot.service')).state === 'stopped');
    refusedWith(await host.beginStop(['bot.service'], 0), 'EpochTooOld');
    assert.equal(await stage.runs('bot.service'), 1);
  });

  suite('a unit that ignores SIGTERM is killed after its deadline', async (stage) => {
    await stage.define('bot.service', { ignoresSigterm: true });
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    assert.equal(await stage.runs('bot.service'), 1);
    done(await host.stopUnits(['bot.service'], 1));
    const view = await unit(host, 'bot.service');
    assert.deepEqual([view.state, view.result], ['failed', 'timeout']);
  });

  suite('a unit that is still stopping says how long it may take', async (stage) => {
    if (stage.showsStops === false) return;
    await stage.define('bot.service', { stopsSlowly: true });
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    assert.equal((await unit(host, 'bot.service')).stopSeconds, undefined);
    assert.equal(await stage.runs('bot.service'), 1);
    assert.equal((await host.stopUnits(['bot.service'], 1)).kind, 'unknown');
    const view = await unit(host, 'bot.service');
    assert.deepEqual([view.state, view.stopSeconds], ['stopping', 60]);
  });

  suite('a unit that restarts itself stays down when it is stopped', async (stage) => {
    await stage.define('bot.service', { restartsItself: true });
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    assert.equal((await unit(host, 'bot.service')).restartsItself, true);
    assert.equal(await stage.runs('bot.service'), 1);
    done(await host.stopUnits(['bot.service'], 1));
    assert.equal((await unit(host, 'bot.service')).state, 'stopped');
    assert.equal(await stage.runs('bot.service'), 1);
  });

  suite("Redis's own unit is seen and stopped", async (stage) => {
    const host = stage.host();
    refusedWith(await host.runCommand('stopRedis', 1), 'UnknownUnit');
    refusedWith(await host.runCommand('startRedis', 1), 'UnknownUnit');
    await stage.define('redis.service', { restartsItself: true });
    done(await host.runCommand('startRedis', 1));
    assert.equal((await answer(host)).redisUnit?.state, 'running');
    assert.equal(await stage.runs('redis.service'), 1);
    done(await host.runCommand('stopRedis', 1));
    const view = (await answer(host)).redisUnit;
    assert.deepEqual([view?.state, view?.result], ['stopped', 'success']);
    assert.equal(await stage.runs('redis.service'), 1);
  });
}

function rehearsing(suite: Suite): void {
  for (const { code, state } of [
    { code: 0, state: 'passed' },
    { code: 3, state: 'failed' },
  ])
    suite(`a check that ends with ${code} has ${state}, and can run again`, async (stage) => {
      const host = stage.host();
      if (host.rehearsal === undefined) return;
      await stage.define('check.service', { runsOnce: true, endsWith: code });
      const ask = async () => {
        const reply = await host.rehearsal?.({ checks: ['check.service'], files: [] });
        assert.ok(reply?.kind === 'done', inspect(reply));
        return reply.value.checks[0];
      };
      assert.equal((await ask())?.state, 'never');
      for (let run = 1; run <= 2; run += 1) {
        done(await host.runChecks(['check.service'], 1));
        const ended = await until('its end', async () => {
          const check = await ask();
          return (await stage.runs('check.service')) === run && check?.state === state && check;
        });
        assert.ok((ended.endedSeconds ?? -1) >= 0);
      }
      refusedWith(await host.runChecks(['check.service'], 0), 'EpochTooOld');
    });

  suite('the hash of a file changes with it, and there is none without a file', async (stage) => {
    const host = stage.host();
    if (host.rehearsal === undefined) return;
    const path = await stage.write('one');
    const hashes = async () => {
      const reply = await host.rehearsal?.({ checks: [], files: [path, '/none/at/all'] });
      assert.ok(reply?.kind === 'done', inspect(reply));
      return reply.value.files;
    };
    const first = await hashes();
    assert.match(String(first[path]), /^[0-9a-f]{64}$/);
    assert.equal(first['/none/at/all'], null);
    await stage.write('two');
    assert.notEqual((await hashes())[path], first[path]);
  });
}

function ending(suite: Suite): void {
  suite('a crash is told of, and seen as a failure by a signal', async (stage) => {
    await stage.define('redis.service');
    const host = stage.host();
    done(await host.runCommand('startRedis', 1));
    const notified = new Promise<void>((resolve) => host.onChange(resolve));
    await stage.crash('redis.service');
    if (stage.reportsChanges !== false) await notified;
    const view = await until('the crash is seen', async () => {
      const seen = (await answer(host)).redisUnit;
      return seen?.state === 'failed' && seen;
    });
    assert.equal(view.result, 'signal');
    assert.ok((view.endedSeconds ?? -1) >= 0);
    assert.equal(await stage.runs('redis.service'), 1);
  });

  suite('a unit that restarts itself is counted', async (stage) => {
    await stage.define('bot.service', { restartsItself: true });
    const host = stage.host();
    done(await host.startUnits(['bot.service'], 1));
    await stage.crash('bot.service');
    const again = await until('it runs again', async () => {
      const seen = await unit(host, 'bot.service');
      return seen.state === 'running' && seen.restarts === 1;
    });
    assert.ok(again);
    assert.equal(await stage.runs('bot.service'), 2);
  });

  for (const { code, state, result } of [
    { code: 0, state: 'stopped', result: 'success' },
    { code: 3, state: 'failed', result: 'exit-code' },
  ])
    suite(`a program that ends by itself with ${code} has ${state}`, async (stage) => {
      await stage.define('bot.service', { endsWith: code });
      const host = stage.host();
      const outcome = await host.startUnits(['bot.service'], 1);
      // It may have ended before anybody could see it run.
      if (outcome.kind !== 'done') refusedWith(outcome, 'UnitNotStarted');
      const view = await until('its end is seen', async () => {
        const seen = await unit(host, 'bot.service');
        return seen.state === state && seen;
      });
      assert.equal(view.result, result);
    });
}

function racing(suite: Suite): void {
  suite('two controllers that start one unit at once start it once', async (stage) => {
    await stage.define('bot.service');
    const hosts = [stage.host(), stage.host()];
    const starts = [...hosts, ...hosts].map((host) => host.startUnits(['bot.service'], 1));
    for (const outcome of await Promise.all(starts)) done(outcome);
    assert.equal(await stage.runs('bot.service'), 1);
  });

  suite('a stop under a newer epoch wins over a start under an older one, in either order', async (stage) => {
    await stage.define('bot.service');
    const [older, newer] = [stage.host(), stage.host()];
    for (let epoch = 2; epoch < 12; epoch += 2) {
      const start = () => older.startUnits(['bot.service'], epoch);
      const stop = () => newer.stopUnits(['bot.service'], epoch + 1);
      const order = epoch % 4 === 0 ? [start, stop] : [stop, start];
      await Promise.all(order.map((call) => call()));
      assert.equal((await unit(newer, 'bot.service')).state, 'stopped');
    }
  });
}

function underEpochs(suite: Suite): void {
  suite('what comes under a lower epoch than the highest seen is refused and does nothing', async (stage) => {
    await stage.define('bot.service');
    await stage.define('second.service');
    await stage.define('redis.service');
    const host = stage.host();
    done(await host.startUnits(['second.service'], 6));
    done(await host.runCommand('startRedis', 6));
    // A question under an epoch counts as well as an effect.
    done(await host.stopUnits(['bot.service'], 7));
    const deposed = stage.host();
    const path = await stage.write('data');
    refusedWith(await deposed.startUnits(['bot.service'], 6), 'EpochTooOld');
    refusedWith(await deposed.stopUnits(['second.service'], 6), 'EpochTooOld');
    refusedWith(await deposed.runCommand('stopRedis', 6), 'EpochTooOld');
    refusedWith(await deposed.runCommand('startRedis', 6), 'EpochTooOld');
    refusedWith(await deposed.copyAside(commandFor(path, { epoch: 6 })), 'EpochTooOld');
    const view = await answer(deposed);
    assert.equal(view.epoch, 7);
    assert.deepEqual(
      view.units.map(({ state }) => state),
      ['stopped', 'running'],
    );
    assert.equal(view.redisUnit?.state, 'running');
    done(await deposed.stopUnits(['second.service'], 7));
  });
}

function renewing(suite: Suite): void {
  suite('terms arm the watch, and terms of no time take it away', async (stage) => {
    if (stage.lease === undefined) return;
    const host = stage.host();
    const seen: unknown[] = [];
    for (const options of [undefined, { seconds: 15, epoch: 1 }, { seconds: 0, epoch: 1 }]) {
      const view = await host.observe(options);
      assert.ok(view.state === 'answers', inspect(view));
      seen.push(view.lease?.state);
    }
    const kept = stage.lease === 'kept' ? ['absent', 'armed', 'absent'] : [undefined, undefined, undefined];
    assert.deepEqual(seen, kept);
  });
}

function preserving(suite: Suite): void {
  suite('a copy is listed with the data that it holds, also for the next controller', async (stage) => {
    const path = await stage.write('some data');
    const copied = await kept(stage.host(), commandFor(path, { epoch: 4, replicationId: 'a1', offset: 17 }));
    assert.equal(copied.bytes, 9);
    assert.match(copied.path, /epoch4/);
    assert.equal(await stage.read(copied.path), 'some data');
    const [listed, ...others] = (await answer(stage.host())).copies ?? [];
    assert.deepEqual(others, []);
    assert.deepEqual(
      { ...listed, time: '' },
      { ...copied, epoch: 4, replicationId: 'a1', offset: 17, time: '' },
    );
  });

  suite('a copy takes the place of older ones of its own history, not of another one', async (stage) => {
    const host = stage.host();
    const copies: string[] = [];
    for (const [content, replicationId] of [
      ['other', 'a1'],
      ['first', 'b2'],
      ['second', 'b2'],
      ['third', 'b2'],
    ] as const) {
      const path = await stage.write(content);
      copies.push((await kept(host, commandFor(path, { replicationId }))).path);
    }
    const left = await Promise.all(copies.map((copy) => stage.read(copy)));
    assert.deepEqual(left, ['other', undefined, undefined, 'third']);
    const listed = (await answer(host)).copies?.map(({ path }) => path);
    assert.deepEqual(listed, [copies[3], copies[0]]);
  });

  suite('a snapshot stays beside a newer one of its replication ID that has a lower offset', async (stage) => {
    const host = stage.host();
    const copies: string[] = [];
    for (const [replicationId, offset] of [
      ['a1', 100],
      ['a1', 20],
      ['b2', 500],
    ] as const) {
      const path = await stage.write(`${replicationId}@${offset}`);
      copies.push((await kept(host, commandFor(path, { replicationId, offset }))).path);
    }
    const left = await Promise.all(copies.map((copy) => stage.read(copy)));
    assert.deepEqual(left, ['a1@100', 'a1@20', 'b2@500']);
  });

  suite('no snapshot of another replication ID is deleted', async (stage) => {
    const host = stage.host();
    const copies: string[] = [];
    for (const replicationId of ['a1', 'b2', 'c3']) {
      const path = await stage.write(replicationId);
      copies.push((await kept(host, commandFor(path, { replicationId }))).path);
    }
    const left = await Promise.all(copies.map((copy) => stage.read(copy)));
    assert.deepEqual(left, ['a1', 'b2', 'c3']);
  });

  suite('a snapshot can be removed, also twice, and no other file can', async (stage) => {
    const host = stage.host();
    const path = await stage.write('data');
    const first = await kept(host, commandFor(path, { replicationId: 'a1' }));
    const second = await kept(host, commandFor(path, { replicationId: 'b2' }));
    for (const _time of [1, 2]) assert.deepEqual(await host.removeCopy?.(first.path), { kind: 'done' });
    for (const other of [path, second.path.replace(/[^/]+$/, 'index')])
      refusedWith((await host.removeCopy?.(other)) ?? { kind: 'absent' }, 'NoSuchCopy');
    const left = await Promise.all([first.path, second.path, path].map((file) => stage.read(file)));
    assert.deepEqual(left, [undefined, 'data', 'data']);
    assert.deepEqual(
      (await answer(host)).copies?.map((copy) => copy.path),
      [second.path],
    );
  });

  suite('a file that is not there cannot be kept', async (stage) => {
    const path = await stage.write('data');
    refusedWith(await stage.host().copyAside(commandFor(`${path}.not`)), 'PreserveImpossible');
  });
}

const commandFor = (path: string, command: Partial<CopyCommand> = {}): CopyCommand => ({
  path,
  epoch: 1,
  replicationId: 'a1',
  offset: 1,
  ...command,
});

/** On a busy machine even a small file may take longer than the host waits. */
async function kept(host: HostPort, command: CopyCommand): Promise<CopiedFile> {
  const reply = await host.copyAside(command);
  assert.ok(reply.kind === 'done', inspect(reply));
  if (reply.value !== 'underway') return reply.value;
  const { path, bytes } = await until('the copy is there', async () => {
    const { copies = [], copying } = await answer(host);
    return copying === undefined && copies[0];
  });
  return { path, bytes };
}

async function answer(host: HostPort): Promise<Extract<HostView, { state: 'answers' }>> {
  const view = await host.observe();
  assert.ok(view.state === 'answers', inspect(view));
  return view;
}

async function unit(host: HostPort, name: string): Promise<UnitView> {
  const found = (await answer(host)).units.find((seen) => seen.name === name);
  assert.ok(found, `no unit ${name}`);
  return found;
}

function done(outcome: Outcome): void {
  assert.deepEqual(outcome, { kind: 'done' });
}

function refusedWith(outcome: { kind: string; reason?: string }, reason: string): void {
  assert.equal(outcome.kind, 'refused', inspect(outcome));
  assert.equal(outcome.reason, reason);
}
