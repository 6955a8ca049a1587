/** Disturbs the pods of docs/statefulset.md under a real kubelet, while a client writes through their Service. */
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Command, Option } from 'commander';
import { ControllerProcess } from '../../support/controller/controller-process.ts';
import { latestRelease } from '../../support/releases.ts';
import { repository } from '../../support/repository.ts';
import { otherPod, others, type PodEvent, table } from './events.ts';
import { addVolume, logs, startCluster } from './one-node.ts';
import { PodGroup, run, startWriter, withClient } from './pod-group.ts';

const names = ['upgrade', ...Object.keys({ ...table, ...others })];
const flags = new Command('test:statefulset')
  .option('--json', 'one JSON document as the last line of stdout')
  .option('--runs <number>', `how often these are played: ${Object.keys(table).join(', ')}`, Number, 5)
  .addOption(new Option('--only <case...>', 'only these').choices(names).default(names, 'all'))
  .parse()
  .opts<{ json?: boolean; runs: number; only: string[] }>();

const longestPlannedStallMs = 2_000;
const example = 'deploy/kubernetes/statefulset';
const controllerLog = join(logs, 'controller.log');

const server = await startCluster('redis:8', join(repository, '.cache/conda/redis-8/bin'));
const results: { ok: boolean }[] = [];
let controller: ControllerProcess | undefined;

async function restartController(checkout = repository): Promise<void> {
  controller?.signal('SIGTERM');
  await controller?.ended;
  const args = ['run', '--kubernetes', '--kubeconfig', server.kubeconfig, '--lease-namespace', 'default'];
  controller = new ControllerProcess(args, {
    command: [process.execPath, join(checkout, 'controller/main.ts')],
  });
  controller.child.stderr?.on('data', (text: string) => appendFileSync(controllerLog, text));
  await controller.line('leading', ({ msg }) => msg === 'leading');
}

async function play(name: string, event: PodEvent, group: PodGroup, neighbour = group): Promise<void> {
  const host = await group.settled();
  const { currentPrimary: from = '' } = await group.status();
  const stop = startWriter(host, `${name}-${results.length}`);
  await delay(1_000);
  // A killed Redis then comes back with keys that have expired.
  await withClient(host, (client) => client.bgsave()).catch(() => undefined);
  await delay(1_000);
  const standby = otherPod(from);
  await event.play({ group, primary: from, standby, neighbour, restartController });
  await group.settled();
  const [figures, { currentPrimary: to, preserved = [] }] = [await stop(), await group.status()];
  const isSmooth = figures.lost === 0 && figures.stallMs <= longestPlannedStallMs;
  // A crash may lose the write in flight.
  const ok = (event.isPlanned ? isSmooth : figures.lost <= 1) && !(event.moves && to === from);
  const result = { name, group: group.namespace, ok, from, to, ...figures, snapshots: preserved.length };
  results.push(result);
  console.error(JSON.stringify(result));
}

/** Installs the controller and the kustomize example of the latest release, and replaces both. */
async function playUpgrade(): Promise<void> {
  const old = '/run/released';
  const unpack = `mkdir ${old} && git archive ${latestRelease} | tar -xC ${old} && ln -s "$PWD/node_modules" ${old}`;
  await run('sh', ['-c', unpack], { cwd: repository });
  const group = await PodGroup.prepare(server, 'redis');
  const installController = async (checkout: string) => {
    await server.kubectl(['apply', '-f', join(checkout, 'crd/failovergroups.understudy.dev.yaml')]);
    await group.kubectl('wait --for=condition=Established crd --all');
    await restartController(checkout);
  };
  await installController(old);
  await server.kubectl(['apply', '-k', join(old, example)]);
  const upgrade = async () => {
    const host = await group.settled();
    const fullResyncs = async () =>
      /sync_full:\d+/.exec(await withClient(host, (client) => client.info('stats')))?.[0];
    const before = await fullResyncs();
    await installController(repository);
    const standby = await group.ipOf('redis-1');
    await group.until('a marked and pinned standby', async ({ groupId }) => {
      const settings = String(
        await withClient(standby, (client) => client.config('GET', 'masterauth', 'replicaof')),
      );
      return settings.includes(`-${groupId}-`) && settings.includes('192.0.2.');
    });
    await group.settled();
    assert.equal(await fullResyncs(), before);
    await server.kubectl(['apply', '-k', join(repository, example)]);
    await group.kubectl('rollout status statefulset/redis --timeout=240s');
  };
  await play('upgrade', { isPlanned: true, play: upgrade }, group);
  await group.kubectl('delete fg/redis statefulset/redis');
}

async function fromChart(namespace: string): Promise<PodGroup> {
  const group = await PodGroup.prepare(server, namespace);
  await group.helm(`existingSecret=redis-auth,appendonly=${namespace === 'aof'}`);
  return group;
}

const chosen = (events: Record<string, PodEvent>) =>
  Object.entries(events).filter(([name]) => flags.only.includes(name));

writeFileSync(controllerLog, '');
for (let volume = 0; volume < 7; volume += 1) await addVolume(server, `volume-${volume}`);
try {
  await (flags.only.includes('upgrade') ? playUpgrade() : server.applyCrd().then(() => restartController()));
  const [rdb, aof] = await Promise.all([fromChart('rdb'), fromChart('aof')]);
  await Promise.all(
    [rdb, aof].map(async (group) => {
      for (let round = 0; round < flags.runs; round += 1)
        for (const [name, event] of chosen(table)) await play(name, event, group);
    }),
  );
  for (const [name, event] of chosen(others)) await play(name, event, rdb, aof);
} finally {
  writeFileSync(join(logs, 'objects.log'), await server.kubectl(['describe', 'fg,pods', '-A']));
  console.error(`The logs are in ${logs}.`);
}
const ok = results.length > 0 && results.every((result) => result.ok);
if (flags.json) console.log(JSON.stringify({ ok, results }));
process.exit(ok ? 0 : 1);
