/** Disturbs the example of docs/statefulset.md under a real kubelet, while a client writes through its Service. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Command } from 'commander';
import { Redis } from 'ioredis';
import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { until } from '../../support/redis/until.ts';
import { repository } from '../../support/tiers/tiers.ts';
import { ClusterController } from '../kubernetes/cluster-controller.ts';
import { addVolume, ctr, logs, startCluster } from './one-node.ts';

const flags = new Command('test:statefulset')
  .option('--json', 'one JSON document as the last line of stdout')
  .option('--runs <number>', 'how often each case is played', Number, 1)
  .option('--only <case...>', 'only these')
  .parse()
  .opts<{ json?: boolean; runs: number; only?: string[] }>();

const password = 'a "quoted" \\ password';
const longestPlannedStallMs = 2_000;
const patience = { timeoutMs: 180_000, everyMs: 500 };

const server = await startCluster('redis:8', join(repository, '.cache/conda/redis-8/bin'));
const kubectl = (line: string, input?: string) => server.kubectl(['-n', 'redis', ...line.split(' ')], input);
const get = async (what: string) => JSON.parse(await kubectl(`get ${what} -o json`));
const status = async (): Promise<Status> => (await get('fg/redis')).status;
const containerOf = async (pod: string): Promise<string | undefined> =>
  (await get(`pod/${pod}`).catch(() => undefined))?.status.containerStatuses?.[0].containerID?.split('//')[1];
const kill = (container = '', signal = 'KILL') => ctr('tasks', 'kill', `--signal=${signal}`, container);

/** `isPlanned`: no write may be lost or stalled for long. `moves`: another pod must be primary afterwards. */
const cases: Record<string, { isPlanned?: true; moves?: true; play(primary: string): Promise<unknown> }> = {
  'rollout-restart': {
    isPlanned: true,
    play: () =>
      kubectl('rollout restart statefulset/redis').then(() =>
        kubectl('rollout status statefulset/redis --timeout=240s'),
      ),
  },
  eviction: {
    isPlanned: true,
    moves: true,
    play: (name) =>
      kubectl(
        `create --raw /api/v1/namespaces/redis/pods/${name}/eviction -f -`,
        JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } }),
      ),
  },
  'killed-container': { moves: true, play: (name) => containerOf(name).then(kill) },
  'killed-pod': {
    moves: true,
    play: async (name) => {
      const { epoch } = await status();
      // The pod stays away, as if its machine were lost.
      await kubectl('cordon understudy-node');
      const container = await containerOf(name);
      // Frozen, it can neither hand over nor be restarted before the pod is gone.
      kill(container, 'STOP');
      await kubectl(`delete pod ${name} --force --grace-period=0`);
      kill(container);
      await until(
        'a failover',
        async () => ((await status()).lastTransition?.epoch ?? 0) > (epoch ?? 0),
        patience,
      );
      await kubectl('uncordon understudy-node');
    },
  },
  'both-deleted': { play: () => kubectl('delete pods --all') },
};

async function withClient<T>(host: string, use: (client: Redis) => Promise<T>): Promise<T> {
  const client = new Redis({
    host,
    password,
    connectTimeout: 500,
    commandTimeout: 2_000,
    retryStrategy: () => null,
  });
  return use(client.on('error', () => undefined)).finally(() => client.disconnect());
}

/** Writes keys, some with a short life, and reconnects after any error. The returned function stops it and counts. */
function startWriter(host: string, prefix: string) {
  const acknowledged: string[] = [];
  let [isStopped, lastAt, stallMs] = [false, performance.now(), 0];
  const write = async (client: Redis): Promise<void> => {
    for (; !isStopped; await delay(5)) {
      const key = `${prefix}:${acknowledged.length}`;
      await Promise.all([client.set(key, ''), client.set(`${key}:brief`, '', 'PX', 1_000)]);
      acknowledged.push(key);
      stallMs = Math.max(stallMs, performance.now() - lastAt);
      lastAt = performance.now();
    }
  };
  const writing = (async () => {
    while (!isStopped) await withClient(host, write).catch(() => delay(20));
  })();
  return async () => {
    isStopped = true;
    await writing;
    stallMs = Math.round(Math.max(stallMs, performance.now() - lastAt));
    const found = await withClient(host, (client) => client.exists(acknowledged));
    return { writes: acknowledged.length, lost: acknowledged.length - found, stallMs };
  };
}

/** Both pods are ready, and the primary has its write fence again. Resolves with the Service's address. */
function settled(): Promise<string> {
  const probe = async () => {
    const [seen, set] = [await status(), await get('statefulset/redis')];
    if (!isTrue(seen, 'Ready') || !isTrue(seen, 'FailoverReady') || set.status.readyReplicas !== 2)
      return undefined;
    const host: string = (await get('service/redis-primary')).spec.clusterIP;
    const info = await withClient(host, (client) => client.info('replication')).catch(() => '');
    return info.includes('min_slaves_good_slaves:1') && host;
  };
  return until('a protected group', probe, patience);
}

async function play(name: string, run: number) {
  const chosen =
    cases[name] ?? assert.fail(`There is no case ${name}, only ${Object.keys(cases).join(', ')}.`);
  const host = await settled();
  const { currentPrimary: from = '' } = await status();
  const container = await containerOf(from);
  const stop = startWriter(host, `${name}-${run}`);
  await delay(1_000);
  // A killed Redis then comes back with keys that have expired.
  await withClient(host, (client) => client.bgsave()).catch(() => undefined);
  await delay(1_000);
  await chosen.play(from);
  await until(
    'a new container',
    async () => ((await containerOf(from)) ?? container) !== container,
    patience,
  );
  await settled();
  const [figures, { currentPrimary: to }] = [await stop(), await status()];
  const isSmooth = figures.lost === 0 && figures.stallMs <= longestPlannedStallMs;
  // A crash may lose the write in flight.
  const ok = (chosen.isPlanned ? isSmooth : figures.lost <= 1) && !(chosen.moves && to === from);
  return { name, ok, from, to, ...figures };
}

await server.applyCrd();
await kubectl('create namespace redis');
await kubectl('label namespace redis pod-security.kubernetes.io/enforce=restricted');
await server.kubectl([
  '-n',
  'redis',
  'create',
  'secret',
  'generic',
  'redis-auth',
  `--from-literal=password=${password}`,
]);
for (const name of ['first', 'second']) await addVolume(server, name);
const controller = new ClusterController({
  kubeconfig: server.kubeconfig,
  leaseNamespace: 'redis',
  identity: 'only',
});
await server.kubectl(['apply', '-k', join(repository, 'deploy/kubernetes/statefulset')]);

const results = [];
try {
  for (let run = 0; run < flags.runs; run += 1)
    for (const name of flags.only ?? Object.keys(cases)) {
      results.push(await play(name, run));
      console.error(JSON.stringify(results.at(-1)));
    }
} finally {
  writeFileSync(join(logs, 'controller.log'), controller.log);
  writeFileSync(join(logs, 'objects.log'), await kubectl('describe fg,pods'));
  console.error(`The logs are in ${logs}.`);
}
const ok = results.length > 0 && results.every((result) => result.ok);
if (flags.json) console.log(JSON.stringify({ ok, results }));
process.exit(ok ? 0 : 1);
