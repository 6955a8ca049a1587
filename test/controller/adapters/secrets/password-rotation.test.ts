import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Redis } from 'ioredis';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { FileStore } from '../../../../controller/adapters/stores/file/file-store.ts';
import { monotonicClock } from '../../../../controller/adapters/time/monotonic-clock.ts';
import { connectAdmin } from '../../../../controller/commands/demo/admin-connection.ts';
import { connectGroups } from '../../../../controller/loop/connect/connect-group.ts';
import { Controller, type ControllerEvent } from '../../../../controller/loop/pass/controller.ts';
import type { Status } from '../../../../crd/status.ts';
import { info } from '../../../support/redis/info.ts';
import { type RedisPair, startPair } from '../../../support/redis/redis-pair.ts';
import type { RedisServer } from '../../../support/redis/redis-server.ts';
import { isReady } from '../../../support/redis/redis-stage.ts';
import { until } from '../../../support/redis/until.ts';

const user = 'understudy';

/** Two real servers, and controllers over one file of a group whose password is in a file beside it. */
class Stage {
  readonly folder: string;
  readonly pair: RedisPair;
  readonly events: ControllerEvent[] = [];
  password: string;
  username: string | undefined;
  keepFormerSeconds = 0;
  /** The file that the spec names. */
  source = 'password';
  /** As systemd's RuntimeDirectory; absent: there is none. */
  keepIn: string | undefined;
  #running: { controller: Controller; store: FileStore; secrets: FileSecrets } | undefined;

  private constructor(folder: string, pair: RedisPair) {
    this.folder = folder;
    this.pair = pair;
    this.password = pair.primary.password;
  }

  static async raise(context: TestContext): Promise<Stage> {
    const stage = new Stage(await mkdtemp(join(tmpdir(), 'understudy-rotation-')), await startPair());
    context.after(async () => {
      await stage.end();
      await stage.pair.stop();
      await rm(stage.folder, { recursive: true, force: true });
    });
    await stage.keep(stage.password);
    await stage.ask('a');
    return stage;
  }

  get servers(): readonly [RedisServer, RedisServer] {
    return [this.pair.primary, this.pair.replica];
  }

  /** As an editor writes: a new file, renamed over the old one. */
  async keep(password: string): Promise<void> {
    this.password = password;
    await this.#replace(this.source, `${password}\n`);
  }

  async ask(primary: string, username = this.username, former = false): Promise<void> {
    this.username = username;
    const nodes = this.servers.map(({ host, port }, index) => ({ name: 'ab'[index], redis: { host, port } }));
    const auth = {
      ...(username === undefined ? {} : { username }),
      passwordFrom: { file: join(this.folder, this.source) },
      keepFormerSeconds: this.keepFormerSeconds,
      ...(former ? { formerPasswordFrom: { file: join(this.folder, 'former') } } : {}),
    };
    const document = {
      apiVersion: 'understudy.dev/v1alpha1',
      kind: 'FailoverGroup',
      metadata: { name: 'one' },
      spec: { primary, nodes, redis: { auth } },
    };
    await this.#replace('one.yaml', `${JSON.stringify(document)}\n`);
  }

  async begin(): Promise<void> {
    const store = new FileStore(join(this.folder, 'one.yaml'));
    const secrets = new FileSecrets({ folder: this.folder, env: {} }, this.keepIn);
    const controller = new Controller({
      store,
      secrets,
      connect: connectGroups({ secrets, commandTimeoutMs: 2_000, connectionPrefix: user }),
      clock: monotonicClock(),
      commandTimeoutMs: 2_000,
      probeMs: 100,
      emit: (event) => this.events.push(event),
    });
    this.#running = { controller, store, secrets };
    await controller.start();
  }

  async end(): Promise<void> {
    await this.#running?.controller.stop();
    this.#running?.secrets.close();
    this.#running = undefined;
  }

  get status(): Status {
    return this.#running?.store.get('one')?.status ?? {};
  }

  /** Does it, and waits until the controller has taken up that the password is another one. */
  async heard(change: () => Promise<void>): Promise<void> {
    const changes = (): string => {
      const group = this.#running?.store.get('one')?.group;
      return group === undefined ? '' : (this.#running?.secrets.version(group) ?? '');
    };
    const before = changes();
    await change();
    await until('the change is heard of', async () => changes() !== before);
    const { length } = this.events;
    const passes = () => this.events.slice(length).filter(({ kind }) => kind === 'decided').length;
    await until('passes that know of it', async () => passes() >= 3);
  }

  async settled(primary: string): Promise<void> {
    await until(`${primary} leads and all is well`, async () => {
      const { currentPrimary, passwordRotation, transition } = this.status;
      return (
        currentPrimary === primary &&
        isReady(this.status) &&
        passwordRotation === undefined &&
        transition === undefined
      );
    });
  }

  /** Resolves when every server has this password, logs in with it as a replica, and has kept both in its file. */
  async rotated(): Promise<void> {
    await until('the rotation is off the record', async () => this.status.passwordRotation === undefined);
    for (const { configFile } of this.servers)
      await until(`${configFile} has the new password`, async () => {
        const config = await readFile(configFile, 'utf8');
        return ['requirepass "?', `masterauth "?understudy-group-${this.status.groupId}-\\w+:`].every(
          (start) => new RegExp(`^${start}${this.password}"?$`, 'm').test(config),
        );
      });
  }

  async takes(server: RedisServer, password: string, username?: string): Promise<boolean> {
    const client = new Redis({
      host: server.host,
      port: server.port,
      lazyConnect: true,
      retryStrategy: () => null,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
      protocol: 2,
    });
    client.on('error', () => undefined);
    try {
      await client.connect();
      return (await client.call('AUTH', ...(username === undefined ? [] : [username]), password)) === 'OK';
    } catch {
      return false;
    } finally {
      client.disconnect();
    }
  }

  /** An ACL user of the controller's own on both servers. */
  async addUser(password: string): Promise<void> {
    for (const server of this.servers) {
      const admin = await server.admin();
      await admin.acl('SETUSER', user, 'on', `>${password}`, '~*', '&*', '+@all');
      admin.disconnect();
    }
  }

  /** How often a replica was given data by these servers otherwise than over a link that stood. */
  async syncs(): Promise<number> {
    let syncs = 0;
    for (const server of this.servers) {
      const admin = await connectAdmin({ ...server.address, password: this.password });
      const stats = await info(admin, 'stats');
      syncs += Number(stats.sync_full) + Number(stats.sync_partial_ok) + Number(stats.sync_partial_err);
      admin.disconnect();
    }
    return syncs;
  }

  async #replace(name: string, text: string): Promise<void> {
    await writeFile(join(this.folder, `${name}.new`), text, { mode: 0o600 });
    await rename(join(this.folder, `${name}.new`), join(this.folder, name));
  }
}

async function settledStage(context: TestContext): Promise<Stage> {
  const stage = await Stage.raise(context);
  await stage.begin();
  await stage.settled('a');
  return stage;
}

const fresh = (): string => randomBytes(12).toString('hex');

test('a password that is edited is taken up by both nodes, without a restart and without a broken link', async (context) => {
  const stage = await settledStage(context);
  const [old, syncs] = [stage.password, await stage.syncs()];
  await stage.keep(fresh());
  await stage.rotated();
  for (const server of stage.servers) {
    assert.ok(await stage.takes(server, stage.password));
    assert.ok(!(await stage.takes(server, old)));
  }
  assert.equal(await stage.syncs(), syncs);
  await stage.settled('a');
  const stages = stage.events.flatMap((event) =>
    event.kind === 'acted' && event.action.kind === 'rotatePassword' ? [event.action.stage] : [],
  );
  assert.deepEqual(stages, ['accept', 'accept', 'retire', 'retire']);
});

test('the former password is taken for as long as the group says, by servers that restart as well, and by whoever controls them', async (context) => {
  const stage = await Stage.raise(context);
  const [, replica] = stage.servers;
  stage.keepFormerSeconds = 3_600;
  await stage.ask('a');
  await stage.begin();
  await stage.settled('a');
  const old = stage.password;
  await stage.keep(fresh());
  await until(
    'every node uses the new one',
    async () => stage.status.passwordRotation?.formerUntil !== undefined,
  );
  await until('the config files have it', async () => (stage.status.configNotSaved ?? []).length === 0);
  await stage.end();
  await replica.kill('SIGTERM');
  await replica.restart();
  await stage.begin();
  await until('all is well', async () => isReady(stage.status));
  for (const server of stage.servers)
    for (const password of [old, stage.password]) assert.ok(await stage.takes(server, password));
  stage.keepFormerSeconds = 0;
  await stage.ask('a');
  await stage.rotated();
  for (const server of stage.servers) assert.ok(!(await stage.takes(server, old)));
});

test('what cannot be a password changes nothing, is told, and does not take the place of the former one', async (context) => {
  const stage = await settledStage(context);
  const old = stage.password;
  for (const garbage of ['ENC[AES256_GCM,data:Zm9v]', '{{ .Values.password }}', '', 'first\nsecond']) {
    await stage.keep(garbage);
    await until(`${garbage} is told`, async () =>
      stage.status.conditions?.some(({ message }) => message.includes('put the secret itself there')),
    );
    assert.ok(await stage.takes(stage.servers[0], old));
  }
  await stage.keep(fresh());
  await stage.rotated();
  assert.ok(await stage.takes(stage.servers[1], stage.password));
  await stage.settled('a');
});

test('switchovers go on through rotations, and none fails', async (context) => {
  const stage = await settledStage(context);
  for (const primary of ['b', 'a', 'b', 'a', 'b']) {
    // At once: the request comes before, between or after the stages.
    await Promise.all([stage.keep(fresh()), stage.ask(primary)]);
    await stage.settled(primary);
    assert.equal(stage.status.failedAttempt, undefined);
    await stage.rotated();
  }
  assert.equal(stage.status.epoch, 6);
});

test('a node that was away takes the new password when it is back, and only then the old one goes', async (context) => {
  const stage = await settledStage(context);
  const [primary, replica] = stage.servers;
  const old = stage.password;
  await replica.kill('SIGTERM');
  await stage.keep(fresh());
  await until('the primary takes the new one', () => stage.takes(primary, stage.password));
  await until('the rotation is on record', async () => stage.status.passwordRotation !== undefined);
  assert.ok(await stage.takes(primary, old));
  await replica.restart();
  await stage.rotated();
  assert.ok(!(await stage.takes(primary, old)));
  assert.ok(!(await stage.takes(replica, old)));
  await stage.settled('a');
});

test('a node that was away for two changes of the password is let back in', async (context) => {
  const stage = await settledStage(context);
  const [primary, replica] = stage.servers;
  await replica.kill('SIGTERM');
  for (const next of [fresh(), fresh()]) {
    await stage.keep(next);
    await until('the primary takes the new one', () => stage.takes(primary, next));
  }
  await replica.restart();
  await stage.rotated();
  await stage.settled('a');
});

test('a controller that begins in mid-rotation, and knows only the new password, ends it', async (context) => {
  const stage = await settledStage(context);
  const old = stage.password;
  await stage.servers[1].kill('SIGTERM');
  await stage.keep(fresh());
  await until('the primary takes the new one', () => stage.takes(stage.servers[0], stage.password));
  await stage.end();
  await stage.servers[1].restart();
  // The other node accepts only the old password, so the controller is given that too.
  await writeFile(join(stage.folder, 'former'), old, { mode: 0o600 });
  await stage.ask('a', undefined, true);
  await stage.begin();
  await stage.rotated();
  assert.ok(!(await stage.takes(stage.servers[0], old)));
});

test('a password that is taken back in mid-rotation is taken nowhere any more', async (context) => {
  const stage = await settledStage(context);
  const [primary, replica] = stage.servers;
  const old = stage.password;
  await replica.kill('SIGTERM');
  await stage.keep(fresh());
  const mistaken = stage.password;
  await until('the primary takes the new one', () => stage.takes(primary, mistaken));
  await until('the rotation is on record', async () => stage.status.passwordRotation !== undefined);
  await stage.heard(() => stage.keep(old));
  await replica.restart();
  await stage.rotated();
  assert.ok(!(await stage.takes(primary, mistaken)));
  assert.ok(!(await stage.takes(replica, mistaken)));
  assert.ok(await stage.takes(primary, old));
  await stage.settled('a');
});

test('a password that no node takes, old or new, changes nothing and is told', async (context) => {
  const stage = await Stage.raise(context);
  const right = stage.password;
  await stage.keep('typo');
  await stage.begin();
  await until('it is told', async () =>
    stage.status.conditions?.some(({ message }) => message.includes('password')),
  );
  assert.ok(await stage.takes(stage.servers[0], right));
  assert.deepEqual(
    stage.events.filter((event) => event.kind === 'acted' && event.action.kind !== 'record'),
    [],
  );
});

test('the password of an ACL user of its own is rotated, and the default user is left alone', async (context) => {
  const stage = await Stage.raise(context);
  const of = stage.password;
  await stage.addUser(`${of}-own`);
  await stage.keep(`${of}-own`);
  await stage.ask('a', user);
  await stage.begin();
  await stage.settled('a');
  await stage.keep(`${of}-new`);
  for (const server of stage.servers) {
    await until('the old one is gone', async () => !(await stage.takes(server, `${of}-own`, user)));
    assert.ok(await stage.takes(server, `${of}-new`, user));
    assert.ok(await stage.takes(server, of));
  }
  await stage.settled('a');
});

test('a controller that begins while both are taken ends that in time for a user of its own, too', async (context) => {
  const stage = await Stage.raise(context);
  const of = stage.password;
  await stage.addUser(`${of}-own`);
  stage.keepFormerSeconds = 3_600;
  await stage.keep(`${of}-own`);
  await stage.ask('a', user);
  await stage.begin();
  await stage.settled('a');
  await stage.keep(`${of}-new`);
  await until(
    'every node uses the new one',
    async () => stage.status.passwordRotation?.formerUntil !== undefined,
  );
  await stage.end();
  stage.keepFormerSeconds = 0;
  await stage.ask('a');
  await stage.begin();
  for (const server of stage.servers)
    await until('the old one is gone', async () => !(await stage.takes(server, `${of}-own`, user)));
  await stage.settled('a');
});

test('a password that is changed while no controller runs is taken up by the next one', async (context) => {
  const stage = await Stage.raise(context);
  stage.keepIn = stage.folder;
  await stage.begin();
  await stage.settled('a');
  const old = stage.password;
  for (const _restart of ['first', 'second']) {
    await stage.end();
    await stage.keep(fresh());
    await stage.begin();
    await stage.rotated();
  }
  assert.ok(!(await stage.takes(stage.servers[0], old)));
  await stage.settled('a');
});

test('the spec names a file that comes later, the old one is deleted, and the password is rotated', async (context) => {
  const stage = await settledStage(context);
  const [old, syncs] = [stage.password, await stage.syncs()];
  await rm(join(stage.folder, stage.source));
  stage.source = 'second';
  await stage.ask('a');
  await until('the missing file is reported', async () =>
    stage.status.conditions?.some(({ message }) => message.includes('second cannot be read')),
  );
  await stage.keep(fresh());
  await stage.rotated();
  assert.ok(!(await stage.takes(stage.servers[0], old)));
  assert.equal(await stage.syncs(), syncs);
  await stage.settled('a');
});
