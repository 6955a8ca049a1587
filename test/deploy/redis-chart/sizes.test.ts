import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podOf, render } from './helm.ts';

const config = (settings: object): object => ({ spec: { redis: { config: settings } } });

/** maxmemory, the backlog, the memory request and the volume. */
function sizesOf(values: object): unknown[] {
  const objects = render(values);
  const settings = objects.FailoverGroup.spec.redis.config;
  return [
    settings.maxmemory,
    settings['repl-backlog-size'],
    podOf(objects).containers[0]?.resources?.requests?.memory,
    objects.StatefulSet.spec?.volumeClaimTemplates?.[0]?.spec?.resources?.requests?.storage,
  ];
}

test('the backlog, the memory request and the volume follow maxmemory', () => {
  for (const [maxmemory, sizes] of [
    ['64mb', ['64mb', '16mb', '384Mi', '2Gi']],
    ['4gb', ['4gb', '64mb', '8448Mi', '24Gi']],
    ['1Gi', ['1gb', '64mb', '2304Mi', '6Gi']],
    ['1.5Gi', ['1536mb', '64mb', '3328Mi', '9Gi']],
    ['100M', ['100M', '24mb', '448Mi', '2Gi']],
    [2 ** 32, ['4294967296', '64mb', '8448Mi', '24Gi']],
    [0, ['0', '64mb', '768Mi', '2Gi']],
  ] as const)
    assert.deepEqual(sizesOf({ maxmemory }), sizes);
});

test('without an AOF, the volume needs room only for snapshots', () => {
  assert.equal(sizesOf({ maxmemory: '1gb', appendonly: false })[3], '2Gi');
  assert.equal(sizesOf({ maxmemory: '4gb', ...config({ save: '' }) })[3], '16Gi');
});

test('maxmemory in the spec wins, and is counted', () => {
  assert.deepEqual(sizesOf({ maxmemory: '4gb', ...config({ maxmemory: '64Mi' }) }), [
    '64mb',
    '16mb',
    '384Mi',
    '2Gi',
  ]);
  assert.equal(sizesOf(config({ maxmemory: 0 }))[0], '0');
});

test('a size that is given stays, and the request never exceeds the limit', () => {
  const given = { resources: { requests: { memory: '1Gi' } }, storage: { size: '5Gi' } };
  assert.deepEqual(sizesOf({ ...given, ...config({ 'repl-backlog-size': '8mb' }) }), [
    '256mb',
    '8mb',
    '1Gi',
    '5Gi',
  ]);
  assert.equal(sizesOf({ resources: { limits: { memory: '0.5Gi' } } })[2], '0.5Gi');
});

test('without a cluster, maxmemory may exceed storage.size, since the claims may have been expanded', () => {
  assert.deepEqual(sizesOf({ maxmemory: '3gb', storage: { size: '2Gi' } }), ['3gb', '64mb', '6400Mi', '2Gi']);
});

test('null removes the memory request', () => {
  assert.equal(sizesOf({ resources: { requests: { memory: null } } })[2], undefined);
});

test('sizes that do not fit together are refused in words', () => {
  for (const [values, message] of [
    [{ maxmemory: 512 }, /maxmemory is 512, which is 512 bytes.*512mb/],
    [{ maxmemory: 'lots' }, /maxmemory: "lots" is not a size/],
    [{ maxmemory: -1 }, /maxmemory: "-1" is not a size/],
    [config({ maxmemory: '1 gb' }), /spec.redis.config.maxmemory: "1 gb" is not a size/],
    [
      { maxmemory: '4gb', resources: { limits: { memory: '2Gi' } } },
      /4gb, but resources.limits.memory is 2Gi/,
    ],
    [{ resources: { limits: { memory: '900m' } } }, /resources.limits.memory is 900m/],
    [
      { maxmemory: '3gb', resources: { requests: { memory: '856Mi' }, limits: { memory: '1Gi' } } },
      /Allow twice maxmemory and raise resources.requests.memory from 856Mi/,
    ],
    [config({ 'repl-backlog-size': '1gb' }), /repl-backlog-size would take all of it/],
  ] as const)
    assert.throws(() => render(values), message);
});
