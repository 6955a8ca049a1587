/** What a pod starts with belongs to its revision: no later rendering changes or deletes it. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { podOf, type Rendered, redisChart, render } from './helm.ts';

const variablesOf = (objects: Rendered) =>
  Object.fromEntries(podOf(objects).containers[0]?.env?.map(({ name, value }) => [name, value]) ?? []);

const mountedBy = (objects: Rendered): string | undefined =>
  podOf(objects).volumes?.find(({ name }) => name === 'hooks')?.configMap?.name;

test('start settings and modules become lines of redis.conf in the pod template, and change no ConfigMap', () => {
  const startConfig = {
    databases: 2_000_000,
    'io-threads-do-reads': true,
    logfile: '',
    user: ['a on >$(HOME)$$', 'b off'],
  };
  const cases = [
    {},
    { startConfig },
    { modules: [] },
    { modules: ['/json.so A 1'], metrics: { enabled: true } },
  ];
  const all = cases.map((values) => render(values));
  const none = { START_SETTINGS: '# startConfig\n' };
  assert.deepEqual(all.map(variablesOf), [
    none,
    {
      START_SETTINGS:
        '# startConfig\ndatabases 2000000\nio-threads-do-reads yes\nlogfile ""\nuser a on >$$(HOME)$$$$\nuser b off\n',
    },
    { ...none, MODULE_SETTINGS: '# modules\n' },
    { ...none, MODULE_SETTINGS: '# modules\nloadmodule /json.so A 1\n' },
  ]);
  for (const { ConfigMap } of all) assert.deepEqual(ConfigMap, all[0]?.ConfigMap);
});

test('other scripts get another ConfigMap, and neither Helm nor Argo CD deletes the earlier one', (t) => {
  const chart = mkdtempSync(join(tmpdir(), 'understudy-later-'));
  t.after(() => rmSync(chart, { recursive: true }));
  cpSync(redisChart, chart, { recursive: true });
  appendFileSync(join(chart, 'files/common.sh'), '# Later\n');
  const [earlier, later] = [render(), render({}, { chart })];
  for (const objects of [earlier, later]) assert.equal(mountedBy(objects), objects.ConfigMap.metadata?.name);
  assert.notEqual(mountedBy(earlier), mountedBy(later));
  assert.deepEqual(earlier.ConfigMap.metadata?.annotations, {
    'helm.sh/resource-policy': 'keep',
    'argocd.argoproj.io/sync-options': 'Prune=false',
    'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  });
});

test('the claim template has the type that the API server gives it', () => {
  assert.partialDeepStrictEqual(render().StatefulSet.spec?.volumeClaimTemplates, [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim' },
  ]);
});
