import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiFault } from '../../../../../controller/adapters/stores/kubernetes/api-fault.ts';
import type {
  ApiCall,
  KubeAccess,
} from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { KubernetesSecrets } from '../../../../../controller/adapters/stores/kubernetes/kubernetes-secrets.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { until } from '../../../../support/redis/until.ts';

const source = { secret: { name: 'redis', key: 'password' } };

/** Namespaces that have such a Secret each; those that are shut refuse to be listed. */
class Vault {
  password = 'old';
  readonly selectors: unknown[] = [];
  readonly shut = new Set<string>();
  readonly watches = new Map<string, AbortSignal>();

  get access(): KubeAccess {
    const call = async ({ path, query }: ApiCall): Promise<unknown> => {
      this.selectors.push(query?.fieldSelector);
      const namespace = path.split('/')[4] ?? '';
      if (this.shut.has(namespace)) throw new ApiFault('Forbidden', 'secrets is forbidden');
      const data = { password: Buffer.from(this.password).toString('base64') };
      const metadata = { name: 'redis', namespace, resourceVersion: this.password };
      return { metadata: { resourceVersion: this.password }, items: [{ metadata, data }] };
    };
    const watch = (path: string, _query: object, { signal }: { signal: AbortSignal }): Promise<void> => {
      this.watches.set(path.split('/')[4] ?? '', signal);
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
    };
    return { call, watch } as unknown as KubeAccess;
  }
}

const groupIn = (namespace: string) =>
  ({
    metadata: { namespace, name: 'redis' },
    spec: { redis: { auth: { passwordFrom: source } } },
  }) as FailoverGroup;
const at = (namespace: string) => ({ field: 'password', namespace });

test('who leads anew reads no old password, and one namespace that cannot be listed holds up nobody but its own groups', async () => {
  const vault = new Vault();
  const secrets = new KubernetesSecrets(vault.access);
  await Promise.all(['open', 'shut'].map((namespace) => secrets.read(source, at(namespace))));
  vault.password = 'new';
  vault.shut.add('shut');
  try {
    secrets.refresh();
    const shut = secrets.read(source, at('shut'));
    assert.equal((await secrets.read(source, at('open'))).current.reveal(), 'new');
    vault.shut.clear();
    assert.equal((await shut).current.reveal(), 'new');
  } finally {
    secrets.close();
  }
});

test('what cannot be a password is refused in a Secret as in a file', async () => {
  const vault = new Vault();
  const secrets = new KubernetesSecrets(vault.access);
  try {
    for (const garbage of ['ENC[AES256_GCM,data:Zm9v]', '{{ .Values.password }}', '\n']) {
      vault.password = garbage;
      secrets.refresh();
      const read = secrets.read(source, { ...at('open'), isPassword: true });
      await assert.rejects(
        read,
        /the key "password" of the Secret open\/redis .*put the secret itself there/,
      );
    }
  } finally {
    secrets.close();
  }
});

test('a Secret is watched only while a group names it, and read afresh when one does again', async (t) => {
  const vault = new Vault();
  const secrets = new KubernetesSecrets(vault.access);
  t.after(() => secrets.close());
  for (const namespace of ['kept', 'left']) await secrets.read(source, at(namespace));
  await until('both are watched', async () => vault.watches.size === 2);
  secrets.keepOnly([groupIn('kept')]);
  assert.deepEqual(
    [...vault.watches].flatMap(([namespace, { aborted }]) => (aborted ? [] : namespace)),
    ['kept'],
  );
  vault.password = 'new';
  assert.equal((await secrets.read(source, at('left'))).current.reveal(), 'new');
});

test('only the named Secret is listed, and its first use needs no API server', async (t) => {
  const vault = new Vault();
  const secrets = new KubernetesSecrets(vault.access);
  t.after(() => secrets.close());
  secrets.prefetch(groupIn('shop'));
  await until('it is watched', async () => vault.watches.size === 1);
  vault.shut.add('shop');
  assert.equal((await secrets.read(source, at('shop'))).current.reveal(), 'old');
  assert.deepEqual(vault.selectors, ['metadata.name=redis']);
});
