import { createHmac } from 'node:crypto';
import type { FailoverGroup, SecretSource } from '../../../crd/failover-group.ts';
import { secretSourcesIn } from '../../access/database/document-checks.ts';
import { resolveSecret } from '../../secrets/resolve-secret.ts';
import type { Member } from '../../stores/postgres/roster.ts';

type SecretReport = Pick<Member, 'unreadable' | 'passwordTag'>;

const read = (source: SecretSource | undefined): Promise<string | undefined> | undefined =>
  source &&
  resolveSecret(source, { field: '' }, { folder: '/', env: process.env }).then(
    (secret) => secret.reveal().trim(),
    () => undefined,
  );

/**
 * What a controller may tell its peers about its secrets. The tag is keyed with the SSH key, so it reveals nothing to a
 * reader of the database. Its first part shows whether two tags have the same key.
 */
export async function secretReport({ spec }: FailoverGroup): Promise<SecretReport> {
  const sources = secretSourcesIn(spec);
  const values = await Promise.all(sources.map(([, source]) => read(source)));
  const unreadable = sources.filter((_, at) => values[at] === undefined).map(([field]) => field);
  const [key, password] = await Promise.all([
    read(spec.ssh?.privateKeyFrom),
    read(spec.redis.auth?.passwordFrom),
  ]);
  if (key === undefined || password === undefined) return { unreadable, passwordTag: undefined };
  const tag = (text: string): string => createHmac('sha256', key).update(text).digest('hex').slice(0, 16);
  return { unreadable, passwordTag: [tag(''), tag(password)] };
}

/** Why a peer would lead with other secrets than this controller has. */
export function secretMismatch(own: SecretReport, peer: SecretReport): string | undefined {
  const missing = (peer.unreadable ?? []).filter((field) => !own.unreadable?.includes(field));
  if (missing.length > 0) return `It cannot read ${missing.join(', ')}.`;
  const [[ownKey, ownPassword] = [], [key, password] = []] = [own.passwordTag, peer.passwordTag];
  return key !== undefined && key === ownKey && password !== ownPassword
    ? 'Its file for spec.redis.auth.passwordFrom has another password, which it would set on Redis.'
    : undefined;
}
