/** The Redis chart and its example against an API server. No pod runs here: test/e2e/kubelet has those. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { isRolledBack } from '../../../controller/adapters/stores/kubernetes/password-rollback.ts';
import { example } from '../../deploy/redis-chart/example.ts';
import { helm, helmProgram, redisChart, unpackRelease } from '../../deploy/redis-chart/helm.ts';
import { firstRedisChart, latestRelease } from '../../support/releases.ts';
import { sharedServer } from './shared-server.ts';

const server = await sharedServer();
const folder = mkdtempSync(join(tmpdir(), 'understudy-releases-'));
after(() => rmSync(folder, { recursive: true }));
const released = new Map(
  [firstRedisChart, latestRelease].map((release) => [
    release,
    unpackRelease(release, mkdtempSync(join(folder, 'release-'))),
  ]),
);
const latestChart = join(released.get(latestRelease) ?? '', 'helm/understudy-redis');
const on = { enabled: true };

/** A namespace for the release `redis`. */
async function prepare() {
  const namespace = await server.createNamespace();
  const kubectl = (line: string, input?: object): Promise<string> =>
    server.kubectl(['-n', namespace, ...line.split(' ')], input && JSON.stringify(input));
  return {
    namespace,
    kubectl,
    get: async (what: string) => JSON.parse(await kubectl(`get ${what} -o json`)),
    patch: (what: string, change: object) =>
      kubectl(`patch ${what} --type=merge -p ${JSON.stringify(change)}`),
    upgrade: (values: object, flags: readonly string[] = [], chart = redisChart): string =>
      helm(['upgrade', '--install', 'redis', chart, '-n', namespace, ...flags], values, server.kubeconfig),
    rollBack: (revision: number, ...flags: string[]): unknown =>
      execFileSync(
        helmProgram,
        ['rollback', 'redis', String(revision), '-n', namespace, '--kubeconfig', server.kubeconfig, ...flags],
        { stdio: 'pipe' },
      ),
    aof: (): Promise<string> => kubectl('get fg/redis -o jsonpath={.spec.redis.config.appendonly}'),
    claim: (pod: number, storage: string): Promise<string> =>
      kubectl('create -f -', {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: `data-redis-${pod}` },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
      }),
  };
}

test('with every feature on, the objects are valid and Pod Security admits the pod as restricted', async () => {
  const { namespace, kubectl, get, upgrade } = await prepare();
  await kubectl(`label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);
  await kubectl('create serviceaccount default');
  const values = {
    fullnameOverride: 'a'.repeat(60),
    omitUserIds: true,
    tls: { ...on, existingSecret: 'certificate' },
    networkPolicy: on,
    metrics: on,
    startConfig: { databases: 32 },
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'rack', whenUnsatisfiable: 'DoNotSchedule' }],
    extraVolumes: [{ name: 'modules', emptyDir: {} }],
    extraVolumeMounts: [{ name: 'modules', mountPath: '/modules' }],
  };
  const manifests = helm(['template', 'redis', redisChart, '-n', namespace], values);
  await server.kubectl(['apply', '--dry-run=server', '--validate=strict', '-f', '-'], manifests);
  helm(['lint', '--strict', redisChart], values);
  upgrade(values);

  const [{ metadata, spec }] = (await get('statefulsets')).items;
  const pod = spec.template.spec;
  assert.doesNotMatch(JSON.stringify(pod), /runAsUser|runAsGroup|fsGroup/);
  pod.volumes.push({ name: 'data', persistentVolumeClaim: { claimName: 'data' } });
  const labels = { 'controller-revision-hash': `${metadata.name}-0123456789` };
  await kubectl('create -f -', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'one', labels },
    spec: pod,
  });
});

for (const [release, deploy] of released)
  for (const flag of ['--reuse-values', '--reset-then-reuse-values'])
    test(`an upgrade from ${release} with ${flag} keeps the password, the volumes and a switchover`, async () => {
      const { get, patch, upgrade } = await prepare();
      // The first chart's volume is too small for this, but it runs.
      upgrade({ maxmemory: '4gb' }, [], join(deploy, 'helm/understudy-redis'));
      await patch('fg/redis', { spec: { primary: 'redis-1' } });
      const kept = async (): Promise<unknown[]> => {
        const [secret, set, group] = (await get('secret/redis-auth statefulset/redis fg/redis')).items;
        const { appendonly: _, ...config } = group.spec.redis.config;
        return [secret.data, set.spec.volumeClaimTemplates, group.spec.primary, config];
      };
      const before = await kept();
      upgrade({}, [flag]);
      assert.deepEqual(await kept(), before);
    });

for (const serverSide of ['true', 'false'])
  test(`upgrades and rollbacks leave each revision its scripts (server-side apply: ${serverSide})`, async () => {
    const { get, upgrade, rollBack } = await prepare();
    const later = mkdtempSync(join(folder, 'later-'));
    cpSync(redisChart, later, { recursive: true });
    appendFileSync(join(later, 'files/common.sh'), '# Later\n');
    const flags = [`--server-side=${serverSide}`];
    const mounted: string[] = [];
    const noteMounted = async (): Promise<void> => {
      mounted.push((await get('statefulset/redis')).spec.template.spec.volumes[0].configMap.name);
      for (const name of mounted) assert.ok('hooks.sh' in (await get(`configmap/${name}`)).data);
    };
    for (const chart of [latestChart, redisChart, later]) {
      upgrade({ startConfig: { databases: 32 } }, flags, chart);
      await noteMounted();
    }
    for (const revision of [2, 1]) {
      rollBack(revision);
      await noteMounted();
    }
    assert.equal(new Set(mounted).size, 3);
    assert.deepEqual(mounted.slice(3), [mounted[1], mounted[0]]);
  });

for (const flag of ['--reuse-values', '--reset-then-reuse-values'])
  test(`an upgrade with ${flag} brings the AOF, which only an explicit no takes away`, async () => {
    const { aof, upgrade } = await prepare();
    upgrade({}, [], latestChart);
    assert.equal(/although the reused values/.test(upgrade({}, [flag])), flag === '--reuse-values');
    assert.equal(await aof(), 'yes');
    upgrade({ maxmemory: '1gb', spec: { redis: { config: { save: '' } } } }, [flag]);
    assert.equal(await aof(), 'yes');
    upgrade({ appendonly: 'no' }, [flag]);
    upgrade({}, [flag]);
    assert.equal(await aof(), 'no');
  });

test('the default AOF waits until the volumes have room for it', async () => {
  const { aof, claim, upgrade } = await prepare();
  upgrade({ maxmemory: '1gb' }, [], latestChart);
  await claim(0, '6Gi');
  assert.match(upgrade({}, ['--reuse-values']), /no AOF, because the volume of redis-1 has 2Gi/);
  assert.equal(await aof(), 'no');
  await claim(1, '4Gi');
  assert.doesNotMatch(upgrade({}, ['--reuse-values']), /Warning/);
  assert.equal(await aof(), 'yes');
});

for (const serverSide of ['true', 'false'])
  test(`no rollback, upgrade or new installation changes a rotated password (server-side apply: ${serverSide})`, async () => {
    const { namespace, get, patch, upgrade, rollBack } = await prepare();
    const flags = [`--server-side=${serverSide}`];
    upgrade({}, flags);
    upgrade({ maxmemory: '512mb' }, flags);
    const data = { password: btoa('a password after a leak') };
    await patch('secret/redis-auth', { data });
    for (const step of [
      () => rollBack(1, ...(serverSide === 'true' ? ['--force-conflicts'] : [])),
      () => upgrade({}, flags),
      () => rollBack(2),
      () =>
        execFileSync(helmProgram, ['uninstall', 'redis', '-n', namespace, '--kubeconfig', server.kubeconfig]),
      () => upgrade({}, flags),
      () => upgrade({}, flags, latestChart),
    ]) {
      step();
      assert.deepEqual((await get('secret/redis-auth')).data, data);
    }
  });

for (const serverSide of ['true', 'false'])
  test(`the controller can tell that a rollback to a release has written the password (server-side apply: ${serverSide})`, async () => {
    const { get, patch, upgrade, rollBack } = await prepare();
    const offered = async () => {
      const secret = await get('secret/redis-auth --show-managed-fields');
      return { secret, key: 'password', password: atob(secret.data.password) };
    };
    upgrade({}, [`--server-side=${serverSide}`], latestChart);
    const { password } = await offered();
    const history = {
      passwords: ['rotated', password],
      sources: ['redis-auth/password'],
      revoked: [password],
    };
    const write = (text: string) => patch('secret/redis-auth', { data: { password: btoa(text) } });
    upgrade({});
    await write('rotated');
    rollBack(1, ...(serverSide === 'true' ? ['--force-conflicts'] : []));
    assert.equal(isRolledBack(await offered(), history), true);
    await write('rotated');
    await write(password);
    assert.equal(isRolledBack(await offered(), history), false);
  });

test('the example applies over those of the releases', async () => {
  await server.kubectl(['create', 'namespace', 'redis']);
  for (const deploy of released.values())
    await server.kubectl(['apply', '-k', join(deploy, 'kubernetes/statefulset')]);
  const applied = await server.kubectl(['apply', '--validate=strict', '-k', example]);
  assert.match(applied, /statefulset.apps\/redis (configured|unchanged)/);
  assert.doesNotMatch(applied, /^(?!configmap).* created$/m);
});

for (const [currentPrimary, wanted] of [
  ['redis-2', 'redis-0'],
  ['redis-1', 'redis-1'],
])
  test(`removing the requested pod while ${currentPrimary} is primary requests ${wanted}`, async () => {
    const { get, patch, upgrade } = await prepare();
    upgrade({ replicas: 3 });
    await patch('fg/redis', { spec: { primary: 'redis-2' } });
    await patch('fg/redis --subresource=status', { status: { currentPrimary } });
    upgrade({ replicas: 2 }, ['--force-conflicts']);
    const { primary, nodes } = (await get('fg/redis')).spec;
    assert.deepEqual([primary, nodes.length], [wanted, 2]);
  });

test('a larger maxmemory keeps the volumes, and is refused once they could not hold it', async () => {
  const { claim, get, upgrade } = await prepare();
  const tooSmall = { maxmemory: '4gb', storage: { size: '2Gi' }, resources: { requests: { memory: '1Gi' } } };
  assert.throws(() => upgrade(tooSmall), /redis-0 has 2Gi.*Raise storage.size.*requests.memory from 1Gi/);
  upgrade({});
  upgrade({ maxmemory: '1536mb' });
  const [{ spec }] = (await get('statefulset/redis')).spec.volumeClaimTemplates;
  assert.equal(spec.resources.requests.storage, '2Gi');
  assert.throws(() => upgrade({ storage: { size: '16Gi' } }), /has size 2Gi.*--cascade=orphan/);

  await Promise.all([claim(0, '32Gi'), claim(1, '6Gi')]);
  assert.throws(() => upgrade({ maxmemory: '8gb' }), /redis-1 has 6Gi.*Expand the claim data-redis-1/);
  upgrade({ maxmemory: '4gb' });
});

test('an edit that would keep restarted pods down is refused before anything changes', async () => {
  const { kubectl, get, upgrade } = await prepare();
  upgrade({});
  await kubectl('create secret generic other --from-literal=tls.crt=a --from-literal=tls.key=b');
  const tls = { ...on, existingSecret: 'other' };
  assert.throws(() => upgrade({ existingSecret: 'other' }), /other has no key password.*existingSecretKey/);
  assert.throws(() => upgrade({ tls }), /other has no key ca.crt.*tls.caSecret/);
  assert.equal((await get('statefulset/redis')).metadata.generation, 1);
  upgrade({ tls: { ...tls, caKey: 'tls.crt' } });
});

test('fewer replicas are refused together with a change of TLS, and taken after it', async () => {
  const { upgrade } = await prepare();
  const tls = { ...on, existingSecret: 'redis-tls' };
  upgrade({ replicas: 3 });
  assert.throws(() => upgrade({ replicas: 2, tls }), /could remove the primary/);
  upgrade({ replicas: 3, tls });
  upgrade({ replicas: 2, tls });
});

test('an upgrade ends the grace for a restart, unless the values or an edit of the group have set it', async () => {
  const { get, patch, upgrade } = await prepare();
  const grace = async () => (await get('fg/redis')).spec.failover.stoppedGraceSeconds;
  upgrade({}, [], join(released.get(firstRedisChart) ?? '', 'helm/understudy-redis'));
  assert.equal(await grace(), 3);
  upgrade({ spec: { failover: { stoppedGraceSeconds: 7 } } });
  assert.equal(await grace(), 7);
  upgrade({}, ['--reset-values']);
  assert.equal(await grace(), 0);
  await patch('fg/redis', { spec: { failover: { stoppedGraceSeconds: 9 } } });
  upgrade({});
  upgrade({});
  assert.equal(await grace(), 9);
});
