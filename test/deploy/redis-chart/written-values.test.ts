/** Values as people write them: with everything in a section commented out, or with what YAML reads in its own way. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { repository } from '../../support/repository.ts';
import { helm, redisChart, render } from './helm.ts';

type Values = Readonly<Record<string, unknown>>;

const controllerChart = join(repository, 'deploy/helm/understudy');
const on = { enabled: true };
const isMap = (value: unknown): value is Values =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Null for every value that lies this deep. An empty `resources` removes the default, which has a test of its own. */
function emptiedAt(depth: number, defaults: Values): Values {
  const entries = Object.entries(defaults).filter(([key]) => key !== 'resources');
  if (depth === 0) return Object.fromEntries(entries.map(([key]) => [key, null]));
  return Object.fromEntries(
    entries.flatMap(([key, value]) => (isMap(value) ? [[key, emptiedAt(depth - 1, value)]] : [])),
  );
}

function overlaid(below: Values, above: Values): Values {
  const merged = Object.entries(above).map(([key, value]) => {
    const covered = below[key];
    return [key, isMap(value) && isMap(covered) ? overlaid(covered, value) : value];
  });
  return { ...below, ...Object.fromEntries(merged) };
}

const required = { replicas: 2, maxmemory: '256mb', image: 'redis:8', clusterDomain: 'cluster.local' };

for (const [name, chart, least, features] of [
  [
    'the Redis chart',
    redisChart,
    { ...required, existingSecret: 'own' },
    { tls: { ...on, existingSecret: 'tls' }, networkPolicy: on, metrics: { ...on, podMonitor: on } },
  ],
  [
    "the controller's chart",
    controllerChart,
    { image: { pullPolicy: 'IfNotPresent' }, replicaCount: 2, crds: on },
    { sentinel: on, backups: on, serviceMonitor: { ...on, interval: '15s' } },
  ],
] as const)
  test(`in ${name}, an empty section or value has its default, at every depth`, () => {
    const defaults = parse(readFileSync(join(chart, 'values.yaml'), 'utf8'));
    for (const given of [least, { ...least, ...features }]) {
      const expected = helm(['template', 'own', chart], given);
      for (const depth of [0, 1, 2])
        assert.equal(helm(['template', 'own', chart], overlaid(emptiedAt(depth, defaults), given)), expected);
    }
  });

test("an empty image section leaves the controller's image as it is", () => {
  assert.equal(helm(['template', controllerChart], { image: null }), helm(['template', controllerChart]));
});

test("null still removes the controller's resources, pull policy and scrape interval", () => {
  const values = { resources: null, image: { pullPolicy: null }, serviceMonitor: { ...on, interval: null } };
  const rendered = helm(['template', controllerChart], { ...values, crds: { enabled: false } });
  assert.doesNotMatch(rendered, /memory: 384Mi|IfNotPresent|15s/);
});

test("null still leaves out the controller's replica count and the CRD, but an empty crds section does not", () => {
  const rendered = helm(['template', controllerChart], { replicaCount: null, crds: { enabled: null } });
  assert.doesNotMatch(rendered, /replicas: \d|kind: CustomResourceDefinition/);
  assert.match(helm(['template', controllerChart], { crds: null }), /kind: CustomResourceDefinition/);
});

test("an empty section of the spec keeps the chart's own fields, and reaches no API server", () => {
  const given = { tls: { ...on, existingSecret: 'tls' } };
  const { spec } = render(given).FailoverGroup;
  for (const empty of [
    { primary: null, redis: null, failover: null, divergedData: null, backup: null, notify: null },
    { redis: { config: null, auth: null, tls: null } },
    { redis: { config: { maxmemory: null, hz: null }, auth: { passwordFrom: null }, tls: { caFrom: null } } },
    { redis: { auth: { passwordFrom: { secret: null } } } },
  ])
    assert.deepEqual(render({ ...given, spec: empty }).FailoverGroup.spec, spec);
  const notify = [{ name: 'ops', webhook: { url: 'https://example.com', headers: null } }];
  assert.deepEqual(render({ spec: { notify } }).FailoverGroup.spec.notify, [
    { name: 'ops', webhook: { url: 'https://example.com' } },
  ]);
});

test("null still removes one of the chart's own settings from the spec", () => {
  const { config } = render({ spec: { redis: { config: { save: null } } } }).FailoverGroup.spec.redis;
  assert.deepEqual(Object.keys(config), ['appendonly', 'maxmemory', 'repl-backlog-size']);
});

test('an empty value that the pods depend on is refused by name', () => {
  for (const name of Object.keys(required))
    assert.throws(
      () => render({ [name]: null, global: { imageRegistry: 'mirror.example' } }),
      new RegExp(`: ${name} is empty\\. .*remove the line`),
    );
  assert.throws(() => render({ maxmemory: '' }), /maxmemory is empty.*0 for no limit/);
  const config = { maxmemory: '1gb' };
  assert.partialDeepStrictEqual(render({ maxmemory: null, spec: { redis: { config } } }).FailoverGroup.spec, {
    redis: { config },
  });
});

test('yes, no and fractions reach Redis as they were written', () => {
  const config = parse(
    '{appendonly: yes, appendfsync: no, hz: 20, latency-tracking-info-percentiles: 99.9}',
    {
      version: '1.1',
    },
  );
  assert.partialDeepStrictEqual(render({ spec: { redis: { config } } }).FailoverGroup.spec.redis.config, {
    appendonly: 'yes',
    appendfsync: 'no',
    hz: 20,
    'latency-tracking-info-percentiles': '99.9',
  });
  assert.throws(() => render({ spec: { redis: { config: { maxmemory: false } } } }), /"no" is not a size/);
});

test('a mode that YAML has read as an octal number is refused, with the text to write', () => {
  assert.throws(() => render({ startConfig: { unixsocketperm: 0o770 } }), /unixsocketperm: .* 504.*"770"/);
  for (const unixsocketperm of [770, '770', '0770'])
    assert.ok(JSON.stringify(render({ startConfig: { unixsocketperm } })).includes(`perm ${unixsocketperm}`));
});

test("yes or a number in the controller's labels, annotations and arguments is refused by name", () => {
  for (const [values, place] of [
    [{ podAnnotations: { scrape: true } }, 'podAnnotations/scrape'],
    [{ nodeSelector: { pool: 1 } }, 'nodeSelector/pool'],
    [{ serviceMonitor: { labels: { watched: true } } }, 'serviceMonitor/labels/watched'],
    [{ sentinel: { service: { annotations: { internal: true } } } }, 'annotations/internal'],
    [{ extraArgs: ['--interval', 5] }, 'extraArgs/1'],
  ] as const)
    assert.throws(() => helm(['template', controllerChart], values), new RegExp(`${place}.*want .*string`));
});
