import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { exitCodeOf } from '../../../../controller/commands/cli/exit-code.ts';
import { askController } from '../../../../controller/commands/operations/tasks/ask-controller.ts';
import { newReplyKeys, unseal } from '../../../../controller/loop/tasks/sealed-reply.ts';
import { refusalOf, TaskRunner } from '../../../../controller/loop/tasks/task-runner.ts';
import type { GroupAccess } from '../../../../controller/ports/group-access.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import { taskAnnotationPrefix, taskRequestMs } from '../../../../crd/requests/task-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';

const { replyKey, privateKey } = newReplyKeys();

class Stage {
  readonly annotations: Record<string, string> = {};
  readonly group = { metadata: { annotations: this.annotations } } as StoredGroup['group'];
  readonly started: { finish: (value: unknown) => void; signal: AbortSignal }[] = [];
  status: Status = { epoch: 3 };
  now = 0;
  writes = 0;
  isWritable = true;
  runner = this.newRunner();

  constructor(t: TestContext) {
    t.mock.timers.enable({ apis: ['setTimeout'] });
  }

  newRunner(): TaskRunner {
    return new TaskRunner({
      clock: { now: () => this.now },
      store: {
        get: (key) => ({ key, group: this.group, status: this.status, version: '' }),
        writeStatus: async (_key, status) => {
          if (!this.isWritable) return { kind: 'refused', reason: 'Conflict', message: '' };
          this.status = structuredClone(status);
          this.writes += 1;
          return { kind: 'done' };
        },
      },
      perform: (_task, _stored, { signal }) => new Promise((finish) => this.started.push({ finish, signal })),
      signalOf: () => new AbortController().signal,
      onEnd: () => undefined,
      onFault: (_key, cause) => assert.ifError(cause),
    });
  }

  ask(id: string, more: object = {}): Promise<void> {
    this.annotations[taskAnnotationPrefix + id] = JSON.stringify({
      kind: 'doctor',
      time: new Date(this.now),
      replyKey,
      ...more,
    });
    return this.sync();
  }

  async sync(): Promise<void> {
    await nextTurn();
    await this.runner.sync('g');
  }

  reply(id: string): string {
    return JSON.stringify(unseal(this.status.tasks?.find((one) => one.id === id)?.result ?? '', privateKey));
  }
}

test('a task starts only once it is recorded, and only its requester can read the result', async (t) => {
  const stage = new Stage(t);
  stage.isWritable = false;
  await stage.ask('a');
  assert.equal(stage.started.length, 0);
  stage.isWritable = true;
  await stage.sync();
  stage.started[0]?.finish('journal line');
  await stage.sync();
  await stage.sync();
  assert.equal(stage.reply('a'), '{"value":"journal line"}');
  assert.ok('code' in unseal(stage.status.tasks?.[0]?.result ?? '', newReplyKeys().privateKey));
  assert.deepEqual([stage.started.length, stage.writes], [1, 2]);
});

test('a withdrawn request cancels its task and frees its place for the ninth', async (t) => {
  const stage = new Stage(t);
  for (const id of '123456789') await stage.ask(id);
  assert.equal(stage.started.length, 8);
  delete stage.annotations[`${taskAnnotationPrefix}1`];
  await stage.sync();
  assert.deepEqual(
    stage.started.map(({ signal }) => signal.aborted),
    [true, ...Array(8).fill(false)],
  );
});

test('a hung task times out, and an uncollected result is dropped without running it again', async (t) => {
  const stage = new Stage(t);
  await stage.ask('a');
  t.mock.timers.tick(120_000);
  await stage.sync();
  assert.match(stage.reply('a'), /timed out/);
  stage.now += 2 * taskRequestMs;
  await stage.sync();
  await stage.sync();
  assert.deepEqual([stage.status, stage.started.length], [{ epoch: 3 }, 1]);
});

test('a new controller keeps results, and fails a started task instead of repeating it', async (t) => {
  const stage = new Stage(t);
  await stage.ask('done');
  stage.started[0]?.finish(1);
  await stage.ask('open');
  stage.runner = stage.newRunner();
  await stage.sync();
  assert.equal(stage.reply('done'), '{"value":1}');
  assert.match(stage.reply('open'), /restarted/);
  assert.equal(stage.started.length, 2);
});

test('expired and malformed requests are ignored', async (t) => {
  const stage = new Stage(t);
  stage.annotations[`${taskAnnotationPrefix}text`] = 'backup';
  await stage.ask('old', { time: new Date(-taskRequestMs) });
  await stage.ask('future', { kind: 'compact' });
  assert.deepEqual([stage.started.length, stage.writes], [0, 0]);
});

test('a command withdraws a request that the controller ignores, along with abandoned ones', async (t) => {
  const stage = new Stage(t);
  await stage.ask('abandoned', { time: new Date(-taskRequestMs) });
  t.mock.method(performance, 'now', () => stage.now);
  const access: Partial<GroupAccess> = {
    group: stage.group,
    isControllerRunning: async () => true,
    watch: () => () => undefined,
    request: async (name, edit) => void Object.assign(stage.annotations, { [name]: edit('') }),
    record: async () => {
      stage.now += 5_000;
      return { generation: 1, status: {} };
    },
  };
  const answer = await askController(
    access as GroupAccess,
    { kind: 'doctor' },
    { say: () => undefined, signal: t.signal },
  );
  assert.match(JSON.stringify(answer), /notTaken.*No controller accepted the request/);
  assert.deepEqual(Object.values(stage.annotations), ['', '']);
});

test('a refused task exits with 3', () => {
  const exitCode = (kind: 'backup' | 'dismiss', work: string): number | undefined => {
    const refusal = refusalOf({ kind }, { status: { [work]: { open: {} } }, now: 0, wall: agreedWall });
    return refusal && exitCodeOf(refusal.code);
  };
  assert.deepEqual(
    [exitCode('backup', 'drills'), exitCode('dismiss', 'restores'), exitCode('backup', 'restores')],
    [3, 3, 3],
  );
});
