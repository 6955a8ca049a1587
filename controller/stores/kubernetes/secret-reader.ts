import type { SecretSource } from '../../../crd/failover-group.ts';
import type { Masker } from '../../ports/secret.ts';
import type { SecretPlace, SecretValue } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { usable } from '../../secrets/resolve-secret.ts';
import { SavedSecret } from '../../secrets/saved-secret.ts';
import { ApiFault } from './api-fault.ts';
import type { KubeAccess } from './kube-access.ts';
import { valueIn } from './kubernetes-secrets.ts';

/** Reads each secret once, for a command. The user who runs it needs only the right to get those Secrets. */
export class SecretReader {
  readonly #access: Pick<KubeAccess, 'call'>;
  readonly #masker: Masker | undefined;

  constructor(access: Pick<KubeAccess, 'call'>, masker?: Masker) {
    this.#masker = masker;
    this.#access = access;
  }

  async read({ secret }: SecretSource, at: SecretPlace): Promise<SecretValue> {
    const { field, namespace = '' } = at;
    if (secret === undefined)
      throw new UnderstudyError(
        'NotSupported',
        `${field}: in a cluster it comes from {secret: {name, key}} of the group's namespace.`,
      );
    const { name, key } = secret;
    const place = `the key "${key}" of the Secret ${namespace}/${name}`;
    const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
    const object = await this.#access.call({ method: 'GET', path }).catch((cause: unknown) => {
      if (!(cause instanceof ApiFault)) throw cause;
      throw new UnderstudyError('SecretUnavailable', `${field}: ${cause.message}.`, { cause });
    });
    const value = valueIn(object, key);
    if (value === undefined)
      throw new UnderstudyError('SecretUnavailable', `${field}: there is no ${place}. Add it.`);
    const current = new SavedSecret(usable(value, place, at));
    this.#masker?.add(current);
    return { current };
  }
}
