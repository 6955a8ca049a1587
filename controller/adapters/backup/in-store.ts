import { addAbortListener } from 'node:events';
import { join, resolve } from 'node:path';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { BackupSpec } from '../../../crd/spec/backup-spec.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { BackupStore } from './backup-store.ts';
import { DirectoryStore } from './directory-store.ts';

export interface StoreOptions {
  readonly group: FailoverGroup;
  readonly secrets: Pick<SecretsPort, 'read'>;
  /** A folder on this machine. Default: spec.backup.to. The controller's service also uses that one (`isShared`). */
  readonly to?: string | undefined;
  /** A folder to open within the group's folder. */
  readonly subfolder?: string;
  /** Makes an S3 store time out within seconds, not minutes. */
  readonly isProbe?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** Aborted work has this long (ms) to delete its partial file. Then the store is closed, which fails a hung request. */
const cleanupMs = 1_000;

/** Opens the group's backup store for as long as `work` needs it. Throws UnderstudyError. */
export async function inStore<T>(
  options: StoreOptions,
  work: (store: BackupStore) => Promise<T>,
): Promise<T> {
  const store = await storeOf(options);
  let timer: NodeJS.Timeout | undefined;
  const closeSoon = (): void => {
    timer = setTimeout(() => store.close(), cleanupMs);
  };
  const listener = options.signal && addAbortListener(options.signal, closeSoon);
  try {
    return await work(store);
  } finally {
    listener?.[Symbol.dispose]();
    clearTimeout(timer);
    store.close();
  }
}

/** Opens the group's own folder in the backup store. The caller closes it. */
export async function storeOf(options: StoreOptions): Promise<BackupStore> {
  const { group, secrets, to, subfolder, isProbe } = options;
  const target: BackupSpec['to'] | undefined = to === undefined ? group.spec.backup?.to : { directory: to };
  const { name, namespace } = group.metadata;
  const folder = join(namespace === undefined ? name : `${namespace}.${name}`, subfolder ?? '');
  if (target?.directory !== undefined) {
    const specDirectory = group.spec.backup?.to.directory;
    const isShared = specDirectory !== undefined && resolve(specDirectory) === resolve(target.directory);
    return new DirectoryStore(`${target.directory}/${folder}`, { isShared });
  }
  if (target?.ssh !== undefined) {
    const { SshStore } = await import('./ssh-store.ts');
    const { sshLogins } = await import('../hosts/ssh/transport/connect-ssh.ts');
    return new SshStore(sshLogins(group, secrets)(target.ssh), `${target.ssh.directory}/${folder}`);
  }
  if (target?.s3 === undefined)
    throw new UnderstudyError(
      'BadUsage',
      'The group has no place for backups. Set spec.backup.to, or give a folder: --to /srv/backups',
    );
  const { endpoint, region, ...sources } = target.s3;
  const readCredential = async (field: 'accessKeyIdFrom' | 'secretAccessKeyFrom') => {
    const at = { field: `spec.backup.to.s3.${field}`, namespace };
    return (await secrets.read(sources[field], at)).current.reveal().trim();
  };
  const { S3Store } = await import('./s3-store.ts');
  return new S3Store(
    {
      endpoint,
      region,
      accessKeyId: await readCredential('accessKeyIdFrom'),
      secretAccessKey: await readCredential('secretAccessKeyFrom'),
      prefix: `${folder}/`,
    },
    isProbe === true ? { idleMs: 3_000, firstRetryMs: 100 } : {},
  );
}
