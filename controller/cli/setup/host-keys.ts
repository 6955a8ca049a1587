import {
  fingerprint,
  KnownHosts,
  keyType,
  knownHostsName,
  shownHostKey,
} from '../../hosts/ssh/transport/known-hosts.ts';
import type { SshConfig } from '../../operations/survey/ssh-config.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { textOf } from './local-files.ts';

export interface HostKeys {
  readonly host: string;
  readonly port: number;
  readonly keys: readonly Buffer[];
  /** The file that has them; undefined for a key that only the host itself vouches for. */
  readonly knownFrom: string | undefined;
}

/** The keys that the controller trusts, else those that the operator's ssh trusts, else the one that the host shows. */
export async function hostKeysOf(config: SshConfig, controllerFile: string | undefined): Promise<HostKeys> {
  const { host, port, addresses, hostKeyAlias, knownHostsFiles } = config;
  const names = [host, ...addresses].map((name) => ({ name, port }));
  if (hostKeyAlias !== undefined) names.unshift({ name: hostKeyAlias, port: 22 });
  const files = [...(controllerFile === undefined ? [] : [controllerFile]), ...knownHostsFiles];
  const texts = await Promise.all(files.map(textOf));
  const all = new KnownHosts(texts.join('\n'));
  const isRevoked = (key: Buffer): boolean =>
    names.some((one) => all.judge(one.name, one.port, key) === 'revoked');
  for (const [index, text] of texts.entries()) {
    const known = new KnownHosts(text);
    for (const one of names) {
      const keys = known
        .keysOf(one.name, one.port)
        .accepted.map(({ bytes }) => bytes)
        .filter((key) => !isRevoked(key));
      if (keys.length > 0) return { host: one.name, port: one.port, keys, knownFrom: files[index] };
    }
  }
  const key = await shownHostKey(host, port);
  if (!Buffer.isBuffer(key))
    throw new UnderstudyError('BadUsage', `SSH is unreachable at ${key.detail}. Nothing was changed.`);
  if (isRevoked(key))
    throw new UnderstudyError('BadUsage', `The host key of ${host} is revoked: ${fingerprint(key)}`);
  return { host, port, keys: [key], knownFrom: undefined };
}

export const knownHostsLines = (name: string, keys: readonly Buffer[]): string =>
  keys.map((key) => `${name} ${keyType(key)} ${key.toString('base64')}\n`).join('');

export const fingerprintLines = ({ host, port, keys, knownFrom }: HostKeys): string[] =>
  keys.map(
    (key) =>
      `${knownHostsName(host, port)} ${keyType(key)} ${fingerprint(key)} (${knownFrom === undefined ? 'new' : `from ${knownFrom}`})`,
  );
