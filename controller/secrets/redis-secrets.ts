import type { FailoverGroup, FailoverGroupSpec, SecretSource } from '../../crd/failover-group.ts';
import { type Finding, Reason } from '../../reconcilers/reasons.ts';
import type { Secret } from '../ports/secret.ts';
import type { SecretsPort, SecretValue } from '../ports/secrets.ts';

/** What the connections of a group to Redis are made with. */
interface RedisSecrets {
  readonly password?: Secret;
  /** All that is known about `password`. */
  readonly source?: SecretValue;
  readonly formerPasswords: readonly Secret[];
  /** Certificate of the authority (PEM). */
  readonly authority?: Secret;
}

/** Reads the present secrets. If one has changed, `SecretsPort.version` changes too. Throws UnderstudyError. */
export async function readRedisSecrets(
  { metadata: { namespace }, spec: { redis } }: FailoverGroup,
  secrets: Pick<SecretsPort, 'read'>,
): Promise<RedisSecrets> {
  const read = async (
    source: Parameters<SecretsPort['read']>[0] | undefined,
    field: string,
    isPassword: boolean,
  ): Promise<Partial<SecretValue>> =>
    source === undefined ? {} : secrets.read(source, { field, isPassword, namespace });
  const source = await read(redis.auth?.passwordFrom, 'spec.redis.auth.passwordFrom', true);
  const { current: password, former = [] } = source;
  const before = await read(redis.auth?.formerPasswordFrom, 'spec.redis.auth.formerPasswordFrom', true);
  const { current: authority } = await read(redis.tls?.caFrom, 'spec.redis.tls.caFrom', false);
  const formerPasswords = [before.current ?? [], former].flat();
  return {
    ...(password === undefined ? {} : { password, source: { ...source, current: password } }),
    formerPasswords,
    ...(authority === undefined ? {} : { authority }),
  };
}

/** Every secret that connections use. When one changes, the connections are replaced. */
export function connectionSecrets({ redis, ssh }: FailoverGroupSpec): SecretSource[] {
  return [
    redis.auth?.passwordFrom,
    redis.auth?.formerPasswordFrom,
    redis.tls?.caFrom,
    ssh?.privateKeyFrom,
    ssh?.knownHostsFrom,
  ].filter((source) => source !== undefined);
}

const field = 'spec.redis.auth.passwordFrom';

/** Warns of an edit of the password that was not taken as a new one. */
export function passwordFindings(
  { spec, metadata }: FailoverGroup,
  secrets: Pick<SecretsPort, 'differsInWhitespace'>,
): readonly Finding[] {
  const source = spec.redis.auth?.passwordFrom;
  if (source === undefined || secrets.differsInWhitespace?.(source, metadata.namespace) !== true) return [];
  const message = `${field} differs from the password in use only in leading or trailing white space, so the password was not changed. Undo that edit, or save a different password.`;
  return [{ reason: Reason.PasswordWhitespace, subject: field, message }];
}
