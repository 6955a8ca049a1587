/** A group on a lived-in installation, with clients at work, and the checks that nothing has become worse. */
import assert from 'node:assert/strict';
import { chmodSync, existsSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { startUnit } from '../../../controller/adapters/hosts/local/unit-start.ts';
import type { Status } from '../../../crd/status.ts';
import { lanFailover } from '../../../reconcilers/adopt/group-draft.ts';
import { assertNoWriteLost } from '../../support/redis/acknowledged-writes.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import type { Ability, Installation } from './installations.ts';
import { allowSaves, keepWriting, patience } from './redis-faults.ts';

const unit = 'redis-server.service';
const orders = Array.from({ length: 5_000 }, (_, at) => `order:${at}`);

/** The repairs that would end a finding before its advice is followed. */
const repair = { pausedWrites: false, failedSaves: false, refusedWrites: false, incompleteData: false };

/** Whether a client from another address, without a password, gets an answer. */
const isOpen = ({ endpoint }: RedisServer): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const socket = connect({ ...endpoint, localAddress: '127.0.0.9' }).on('error', reject);
    socket.end('PING\r\n').once('data', (reply) => resolve(String(reply).startsWith('+PONG')));
  });

const healthy = ({ conditions = [] }: Status): string[] =>
  conditions.filter(({ status }) => status === 'True').map(({ type }) => type);

export class LivedInGroup {
  readonly stage: RedisStage;
  readonly #installation: Installation;
  readonly #config: Record<string, string> = { 'repl-diskless-sync-delay': '0' };
  #acknowledged: readonly string[] = [];
  #ownCheck: (() => Promise<void>) | undefined;
  #wasOpen: readonly boolean[] = [];
  #wasHealthy: readonly string[] = [];

  constructor(installation: Installation, t: TestContext) {
    this.#installation = installation;
    const { server, launch } = installation;
    const own = server?.(t);
    const settings = { 'protected-mode': 'no', 'lua-time-limit': '100', ...own?.settings };
    this.stage = new RedisStage({
      server: { password: '', save: '3600 1', appendonly: this.has('aof'), ...own, settings },
      probeMs: 400,
      ...(launch && { launch }),
      ...(this.has('units') && { redisUnit: { name: unit, settings: [] } }),
    });
  }

  has(ability: Ability): boolean {
    return this.#installation.lacks?.includes(ability) !== true;
  }

  async start(t: TestContext): Promise<void> {
    const { stage } = this;
    t.after(() => stage.stop());
    await stage.startServers({ inSync: true });
    await stage.a.withClient(async (client) => {
      await client.pipeline(orders.map((key) => ['set', key, key.padEnd(100, '.')])).exec();
      await client.wait(1, 60_000);
    });
    await stage.a.fill(100);
    this.#ownCheck = await this.#installation.prepare?.(stage, t);
    this.editConfig({});
    stage.startController();
    await this.untilInSync();
    const guard = this.#installation.isNeverRewritten ? 'ResyncGuardUnverified' : 'ResyncGuardAvailable';
    const isSettled = ({ conditions }: Status) => conditions?.some(({ reason }) => reason === guard);
    this.#wasHealthy = healthy(await stage.untilStatus(guard, isSettled, patience));
    this.#wasOpen = await Promise.all(stage.nodes.map(isOpen));
    this.#acknowledged = keepWriting(t, stage);
  }

  /** Adds to `spec.redis.config`. */
  editConfig(settings: Readonly<Record<string, string>>): void {
    const auth = this.#installation.auth?.(this.stage);
    const redis = { config: Object.assign(this.#config, settings), ...(auth && { auth }) };
    // A long script must not end in a failover before its advice is followed.
    const failover = { ...lanFailover, cooldownSeconds: 0, blockedAfterSeconds: 600 };
    this.stage.writeGroup({ redis, repair, failover });
    chmodSync(this.stage.file, 0o644);
  }

  async untilInSync(): Promise<Status> {
    return this.stage.untilStatus(
      'a standby in sync',
      ({ nodes, transition }) => transition === undefined && nodes?.some(({ inSync }) => inSync),
      patience,
    );
  }

  /** Every key is on the primary, it accepts writes, and no server is more open than before. */
  async assertUnharmed(): Promise<void> {
    const { stage } = this;
    const count = this.#acknowledged.length;
    await stage.until('more writes', () => this.#acknowledged.length > count + 5, patience);
    const keys = [...orders, ...this.#acknowledged];
    const { currentPrimary = '' } = await this.untilInSync();
    await assertNoWriteLost(keys, stage.node(currentPrimary).address);
    assert.deepEqual(await Promise.all(stage.nodes.map(isOpen)), this.#wasOpen, 'open without a password');
    await this.#ownCheck?.();
  }

  /** Stops the controller and both servers, and starts them from their files. */
  async restartEverything(): Promise<void> {
    const { stage } = this;
    await stage.killController('SIGTERM');
    // No Redis starts beside a folder in the place of its snapshot.
    for (const node of stage.nodes) {
      const snapshot = join(node.directory, 'dump.rdb');
      if (existsSync(snapshot) && statSync(snapshot).isDirectory()) allowSaves(node);
    }
    for (const node of stage.nodes) await this.#end(node, 'SIGTERM');
    for (const node of stage.nodes) {
      await this.#begin(node);
      assert.ok((await node.keys()) > orders.length, `${node.name} has started without its data`);
    }
    const controller = stage.startController();
    await controller.line('a pass', ({ action }) => action === 'record', patience);
    await stage.until('the link', async () => (await stage.b.info('master_link_status')) === 'up', patience);
    await this.#untilAsHealthy();
  }

  /** Crashes the primary. Writes that the standby has not confirmed by then may be lost. */
  async failOver(): Promise<void> {
    const { stage } = this;
    const keys = [...orders, ...this.#acknowledged];
    await stage.a.fill(1, { prefix: 'last' });
    await this.#end(stage.a, 'SIGKILL');
    await stage.untilStatus('the failover', ({ currentPrimary }) => currentPrimary === 'b', patience);
    await assertNoWriteLost(keys, stage.b.address);
    const count = this.#acknowledged.length;
    await stage.until('more writes', () => this.#acknowledged.length > count, patience);
  }

  async #untilAsHealthy(): Promise<void> {
    const isAsHealthy = (status: Status) => this.#wasHealthy.every((type) => healthy(status).includes(type));
    await this.stage.untilStatus(`${this.#wasHealthy.join(', ')} as before`, isAsHealthy, patience);
  }

  async #end(node: RedisServer, signal: NodeJS.Signals): Promise<void> {
    if (!this.has('units')) return node.kill(signal);
    const pid = Number(await node.info('process_id'));
    process.kill(pid, signal);
    await this.stage.until(`the exit of ${node.name}`, () => !existsSync(`/proc/${pid}/cwd`), patience);
  }

  async #begin(node: RedisServer): Promise<void> {
    if (this.has('units')) await startUnit(this.stage.hostDirectory(node.name), unit);
    else await node.start();
  }
}
