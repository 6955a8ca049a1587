import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { startUnit } from '../../../controller/adapters/hosts/local/unit-start.ts';
import { closeAdmin, connectAdmin } from '../../../controller/commands/demo/admin-connection.ts';
import { killProcessesOf, processesOf } from '../../../controller/commands/demo/own-processes.ts';
import { info } from '../../support/redis/info.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { until } from '../../support/redis/until.ts';
import type { Case, Role } from './cases.ts';
import { evictingSettings, SteadyWriter } from './steady-writer.ts';

const probeMs = 100;
const redisUnit = 'redis-server.service';
const programUnit = 'program.service';

/** Limits count ticks instead of seconds, so that they stretch when the machine is too busy to run the controller. */
export const tick = (): Promise<void> => delay(probeMs);

/** Runs `read` on a new connection; undefined if the server is down, loading or refuses it. */
export async function tryReading<T>(
  server: RedisServer,
  read: (client: Redis) => Promise<T>,
): Promise<T | undefined> {
  const client = await connectAdmin(server.address, { timeoutMs: 0 }).catch(() => undefined);
  return (
    client &&
    read(client)
      .catch(() => undefined)
      .finally(() => closeAdmin(client))
  );
}

/** A child that is saving outlives its server and replaces its arguments, so only its working directory identifies it. */
function killAllIn(folder: string): void {
  killProcessesOf(folder);
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
    try {
      if (readlinkSync(`/proc/${pid}/cwd`).startsWith(`${folder}/redis-`))
        process.kill(Number(pid), 'SIGKILL');
    } catch {
      // It has exited, or belongs to another user.
    }
}

/** The group of one case: two servers, their hosts, a program and the controller. */
export class RestartStage extends RedisStage {
  readonly case: Case;
  /** What the checker did and when, to read beside the logs. */
  readonly steps: string[] = [];
  /** The node to which an operator has sent the clients, until the controller has recorded a change. */
  promoted: { readonly server: RedisServer; readonly epoch: number | undefined } | undefined;
  readonly writer: SteadyWriter = new SteadyWriter(async () => {
    const { currentPrimary = 'a', epoch } = await this.status();
    return this.promoted !== undefined && this.promoted.epoch === epoch
      ? this.promoted.server
      : this.node(currentPrimary);
  });
  readonly #abandon = (): void => {
    killAllIn(this.folder);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  };

  constructor(one: Case, binary: string) {
    super({
      name: 'restarts',
      probeMs,
      hosts: one.hosts !== 'none',
      ...(one.hosts === 'redis-unit' && { redisUnit: { name: redisUnit, settings: [] } }),
      server: {
        binary,
        password: '',
        appendonly: one.persistence === 'aof',
        save: one.persistence === 'rdb' ? '3600 1' : '',
        settings: {
          appendfsync: 'no',
          'repl-diskless-sync-delay': '0',
          hz: '50',
          logfile: 'redis.log',
          ...evictingSettings,
        },
      },
    });
    this.case = one;
    process.on('exit', this.#abandon);
  }

  /** The original config files make a the primary. They are wrong only after a switchover to b. */
  server(role: Role): RedisServer {
    return (role === 'primary') === (this.case.config === 'current') ? this.a : this.b;
  }

  roleOf(node: string | undefined): Role | undefined {
    if (node === undefined) return undefined;
    return node === this.server('primary').name ? 'primary' : 'standby';
  }

  step(text: string): void {
    this.steps.push(`${new Date().toISOString()} ${text}`);
  }

  writeSpec({ primary = this.server('primary').name, paused = false } = {}): void {
    this.step(`spec: primary ${primary}, paused ${paused}`);
    this.writeGroup({
      primary,
      paused,
      redis: { config: { 'repl-diskless-sync-delay': '0' } },
      // A restart on a busy machine must not take so long that it counts as an outage.
      failover: { stoppedGraceSeconds: 30, unreachableAfterSeconds: 10 },
      switchover: { trialSeconds: 0 },
      ...(this.case.hosts !== 'none' && { units: [{ name: programUnit }] }),
    });
  }

  /** Starts the controller and waits for its first log line. On a busy machine, loading it outlasts any other wait. */
  async launchController(): Promise<void> {
    this.step('start the controller');
    const { child, ended } = this.startController();
    await Promise.race([
      ended,
      child.stderr && once(child.stderr, 'data', { signal: AbortSignal.timeout(300_000) }),
    ]);
  }

  /** The program logs its start, and then idles with a path of the stage among its arguments. */
  addProgram(): void {
    this.writeFile('starts', '');
    this.writeFile('program.sh', 'echo "$1 $$" >>"$2"\nexec tail -f "$0" >/dev/null\n');
    if (this.case.hosts === 'none') return;
    this.addUnit(programUnit, (node) => `/bin/sh ${this.folder}/program.sh ${node} ${this.folder}/starts`);
  }

  programStarts(): { node: string; pid: number }[] {
    const lines = readFileSync(join(this.folder, 'starts'), 'utf8').matchAll(/^(\w+) (\d+)\n/gm);
    return [...lines].map(([, node = '', pid]) => ({ node, pid: Number(pid) }));
  }

  stopProgram(): void {
    const running = processesOf(this.folder);
    for (const { pid } of this.programStarts()) if (running.includes(pid)) process.kill(pid, 'SIGTERM');
  }

  /** Stops the servers at the same moment. A kill also takes a child that is saving, as a power cut does. */
  async stopServers(servers: readonly RedisServer[]): Promise<void> {
    const pids = await Promise.all(servers.map(async (server) => Number(await server.info('process_id'))));
    const isClean = this.case.stop === 'clean';
    const children = pids.flatMap(
      (pid) => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? [],
    );
    this.step(`stop ${servers.map(({ name }) => name).join(' and ')}: ${this.case.stop}`);
    for (const pid of isClean ? pids : [...children, ...pids])
      process.kill(pid, isClean ? 'SIGTERM' : 'SIGKILL');
    await until('the servers to exit', async () => pids.every((pid) => !existsSync(`/proc/${pid}`)));
  }

  /** A standby's unit that was killed is left to a controller that is at work. It may have started any other unit, too. */
  async startServer(server: RedisServer): Promise<void> {
    const { hosts, restart, stop, controller } = this.case;
    const isRepaired =
      hosts === 'redis-unit' && restart === 'standby' && stop === 'killed' && controller === 'running';
    this.step(isRepaired ? `wait for the controller to start ${server.name}` : `start ${server.name}`);
    if (hosts !== 'redis-unit') server.spawn();
    else if (!isRepaired) await startUnit(this.hostDirectory(server.name), redisUnit);
    const log = join(server.directory, 'redis.log');
    await until(`${server.name} to load its data`, async () => {
      // The log is read because a restarted server may reject clients until the controller has checked it.
      return readFileSync(log, 'utf8').split(/Ready to accept connections/i).length > 2;
    });
  }

  /** Waits until the controller has probed the server that often, for at most five times the usual time. */
  async untilProbed(server: RedisServer, probes: number): Promise<void> {
    let first: number | undefined;
    let own = 0;
    for (let ticks = 0; ticks < probes * 5; ticks += 1) {
      const stats = await tryReading(server, (client) => info(client, 'commandstats'));
      if (stats !== undefined) {
        const calls = Number(/calls=(\d+)/.exec(stats.cmdstat_info ?? '')?.[1] ?? 0) - own;
        own += 1;
        first ??= calls;
        if (calls - first >= probes) return;
      }
      await tick();
    }
  }

  override async stop(): Promise<void> {
    await Promise.all(this.controllers.map((controller) => controller.kill()));
    killAllIn(this.folder);
    await this.writer.stop();
    await super.stop();
    process.off('exit', this.#abandon);
  }
}
