import type { FailoverGroup, FailoverGroupSpec, SecretSource } from '../../../crd/failover-group.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import type { Secret } from '../../ports/secret.ts';
import type { SecretPlace, SecretsPort, SecretValue } from '../../ports/secrets.ts';
import type { RedisTls } from '../redis/options.ts';
import { clientIdentity, type NamedPem } from '../tls/key-pair.ts';

const field = 'spec.redis.auth.passwordFrom';
const formerField = 'spec.redis.auth.formerPasswordFrom';

interface RedisSecrets {
  readonly password?: Secret;
  /** The whole result of reading `passwordFrom`. Its `current` is `password`. */
  readonly source?: SecretValue;
  readonly formerPasswords: readonly Secret[];
  readonly tls?: RedisTls;
}

/**
 * Reads a group's Redis passwords and TLS secrets. If one has changed, `SecretsPort.version` does too. Throws
 * UnderstudyError.
 */
export async function readRedisSecrets(
  group: FailoverGroup,
  secrets: Pick<SecretsPort, 'read'>,
): Promise<RedisSecrets> {
  const { auth, tls } = group.spec.redis;
  const { namespace } = group.metadata;
  const readPassword = (from: SecretSource | undefined, place: SecretPlace) =>
    from && secrets.read(from, { ...place, isPassword: true, namespace });
  const source = await readPassword(auth?.passwordFrom, { field, passwordOf: group });
  const formerInSpec = await readPassword(auth?.formerPasswordFrom, { field: formerField });
  const readPem = async (from: SecretSource, key: PemField): Promise<NamedPem> => {
    const field = `spec.redis.tls.${key}`;
    const { current } = await secrets.read(from, { field, namespace });
    return { pem: current.reveal(), name: from.file ?? field, file: from.file };
  };
  return {
    ...(source && { password: source.current, source }),
    formerPasswords: [formerInSpec?.current ?? [], source?.former ?? []].flat(),
    ...(tls && { tls: await readTls(tls, readPem) }),
  };
}

type PemField = 'caFrom' | 'clientCertFrom' | 'clientKeyFrom';

/** Reads what a connection needs of `spec.redis.tls`, or of the options of the same names. Throws UnderstudyError. */
export async function readTls<Source>(
  tls: { readonly [key in PemField]?: Source | undefined } & { readonly serverName?: string | undefined },
  readPem: (source: Source, key: PemField) => Promise<NamedPem>,
): Promise<RedisTls> {
  const read = (key: PemField) => (tls[key] === undefined ? undefined : readPem(tls[key], key));
  const [ca, cert, key] = [await read('caFrom'), await read('clientCertFrom'), await read('clientKeyFrom')];
  // Each half defaults to the source of the other. If that lacks it, the error says so.
  const either = cert ?? key;
  return {
    ...(ca && { ca: ca.pem }),
    ...(either && { client: clientIdentity(either, key ?? either) }),
    ...(tls.serverName && { serverName: tls.serverName }),
  };
}

/** Every secret that connections use. When one changes, the connections are replaced. */
export function connectionSecrets({ redis, ssh }: FailoverGroupSpec): SecretSource[] {
  return [
    redis.auth?.passwordFrom,
    redis.auth?.formerPasswordFrom,
    redis.tls?.caFrom,
    redis.tls?.clientCertFrom,
    redis.tls?.clientKeyFrom,
    ssh?.privateKeyFrom,
    ssh?.knownHostsFrom,
  ].filter((source) => source !== undefined);
}

/** Warns if an edit of the password was ignored: it was a rollback, or changed only the surrounding white space. */
export function passwordFindings(
  group: FailoverGroup,
  secrets: Pick<SecretsPort, 'differsInWhitespace' | 'isRolledBack'>,
): readonly Finding[] {
  const { spec, metadata } = group;
  const source = spec.redis.auth?.passwordFrom;
  if (source?.secret !== undefined && secrets.isRolledBack?.(group) === true)
    return [rollbackFinding(source.secret.name)];
  if (source === undefined || secrets.differsInWhitespace?.(source, metadata.namespace) !== true) return [];
  const fact = `${field} differs from the password in use only in leading or trailing white space, so the password was not changed.`;
  const step = 'Undo that edit, or save a different password.';
  return [worded({ reason: Reason.PasswordWhitespace, subject: field, fact, step })];
}

const rollbackFinding = (secret: string): Finding =>
  worded({
    reason: Reason.PasswordRolledBack,
    subject: field,
    fact: `The Secret ${secret} has a password that was replaced earlier, as after a rollback. Redis keeps its current password.`,
    why: 'The earlier one may have leaked, and clients that read it from the Secret may be refused.',
    step: 'Put the current password, or a new one, into that Secret.',
    more: 'To return to the earlier password on purpose, name a new Secret that holds it.',
  });
