import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ownVersion } from '../../../controller/commands/cli/own-version.ts';
import { headlineDrift } from '../../bench/headline/drift.ts';
import { readMeasurements } from '../../bench/headline/record.ts';
import { read } from '../../docs/pages.ts';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { readSurfaceList } from '../surface-list.ts';
import { digestOf, readSeals, sealProblem } from './sealed-versions.ts';

test('the public surface has not grown under a sealed version', async () => {
  assert.ifError(sealProblem(await readSeals(), ownVersion(), (await readSurfaceList()).keys()));
});

test('the headline figures of a sealed version are those that were measured for it', async (t) => {
  if ((await readSeals())[ownVersion()] === undefined) return t.skip(`${ownVersion()} is not sealed yet`);
  assert.deepEqual(headlineDrift(read('README.md'), await readMeasurements(), ownVersion()), []);
});

test('a new name needs a new version, and recording a release does not', () => {
  const seals = { '1.0.0': digestOf(['reason A']) };
  assert.match(sealProblem(seals, '1.0.0', ['reason A', 'reason B']) ?? '', /needs a new version/);
  assert.equal(sealProblem(seals, '1.1.0', ['reason A', 'reason B']), undefined);
  assert.equal(sealProblem(seals, '1.0.0', ['reason A', 'run status (healthy) exits 0']), undefined);
});

test('the lock file, the charts, the manifests and the install commands have the version of the package', async () => {
  const artifact = /(?<=understudy(?::|_|-redis-))\d+\.\d+\.\d+/g;
  const chart = /(?<=^(?:version|appVersion): ).*/gm;
  const [argo, flux] = [/(?<=targetRevision: ).*/g, /(?<=tag: )\S+/g];
  for (const [file, pattern] of Object.entries({
    'package-lock.json': /(?<="understudy-redis",\s+"version": ")[^"]+/g,
    'deploy/helm/understudy/Chart.yaml': chart,
    'deploy/helm/understudy-redis/Chart.yaml': chart,
    'deploy/kubernetes/base/kustomization.yaml': /(?<=newTag: ).*/g,
    'deploy/gitops/argo-cd/helm-application.yaml': argo,
    'deploy/gitops/argo-cd/redis-application.yaml': argo,
    'deploy/gitops/flux/helm-release.yaml': flux,
    'deploy/gitops/flux/redis-release.yaml': flux,
    Dockerfile: artifact,
    'README.md': artifact,
    'docs/kubernetes.md': artifact,
    'docs/requirements.md': artifact,
  })) {
    const found = (await readFile(join(repository, file), 'utf8')).match(pattern);
    assert.deepEqual([...new Set(found)], [ownVersion()], file);
  }
});
