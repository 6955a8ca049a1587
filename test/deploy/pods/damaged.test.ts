import assert from 'node:assert/strict';
import { appendFileSync, chmodSync, readdirSync, readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { until } from '../../support/redis/until.ts';
import { type Pod, PodNetwork } from './pod.ts';

const manifest = 'data/appendonlydir/appendonly.aof.manifest';
const aofFile = (pod: Pod, kind: string): string =>
  `data/appendonlydir/${readdirSync(pod.file('data/appendonlydir')).find((name) => name.includes(kind))}`;

/** A stopped pod with four keys. With an AOF, the first is in its base. */
async function stoppedPod(t: TestContext, appendonly: 'yes' | 'no', isBusyBox = false) {
  const network = await PodNetwork.create(t);
  const pod = await network.pod(0, { isBusyBox });
  await pod.start();
  await pod.cli('config', 'set', 'min-replicas-to-write', fenceValues.off);
  await pod.cli('set', 'first', '1');
  await pod.cli(
    'function',
    'load',
    "#!lua name=one\nredis.register_function('one', function() return 1 end)",
  );
  await pod.cli('config', 'set', 'appendonly', appendonly);
  await until('the AOF', async () => /aof_rewrite_in_progress:0/.test(await pod.cli('info', 'persistence')));
  await pod.cli('set', 'file', '2');
  await pod.cli('set', 'third', '3');
  await pod.cli('setrange', 'large', '0', 'x'.repeat(100_000));
  await pod.cli('config', 'rewrite');
  await pod.terminate();
  return { network, pod };
}

function overwrite(pod: Pod, path: string, at: number, text: string): Buffer {
  const content = readFileSync(pod.file(path));
  content.write(text, at < 0 ? content.length + at : at);
  pod.write(path, content);
  return content;
}

for (const isBusyBox of [false, true])
  test(`a damaged tail of the AOF is set aside, and every key stays (BusyBox: ${isBusyBox})`, async (t) => {
    const { pod } = await stoppedPod(t, 'yes', isBusyBox);
    // Several blocks.
    const tail = Buffer.alloc(2_500_000, '\0damaged');
    appendFileSync(pod.file(aofFile(pod, 'incr')), tail);
    await pod.start();
    assert.equal(await pod.cli('dbsize'), '4');
    assert.ok(Object.values(pod.setAside()).some((content) => content.equals(tail)));
  });

test('after damage in the middle of the AOF, the part before it loads and no byte is lost', async (t) => {
  const { pod } = await stoppedPod(t, 'yes');
  const path = aofFile(pod, 'incr');
  const whole = overwrite(pod, path, readFileSync(pod.file(path)).indexOf('$5\r\nthird'), '????');
  await pod.start();
  assert.deepEqual((await pod.cli('keys', '*')).split('\n').sort(), ['file', 'first']);
  const [, rest = Buffer.of()] = Object.entries(pod.setAside()).find(([name]) => name.includes('incr')) ?? [];
  assert.ok(Buffer.concat([readFileSync(pod.file(path)), rest]).equals(whole));
});

for (const content of ['', '\0\0 nonsense\n'])
  test(`a manifest of ${content.length} damaged bytes is made anew`, async (t) => {
    const { pod } = await stoppedPod(t, 'yes');
    pod.write(manifest, content);
    await pod.start();
    assert.equal(await pod.cli('dbsize'), '4');
    assert.deepEqual(pod.setAside(), { 'appendonly.aof.manifest': Buffer.from(content) });
  });

for (const appendonly of ['no', 'yes'] as const)
  test(`a pod with a damaged RDB starts empty only once another has loaded (appendonly ${appendonly})`, async (t) => {
    const { network, pod } = await stoppedPod(t, appendonly, true);
    const damaged = overwrite(pod, appendonly === 'no' ? 'data/dump.rdb' : aofFile(pod, 'base'), -14, '????');
    const started = pod.start();
    await until('its wait', async () => pod.log.includes('as soon as another pod'));
    assert.deepEqual(pod.setAside(), {});
    await (await network.pod(2)).start();
    await started;
    assert.equal(await pod.cli('dbsize'), '0');
    assert.ok(Object.values(pod.setAside()).some((content) => content.equals(damaged)));
  });

test('the damaged manifest of an AOF that is no longer used does not cost the RDB', async (t) => {
  const { pod } = await stoppedPod(t, 'yes');
  pod.write(
    'data/redis.conf',
    String(readFileSync(pod.file('data/redis.conf'))).replace('appendonly yes', ''),
  );
  pod.write(manifest, 'nonsense');
  await pod.start();
  assert.equal(await pod.cli('dbsize'), '4');
});

const otherFailures: Readonly<Record<string, (pod: Pod, rdb: string) => unknown>> = {
  'a bad setting': (pod) => pod.write('hooks/start.conf', 'databases many\n'),
  'a missing module': (pod) => pod.write('hooks/modules.conf', 'loadmodule /none.so\n'),
  'the format of a later Redis': (pod, rdb) => overwrite(pod, rdb, 0, 'REDIS0079'),
  'the compression of a later Valkey': (pod, rdb) => overwrite(pod, rdb, 0, 'VCS\x01\x09\x00\x01'),
  'a file that it may not read': (pod, rdb) => chmodSync(pod.file(rdb), 0),
};

for (const appendonly of ['no', 'yes'] as const)
  test(`no other failure of Redis costs it a file (appendonly ${appendonly})`, {
    timeout: 60_000,
  }, async (t) => {
    const { network, pod } = await stoppedPod(t, appendonly);
    await (await network.pod(1)).start();
    const rdb = appendonly === 'no' ? 'data/dump.rdb' : aofFile(pod, 'base');
    const sound = readFileSync(pod.file(rdb));
    for (const [name, provoke] of Object.entries(otherFailures)) {
      for (const file of ['start', 'modules']) pod.write(`hooks/${file}.conf`, '');
      pod.write(rdb, sound);
      provoke(pod, rdb);
      assert.deepEqual([await pod.launch(), pod.setAside()], [1, {}], name);
    }
  });

test('a Redis that is killed ends its container with that status, and nothing is checked', async (t) => {
  const { pod } = await stoppedPod(t, 'yes');
  const ended = pod.launch();
  await until('Redis', async () => (await pod.cli('ping')) === 'PONG');
  pod.write(manifest, 'nonsense');
  await pod.exec('sh', '-c', `kill -KILL ${/process_id:(\d+)/.exec(await pod.cli('info', 'server'))?.[1]}`);
  assert.deepEqual([await ended, pod.setAside()], [137, {}]);
});
