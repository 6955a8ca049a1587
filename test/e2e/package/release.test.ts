/** The artifacts of `npm run release`. `npm run test:shipped` installs them, and `npm run check:release` runs lintian. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { V1DeploymentSpec } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { manifest, repository, run, source } from '../../../deploy/release/project.ts';
import { built, type Manifest, manifestsOf } from '../../deploy/manifests.ts';
import { assetsFolder } from '../kubernetes/assets.ts';

const { version } = manifest;
const out = mkdtempSync(join(tmpdir(), 'understudy-artifacts-'));
const home = join(out, 'usr/lib/understudy');
const chart = join(out, `understudy-${version}.tgz`);
const redisChart = join(out, `understudy-redis-chart-${version}.tgz`);
const image = 'registry.example:5000/ops/understudy';
const helm = (...args: string[]): string =>
  run('.cache/conda/helm/bin/helm', args, { KUBECONFIG: '/dev/null' });
const rendered = (namespace: string, values: string): Manifest[] =>
  manifestsOf(helm('template', 'understudy', chart, '-n', namespace, '--set', values));
const byName = (objects: readonly Manifest[]): Record<string, Manifest> =>
  Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
const overlay = (name: string): Manifest[] =>
  JSON.parse(
    JSON.stringify(built(join(assetsFolder(), 'kubectl'), `overlays/${name}`)).replace(
      'registry.invalid/understudy',
      image,
    ),
  );
const kept = { annotations: { 'helm.sh/resource-policy': 'keep' } };

let progress = '';
before(() => {
  const only = ['deb-amd64', 'manifest', 'chart', 'sbom'];
  const args = ['deploy/release/main.ts', '--fast', '--out', out, '--image', image, '--only', ...only];
  const env = { ...process.env, DEBEMAIL: '' };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: repository,
    encoding: 'utf8',
    env,
  });
  assert.equal(status, 0, stderr);
  progress = stderr;
  const [deb = ''] = stdout.split('\n');
  run('dpkg-deb', ['-x', deb, out]);
});
after(() => rmSync(out, { recursive: true }));

test('a package that takes its maintainer from a commit is built with a warning', () => {
  assert.match(progress, /Warning: the package's Maintainer is .+ <.+>, from the last commit.* DEBEMAIL /);
});

test('the package depends on the owner of every library that its Node loads', () => {
  const depends = run('dpkg-deb', ['-f', join(out, `understudy_${version}_amd64.deb`), 'Depends']);
  const libraries = run('ldd', [join(home, 'node_modules/.bin/node')]).match(/(?<==> )\S+/g) ?? [];
  assert.notDeepEqual(libraries, []);
  for (const library of libraries) {
    const [owner = ''] = run('dpkg', ['-S', `*/x86_64-linux-gnu/${basename(library)}`]).split(':');
    assert.ok(depends.split(/[\s,]+/).includes(owner), `${library} is in ${owner}`);
  }
});

test('the checksums cover every artifact', () => {
  assert.equal(
    run('env', ['-C', out, 'LC_ALL=C', 'sha256sum', '-c', 'SHA256SUMS']).match(/: OK$/gm)?.length,
    5,
  );
});

test('every dependency loads from the Debian package, on its own Node', () => {
  // The Kubernetes client ships without its generated APIs, so it loads only as the product loads it.
  const loader = globSync(`${home}/deploy/dist/*.js`).find((file) =>
    readFileSync(file, 'utf8').includes('client-node/dist/config.js'),
  );
  assert.ok(loader);
  assert.ok(!existsSync(join(home, 'node_modules/@kubernetes/client-node/dist/gen/apis')));
  const names = Object.keys(JSON.parse(source('package.json')).dependencies).map((name) =>
    name === '@kubernetes/client-node' ? loader : name,
  );
  const script = 'for (const name of process.argv.slice(1)) await import(name); console.log("loaded")';
  assert.equal(
    run('env', ['-C', home, 'node_modules/.bin/node', '--input-type=module', '-e', script, ...names]),
    'loaded\n',
  );
  assert.ok(existsSync(join(out, 'usr/bin/kubectl-understudy')));
});

test('the Debian package has nothing that npm compiled on this machine', () => {
  assert.deepEqual(globSync('node_modules/*/**/{*.node,*.o,config.gypi}', { cwd: home }), []);
});

test('the Debian package has the JSON Schema', () => {
  const path = 'deploy/schema/failovergroup.json';
  assert.equal(readFileSync(join(home, path), 'utf8'), source(path));
});

test('the SBOM lists exactly the libraries in the package, each with a license', () => {
  const components: { type: string; name: string; version: string; licenses: unknown[] }[] = JSON.parse(
    readFileSync(join(out, `understudy-${version}.sbom.cdx.json`), 'utf8'),
  ).components;
  const shipped = globSync(`${home}/**/node_modules/{*,@*/*}/package.json`).map((file) =>
    JSON.parse(readFileSync(file, 'utf8')),
  );
  const ids = (list: typeof components): string[] => list.map((one) => `${one.name}@${one.version}`).sort();
  assert.deepEqual(ids(components.filter(({ type }) => type === 'library')), ids(shipped));
  assert.deepEqual(
    components.filter(({ licenses }) => licenses.length === 0),
    [],
  );
});

test('bash completes commands, subcommands, options and choices', () => {
  const script = '. "$0"; COMP_WORDS=(understudy "$@"); COMP_CWORD=$#; _understudy; IFS=; echo -n $COMPREPLY';
  for (const [line, expected] of Object.entries({
    swi: 'switchover',
    '-f x.yaml node uni': 'uninstall',
    'node install --ident': '--identity',
    'run --log-level de': 'debug',
    '--file sta': '',
  }))
    assert.equal(
      run('bash', [
        '-c',
        script,
        join(out, 'usr/share/bash-completion/completions/understudy'),
        ...line.split(' '),
      ]),
      expected,
    );
});

test('the man page has subcommands, their options and the exit codes', () => {
  const page = gunzipSync(readFileSync(join(out, 'usr/share/man/man1/understudy.1.gz'))).toString();
  assert.match(page, /\.SS "understudy node install.*\\-\\-identity.*EXIT STATUS.*\nrefused/s);
});

test('install.yaml is the cluster overlay, with its namespace first', () => {
  const objects = manifestsOf(readFileSync(join(out, 'install.yaml'), 'utf8'));
  assert.equal(objects[0]?.kind, 'Namespace');
  assert.deepEqual(byName(objects), byName(overlay('cluster')));
});

for (const [scope, namespace] of Object.entries({ cluster: 'understudy-system', namespace: 'quantshift' }))
  test(`the chart with scope=${scope} is that overlay, and keeps the CRD`, () => {
    const annotations = {
      ...kept.annotations,
      'kustomize.toolkit.fluxcd.io/prune': 'disabled',
      'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
      'argocd.argoproj.io/ignore-healthcheck': 'true',
    };
    const expected = overlay(scope)
      .filter(({ kind }) => kind !== 'Namespace')
      .map((one) =>
        one.kind === 'CustomResourceDefinition'
          ? { ...one, metadata: { ...one.metadata, annotations } }
          : one,
      );
    assert.deepEqual(byName(rendered(namespace, `scope=${scope}`)), byName(expected));
  });

test('values add the Sentinel Service, the backup volume and the ServiceMonitor', () => {
  const values = [
    'sentinel.enabled=true,sentinel.passwordSecret=clients',
    'backups.enabled=true,backups.accessMode=ReadWriteOnce',
    'serviceMonitor.enabled=true,serviceMonitor.labels.release=prometheus',
    'crds.enabled=false,image.tag=next,resources.limits.memory=2Gi',
  ];
  const objects = byName(rendered('ops', values.join()));
  const pod = (objects['Deployment/understudy-controller']?.spec as V1DeploymentSpec | undefined)?.template;
  assert.partialDeepStrictEqual(pod?.spec, {
    containers: [
      {
        image: `${image}:next`,
        resources: { limits: { memory: '2Gi' } },
        ports: [{ name: 'sentinel', containerPort: 26379 }],
      },
    ],
    volumes: [
      { secret: { secretName: 'clients' } },
      { persistentVolumeClaim: { claimName: 'understudy-backups' } },
    ],
    affinity: { podAffinity: {} },
  });
  assert.partialDeepStrictEqual(objects, {
    'Service/understudy-sentinel': {
      spec: { selector: pod?.metadata?.labels, ports: [{ port: 26379, targetPort: 'sentinel' }] },
    },
    'PersistentVolumeClaim/understudy-backups': { metadata: kept },
    'ServiceMonitor/understudy': {
      metadata: { labels: { release: 'prometheus' } },
      spec: { selector: { matchLabels: objects['Service/understudy-metrics']?.metadata.labels } },
    },
  });
  assert.doesNotMatch(Object.keys(objects).join(), /CustomResourceDefinition|understudy-view/);
});

test('the chart has the version of the package, passes lint and rejects a misspelled value', () => {
  assert.ok(helm('show', 'chart', chart).includes(`\nversion: ${version}\n`));
  helm('lint', '--strict', chart);
  assert.throws(() => rendered('ops', 'sentinel.enable=true'), /'enable' not allowed/);
});

test('a repository index lists an archive of every chart', () => {
  helm('repo', 'index', out);
  const { entries } = parse(readFileSync(join(out, 'index.yaml'), 'utf8'));
  assert.deepEqual(Object.keys(entries), readdirSync(join(repository, 'deploy/helm')));
  assert.partialDeepStrictEqual(entries['understudy-redis'], [{ version, urls: [basename(redisChart)] }]);
});

test('the archive of the Redis chart renders what its folder does', () => {
  const render = (from: string): string => helm('template', 'redis', from, '--set', 'existingSecret=own');
  assert.equal(render(redisChart), render('deploy/helm/understudy-redis'));
});

test('an image that cannot be built is explained, and the rest is built', () => {
  const folder = join(out, 'without-buildah');
  const args = ['deploy/release/main.ts', '--out', folder, '--only', 'image', 'manifest'];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: repository, env: { PATH: folder } });
  assert.match(String(stderr), /^image not built: buildah is not installed/m);
  assert.deepEqual([status, readdirSync(folder)], [1, ['SHA256SUMS', 'install.yaml']]);
});
