import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { groupName } from './scale-group.ts';

/** A real Sentinel that monitors the simulated nodes. Its cost is the baseline for the controller's. */
export class ReferenceSentinel {
  readonly #process: RedisServer;

  private constructor(process: RedisServer) {
    this.#process = process;
  }

  /** Resolves when it has found every primary up and its replica attached. */
  static async watch(
    pairs: readonly (readonly [primary: number, replica: number])[],
    password: string,
  ): Promise<ReferenceSentinel> {
    const config = pairs.flatMap(([primary, replica], pair): string[] => {
      const name = groupName(pair);
      return [
        `sentinel monitor ${name} 127.0.0.1 ${primary} 1`,
        `sentinel auth-pass ${name} ${password}`,
        // Each replica that it finds by itself is a write to disk: with many at once it would begin in TILT mode.
        `sentinel known-replica ${name} 127.0.0.1 ${replica}`,
      ];
    });
    const sentinel = new ReferenceSentinel(
      await RedisServer.start({ password: '', mode: 'sentinel', config }),
    );
    await untilAllAreUp(sentinel.#process, pairs.length);
    return sentinel;
  }

  get pid(): number {
    const { pid } = this.#process;
    if (pid === undefined) throw new Error('the Sentinel has ended');
    return pid;
  }

  stop(): Promise<void> {
    return this.#process.stop();
  }
}

export async function untilAllAreUp(sentinel: RedisServer, count: number): Promise<void> {
  const admin = await sentinel.admin();
  await until(`Sentinel to find ${count} primaries up`, async () => {
    // master0:name=group-0000,status=ok,address=127.0.0.1:6379,slaves=1,sentinels=1
    const up = (await admin.info('sentinel')).match(/status=ok,\S*slaves=1,/g);
    return up?.length === count;
  });
  admin.disconnect();
}
