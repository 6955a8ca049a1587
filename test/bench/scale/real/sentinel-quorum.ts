import { appendFile } from 'node:fs/promises';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { untilAllAreUp } from '../reference-sentinel.ts';
import { groupName, timeoutSeconds } from '../scale-group.ts';
import { RealPairs } from './real-pairs.ts';

const idOf = ({ port }: RedisServer): string => String(port).padStart(40, '0');

/** Three Sentinels with pairs of their own, since the controller leaves a server alone that a Sentinel monitors. */
export class SentinelQuorum {
  readonly nodes = new RealPairs();
  readonly #sentinels: RedisServer[] = [];

  async start(groups: number): Promise<void> {
    await this.nodes.start(groups);
    while (this.#sentinels.length < 3)
      this.#sentinels.push(await RedisServer.prepare({ password: '', mode: 'sentinel' }));
    for (const sentinel of this.#sentinels) {
      await appendFile(sentinel.configFile, `${this.#configOf(sentinel).join('\n')}\n`);
      await sentinel.start();
    }
    for (const sentinel of this.#sentinels) await untilAllAreUp(sentinel, groups);
  }

  /** Of one of the three. */
  get pid(): number | undefined {
    return this.#sentinels[0]?.pid;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#sentinels.splice(0).map((sentinel) => sentinel.stop()));
    await this.nodes.stop();
  }

  /** Replicas and peers are listed, because each discovery is a write to disk, and many at once cause TILT mode. */
  #configOf(sentinel: RedisServer): string[] {
    const peers = this.#sentinels.filter((one) => one !== sentinel);
    const groups = this.nodes.pairs.flatMap(({ a, b }, pair) => {
      const name = groupName(pair);
      return [
        `sentinel monitor ${name} ${a.host} ${a.port} 2`,
        `sentinel auth-pass ${name} ${a.password}`,
        `sentinel down-after-milliseconds ${name} ${timeoutSeconds * 1_000}`,
        // With the default, a split vote would cost six minutes.
        `sentinel failover-timeout ${name} 10000`,
        `sentinel known-replica ${name} ${b.host} ${b.port}`,
        ...peers.map((peer) => `sentinel known-sentinel ${name} ${peer.host} ${peer.port} ${idOf(peer)}`),
      ];
    });
    return [`sentinel myid ${idOf(sentinel)}`, ...groups];
  }
}
