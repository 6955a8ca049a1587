/** What happens to a group of pods in main.ts. */
import assert from 'node:assert/strict';
import { resolve4 } from 'node:dns/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { ctr, signal } from './one-node.ts';
import { kill, type PodGroup, run, startWriter, withClient } from './pod-group.ts';

export interface Scene {
  readonly group: PodGroup;
  readonly primary: string;
  readonly standby: string;
  /** A group from the same template. */
  readonly neighbour: PodGroup;
  restartController(): Promise<void>;
}

export interface PodEvent {
  /** No write may be lost, or stalled for long. */
  readonly isPlanned?: true;
  /** Another pod must be primary afterwards. */
  readonly moves?: true;
  play(scene: Scene): Promise<unknown>;
}

export const otherPod = (pod: string): string => (pod === 'redis-0' ? 'redis-1' : 'redis-0');

async function replaced(group: PodGroup, pod: string, end: (container?: string) => unknown): Promise<void> {
  const container = await group.containerOf(pod);
  await end(container);
  await group.until(
    'a new container',
    async () => ((await group.containerOf(pod)) ?? container) !== container,
  );
}

const failover = ({ group, standby }: Scene) =>
  group.until('a failover', ({ currentPrimary }) => currentPrimary === standby);

/** The primary's pod stays away until the failover, as if its machine were lost. */
async function losePod(scene: Scene, meanwhile?: () => Promise<unknown>): Promise<void> {
  const { group, primary } = scene;
  await group.kubectl('cordon understudy-node');
  const container = await group.containerOf(primary);
  // Frozen, it can neither hand over nor be restarted before the pod is gone.
  kill(container, 'STOP');
  await group.kubectl(`delete pod ${primary} --force --grace-period=0`);
  kill(container);
  await meanwhile?.();
  await failover(scene);
  await group.kubectl('uncordon understudy-node');
}

/** Runs `ip` in the network of a pod. */
async function networkOf(group: PodGroup, pod: string) {
  const pid = new RegExp(`${await group.containerOf(pod)} +(\\d+)`).exec(ctr('tasks', 'ls'))?.[1];
  return (line: string) => run('nsenter', [`--net=/proc/${pid}/ns/net`, 'ip', ...line.split(' ')]);
}

async function reuseAddress(scene: Scene): Promise<void> {
  const { group, primary, standby, neighbour } = scene;
  const service = await neighbour.settled();
  const { currentPrimary: heir = '', epoch } = await neighbour.status();
  const [ip, atStandby] = [await group.ipOf(primary), await networkOf(group, standby)];
  const [atReplica, atPrimary] = [
    await networkOf(neighbour, otherPod(heir)),
    await networkOf(neighbour, heir),
  ];
  const giveAddress = async (atHeir: typeof atStandby) => {
    await atHeir(`address add ${ip}/32 dev eth0`);
    const mac = /ether (\S+)/.exec((await atHeir('link show eth0')).stdout)?.[1] ?? '';
    await run('ip', ['neighbour', 'replace', ip, 'lladdr', mac, 'dev', 'pods']);
    await atStandby(`neighbour replace ${ip} lladdr ${mac} dev eth0`);
  };
  const resyncs = async () =>
    (await withClient(service, (client) => client.info('stats'))).match(/^sync_.*/gm);
  const before = await resyncs();
  const stop = startWriter(service, 'neighbour');
  const name = `${primary}.redis-pods.${group.namespace}.svc.cluster.local`;
  await group.until('a fresh entry in the DNS cache', async () =>
    (await resolve4(name, { ttl: true })).some(({ ttl }) => ttl > 27),
  );
  await losePod(scene, async () => {
    // A new pod is a replica first, and may then become its group's primary.
    await giveAddress(atReplica);
    await group.untilFinding('ForeignServer');
    await delay(2_000);
    await giveAddress(atPrimary);
  });
  await group.settled();
  const { lost, stallMs } = await stop();
  assert.deepEqual([lost, await resyncs(), (await neighbour.status()).epoch], [0, before, epoch]);
  assert.ok(stallMs < 2_000, `the other group accepted no write for ${stallMs} ms`);
}

async function scale({ group, primary, standby }: Scene): Promise<void> {
  await group.kubectl('scale statefulset/redis --replicas=3');
  await group.untilFinding('PodNotListed');
  // The unlisted pod blocks no drain.
  await replaced(group, standby, () => group.evict(standby));
  await group.helm('replicas=3');
  await group.settled(3);
  await group.understudy('switchover', 'redis-2', '--wait');
  await assert.rejects(group.helm('replicas=2'), /would remove the primary/);
  await group.settled(3);
  await group.understudy('switchover', primary, '--wait');
  await group.helm('replicas=2 --force-conflicts');
  await group.kubectl('wait --for=delete pod/redis-2 --timeout=50s');
}

async function recoverKey({ group, primary, standby, restartController }: Scene): Promise<void> {
  await group.understudy('dismiss', '--all', '--yes');
  await withClient(await group.ipOf(standby), (client) =>
    client
      .pipeline()
      .replicaof('NO', 'ONE')
      .config('SET', 'min-replicas-to-write', 0)
      .set('order:1', 'filled')
      .exec(),
  );
  await group.untilFinding('DataPreserved');
  await restartController();
  await replaced(group, standby, () => group.kubectl(`delete pod ${standby}`));
  await group.settled();
  const { id } = (await group.understudy('backups')).kept.at(-1);
  assert.deepEqual((await group.understudy('diff', id, '--keys', 'order:*')).missing, ['order:1']);
  await group.understudy('restore', id, '--keys', 'order:*');
  assert.equal(await withClient(await group.ipOf(primary), (client) => client.get('order:1')), 'filled');
  await group.understudy('dismiss', '--all', '--yes');
  assert.equal((await group.status()).preserved, undefined);
}

/** Played in every run, with and without an AOF. They concern one group, so both play at once. */
export const table: Record<string, PodEvent> = {
  'rollout-restart': {
    isPlanned: true,
    play: async ({ group }) => {
      await group.kubectl('rollout restart statefulset/redis');
      await group.kubectl('rollout status statefulset/redis --timeout=240s');
    },
  },
  'deleted-pod': {
    isPlanned: true,
    moves: true,
    play: ({ group, primary }) => replaced(group, primary, () => group.kubectl(`delete pod ${primary}`)),
  },
  'killed-container': { moves: true, play: ({ group, primary }) => replaced(group, primary, kill) },
  frozen: {
    moves: true,
    play: async ({ group, primary }) => {
      const container = await group.containerOf(primary);
      kill(container, 'STOP');
      await delay(30_000);
      kill(container, 'CONT');
    },
  },
};

/** Played once, one at a time. */
export const others: Record<string, PodEvent> = {
  'silent-dns': {
    moves: true,
    play: async (scene) => {
      signal('coredns', 'SIGSTOP');
      try {
        kill(await scene.group.containerOf(scene.primary));
        await failover(scene);
        await scene.group.untilFinding('DnsSilent');
      } finally {
        signal('coredns', 'SIGCONT');
      }
    },
  },
  'reused-address': { moves: true, play: reuseAddress },
  scaling: { isPlanned: true, play: scale },
  'recovered-key': { play: recoverKey },
  eviction: {
    isPlanned: true,
    moves: true,
    play: ({ group, primary }) => replaced(group, primary, () => group.evict(primary)),
  },
  'killed-pod': { moves: true, play: (scene) => losePod(scene) },
  'both-deleted': {
    play: ({ group, primary }) => replaced(group, primary, () => group.kubectl('delete pods --all')),
  },
};
