import { readFile } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

export interface GroupOptions {
  /** Extra lines of redis.conf by node. `a` is the primary and `b` its replica; `c` exists only if it is named here. */
  readonly config?: Partial<Record<'all' | 'a' | 'b' | 'c', readonly string[]>>;
  /** Extra fields of the spec. */
  readonly spec?: Readonly<Record<string, unknown>>;
  /** Gives each node a local host, on which its snapshots are then preserved. */
  readonly hosts?: boolean;
}

/** A stage whose servers have no password. It stops with the test. */
export class RealGroup extends RedisStage {
  /** Starts the servers and the controller, and waits until the group is ready. */
  static async start(t: TestContext, options: GroupOptions = {}): Promise<RealGroup> {
    const group = await RealGroup.withoutController(t, options);
    group.startController();
    await group.untilReady();
    return group;
  }

  static async withoutController(
    t: { after(stop: () => Promise<void>): void },
    { config, spec, hosts = false }: GroupOptions = {},
  ): Promise<RealGroup> {
    const { all = [], ...own }: Record<string, readonly string[]> = { a: [], b: [], ...config };
    const server = (node: string) => ({
      password: '',
      config: ['repl-diskless-sync-delay 0', ...all, ...(own[node] ?? [])],
    });
    const group = new RealGroup({ name: 'real', nodes: Object.keys(own), server, hosts, probeMs: 200 });
    t.after(() => group.stop());
    await group.startServers();
    group.writeGroup(spec);
    return group;
  }

  /** Waits until every config file has the resync guard on, or off. */
  async untilGuard(on: boolean): Promise<void> {
    await this.until(`the guard to be ${on ? 'on' : 'off'}`, async () => {
      const files = await Promise.all(this.nodes.map(({ configFile }) => readFile(configFile, 'utf8')));
      return files.every((text) => /^(master|primary)user "?understudy-replica-/m.test(text) === on);
    });
  }

  get c(): RedisServer {
    return this.node('c');
  }
}
