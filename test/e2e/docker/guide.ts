/** What the tests of docs/docker.md begin with, and what they check at the end. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { blocksOf, guide } from '../lab/page-blocks.ts';
import { clone, freshClone, proxy, removeAll, sh } from './trial.ts';
import { Writer } from './writer.ts';

const keyCount = 100_000;

export const scriptsOf = (heading: string): string[] =>
  blocksOf(guide('docker'), heading).map(({ script }) => script);

/** Starts with an empty engine. The writers stop with the test, and a failed test prints the containers' logs. */
export function begin(t: TestContext): (target: ConstructorParameters<typeof Writer>[0]) => Writer {
  const writers: Writer[] = [];
  freshClone();
  t.after(async () => {
    await Promise.all(writers.map((writer) => writer.stop()));
    const logs =
      'for one in $(docker ps -a --format {{.Names}}); do echo "== $one"; docker logs --tail 40 $one 2>&1; done; docker exec understudy understudy status || docker compose exec controller understudy status || :';
    if (!(t as { passed?: boolean }).passed) console.error(await sh(logs));
    await removeAll();
  });
  return (target) => {
    const writer = new Writer(target);
    writers.push(writer);
    return writer;
  };
}

export const cliOn = (
  container: string,
  command: string,
  password: string = proxy.password,
): Promise<string> =>
  sh(`docker exec -e REDISCLI_AUTH ${container} redis-cli ${command}`, clone, { REDISCLI_AUTH: password });

const untilReply = (container: string, command: string, reply: RegExp, password?: string) =>
  until(
    `${reply} from ${container}`,
    async () => reply.test(await cliOn(container, command, password).catch(() => '')),
    { everyMs: 200 },
  );

/** Gives a server the keys that `assertKeysKept` counts. */
export async function fill(container: string, password?: string): Promise<void> {
  const script = `for i = 1, ${keyCount} do redis.call('set', 'old:' .. i, i) end return 'filled'`;
  await untilReply(container, `eval "${script}" 0`, /^filled$/, password);
}

/** Leaves a volume as a container with the image's defaults does: with a snapshot, and no AOF. */
export async function leaveSnapshotIn(volume: string, hasKeys = true): Promise<void> {
  await sh(`docker run -d --name earlier -u redis -v ${volume}:/data redis:8-alpine`);
  await (hasKeys ? fill('earlier') : untilReply('earlier', 'ping', /^PONG$/));
  await sh('docker stop earlier; docker rm earlier');
}

export async function assertKeysKept(container: string, password?: string): Promise<void> {
  await untilReply(container, 'ping', /^PONG$/, password);
  const count = await cliOn(container, `eval "return #redis.call('keys', 'old:*')" 0`, password);
  assert.equal(Number(count), keyCount, container);
}

/** Restarts the servers without a controller. The primary must accept writes alone, and the replicas must return. */
export async function assertOrdinaryReplication(
  primary: string,
  replicas: readonly string[],
  password: string,
): Promise<void> {
  await sh(`docker stop ${replicas.join(' ')}; docker restart ${primary}`);
  await assertKeysKept(primary, password);
  assert.equal(await cliOn(primary, 'set alone yes', password), 'OK');
  await sh(`docker start ${replicas.join(' ')}`);
  for (const replica of replicas) {
    await untilReply(replica, 'get alone', /^yes$/, password);
    await assertKeysKept(replica, password);
  }
}
