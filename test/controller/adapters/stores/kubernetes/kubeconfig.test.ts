import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { type TestContext, test } from 'node:test';
import { KubeAccess } from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

/** A kubeconfig whose server, token and namespace all show which file they came from. */
const configOf = (origin: string, name = origin) => ({
  'current-context': name,
  clusters: [{ name, cluster: { server: `https://${origin}.invalid`, 'certificate-authority': 'ca.pem' } }],
  contexts: [{ name, context: { cluster: name, user: name, namespace: origin } }],
  users: [{ name, user: { token: origin } }],
});

const files: Readonly<Record<string, object | string>> = {
  staging: configOf('staging'),
  production: configOf('production'),
  'one/config': configOf('one', 'default'),
  'two/config': configOf('two', 'default'),
  '.kube/config': configOf('home'),
  empty: '',
  blank: { 'current-context': '', clusters: null, contexts: null, users: null },
  selector: { 'current-context': 'production' },
  stale: { 'current-context': 'deleted' },
  unselected: { ...configOf('unselected'), 'current-context': undefined },
  unfinished: { clusters: [{ name: 'new', cluster: {} }], contexts: [{ name: 'new', context: {} }] },
  serverless: { clusters: [{ name: 'staging', cluster: {} }] },
  twice: {
    ...configOf('one'),
    clusters: [configOf('one'), configOf('two', 'one')].flatMap((one) => one.clusters),
  },
  broken: 'users: [{token: Zq9xZq9x',
};

/** Writes the files into a new HOME, and lists some in KUBECONFIG by relative paths. Returns the folder. */
function useFiles(t: TestContext, list: string): string {
  const home = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  const paths = list.split(':').map((name) => name && relative('.', join(home, name)));
  const { env } = process;
  process.env = { HOME: home, KUBECONFIG: paths.join(':') };
  t.after(() => {
    process.env = env;
  });
  return home;
}

function assertUses({ peers, namespace }: KubeAccess, origin: string): void {
  assert.deepEqual(
    [peers.cluster?.server, peers.user?.token, namespace],
    [`https://${origin}.invalid`, origin, origin],
  );
}

for (const [what, list, origin] of [
  ['the first file decides the current context', 'staging:production', 'staging'],
  ['the first file decides what a name means', 'one/config:two/config', 'one'],
  ['a file may be listed twice', 'staging:production:staging', 'staging'],
  ['missing and empty files are skipped', ':missing:empty:blank::staging:production', 'staging'],
  ['a file may select the context of a later one', 'selector:staging:production', 'production'],
  ['an unfinished entry that is not used does no harm', 'unfinished:staging', 'staging'],
  ['an empty value means ~/.kube/config', '', 'home'],
] as const)
  test(`in KUBECONFIG, ${what}`, (t) => {
    useFiles(t, list);
    assertUses(KubeAccess.from(undefined), origin);
  });

for (const [what, list, message] of [
  ['only missing files', 'missing', /no kubeconfig at .*missing/],
  ['no current context', 'unselected', /sets no current-context/],
  ['a current context that does not exist', 'stale:production', /has no context deleted, only: production/],
  ['a cluster without a server', 'serverless:staging', /names no server for the context staging/],
  ['a name that one file has twice', 'twice', /twice has more than one entry named one under clusters/],
  ['a file that is not YAML', 'broken:production', /^(?!.*Zq9x).*broken is not a valid kubeconfig/s],
  ['a path that cannot be followed', 'staging/config:production', /cannot be read \(ENOTDIR\)/],
  ['a file that cannot be read', 'one:production', /one cannot be read \(EISDIR\)/],
] as const)
  test(`KUBECONFIG with ${what} is refused, and no other server is used`, (t) => {
    useFiles(t, list);
    assert.throws(() => KubeAccess.from(undefined), { code: 'BadUsage', message });
  });

test('without any kubeconfig, no server on localhost is assumed', (t) => {
  const home = useFiles(t, '');
  process.env.HOME = join(home, 'one');
  assert.throws(() => KubeAccess.from(undefined), /no kubeconfig at/);
});

test('--context and --kubeconfig go before KUBECONFIG, and must exist', (t) => {
  const home = useFiles(t, 'staging:production');
  assertUses(KubeAccess.from(undefined, { context: 'production' }), 'production');
  assertUses(KubeAccess.from(join(home, 'two/config')), 'two');
  assert.throws(() => KubeAccess.from(undefined, { context: 'home' }), /has no context home/);
  assert.throws(() => KubeAccess.from(join(home, 'missing')), /cannot be read \(ENOENT\)/);
});

test('a relative path starts at the file that has the entry', (t) => {
  const home = useFiles(t, 'empty:two/config:one/config');
  assert.equal(KubeAccess.from(undefined).peers.cluster?.caFile, join(home, 'two/ca.pem'));
});
