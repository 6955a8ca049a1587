/** Released values of the Redis chart keep their meaning: they render what they did, and perhaps more. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { podOf, type Rendered, redisChart, render, unpackRelease } from '../deploy/redis-chart/helm.ts';
import { firstRedisChart, latestRelease } from '../support/releases.ts';

const folder = mkdtempSync(join(tmpdir(), 'understudy-chart-'));
after(() => rmSync(folder, { recursive: true }));

/** `helm upgrade --reuse-values` renders the new templates with the old defaults, as `reused` does. */
function chartsOf(release: string): { readonly released: string; readonly reused: string } {
  const released = join(
    unpackRelease(release, mkdtempSync(join(folder, 'release-'))),
    'helm/understudy-redis',
  );
  const reused = join(folder, `reused-${release}`);
  cpSync(redisChart, reused, { recursive: true });
  cpSync(join(released, 'values.yaml'), join(reused, 'values.yaml'));
  return { released, reused };
}

const charts = new Map([firstRedisChart, latestRelease].map((release) => [release, chartsOf(release)]));

/** The scripts may change, and with them their ConfigMap's name. The password is random. */
function withoutContents(rendered: Rendered): Rendered {
  const objects: Rendered = JSON.parse(JSON.stringify(rendered).replace(/-hooks-\w+/g, '-hooks'));
  delete objects.ConfigMap.data;
  delete objects.Secret?.data;
  delete objects.StatefulSet.spec?.template.metadata?.annotations?.['checksum/hooks'];
  return objects;
}

function mustBeEqual(objects: Rendered): unknown[] {
  const { selector, serviceName, podManagementPolicy, volumeClaimTemplates } = objects.StatefulSet.spec ?? {};
  // The API server fills in the type.
  const claims = volumeClaimTemplates?.map((one) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    ...one,
  }));
  return [
    Object.keys(objects).sort(),
    { selector, serviceName, podManagementPolicy, claims },
    [objects.Service.spec, objects.PodDisruptionBudget.spec],
    [objects.FailoverGroup.spec.nodes, objects.FailoverGroup.spec.redis.config],
    podOf(objects).containers.map(({ resources }) => resources),
  ];
}

/** The values, and the setting `appendonly` if it is not "yes". */
const cases: Readonly<Record<string, readonly [object, 'no'?]>> = {
  'the defaults': [{}],
  'every value': [
    {
      replicas: 3,
      appendonly: true,
      maxmemory: '1GB',
      resources: { requests: { memory: '3Gi' }, limits: { cpu: 2, memory: '4Gi' } },
      storage: { size: '10Gi', className: 'fast' },
      image: 'own.example/valkey:9',
      imagePullSecrets: [{ name: 'pull' }],
      existingSecret: 'own',
      clusterDomain: 'example.org',
      global: { team: 'data' },
      spec: {
        primary: 'shop-2',
        failover: { mode: 'Manual' },
        divergedData: { policy: 'Discard' },
        redis: { auth: { keepFormerSeconds: 0 }, config: { save: '', 'repl-backlog-size': 10_000_000 } },
      },
    },
  ],
  'a number of bytes': [{ maxmemory: 268_435_456 }],
  'no AOF, and the most that the default volume then holds': [
    {
      maxmemory: '1gb',
      resources: { requests: { memory: '2Gi' } },
      spec: { redis: { config: { appendonly: 'no' } } },
    },
    'no',
  ],
  'a cache': [{ spec: { redis: { config: { save: '' } } } }, 'no'],
  'no limit and no requests': [{ maxmemory: 0, resources: { requests: null } }],
  'a request below maxmemory': [{ resources: { requests: { memory: '128Mi' } } }],
  'settings that replace values': [{ spec: { redis: { config: { maxmemory: '0', appendonly: 'yes' } } } }],
};

for (const [release, { released, reused }] of charts)
  for (const [name, [values, appendonly = 'yes']] of Object.entries(cases))
    test(`the Redis chart renders what ${release} did for ${name}`, () => {
      const renderWith = (chart: string): Rendered =>
        withoutContents(render(values, { name: 'shop', chart }));
      const before = renderWith(released);
      // The one default that has changed.
      Object.assign(before.FailoverGroup.spec.redis.config, { appendonly });
      for (const now of [redisChart, reused].map(renderWith)) {
        assert.partialDeepStrictEqual(now, before);
        assert.deepEqual(mustBeEqual(now), mustBeEqual(before));
      }
    });

test('every feature can be switched on with --reuse-values', () => {
  const on = { enabled: true };
  const values = {
    existingSecret: 'own',
    tls: { ...on, existingSecret: 'certificate' },
    networkPolicy: on,
    metrics: { ...on, podMonitor: on },
  };
  for (const { reused } of charts.values())
    assert.deepEqual(render(values, { chart: reused }), render(values));
});
