import { lookup } from 'node:dns/promises';
import { homedir } from 'node:os';
import { lastLine } from '../../hosts/ssh/remote-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { ssh } from './ssh-program.ts';

/** What ssh_config(5) makes of a destination. */
export interface SshConfig {
  readonly host: string;
  /** Empty if the name does not resolve here. */
  readonly addresses: readonly string[];
  readonly port: number;
  readonly user: string;
  readonly proxy: 'ProxyJump' | 'ProxyCommand' | undefined;
  readonly hostKeyAlias: string | undefined;
  readonly knownHostsFiles: readonly string[];
}

/** Connects to nothing. Throws UnderstudyError. */
export async function sshConfigOf(place: string, options: readonly string[] = []): Promise<SshConfig> {
  const { code, stdout, stderr } = await ssh(['-G', ...options, '--', place]);
  if (code !== 0) throw new UnderstudyError('BadUsage', `ssh rejects ${place}: ${lastLine(stderr)}`);
  const value = (name: string): string | undefined =>
    new RegExp(`^${name} (?!none$)(.*)$`, 'im').exec(stdout)?.[1];
  const host = value('HostName') ?? place;
  const proxy = (['ProxyJump', 'ProxyCommand'] as const).find((name) => value(name) !== undefined);
  const resolved = proxy === undefined ? await lookup(host, { all: true }).catch(() => []) : [];
  return {
    host,
    addresses: resolved.map(({ address }) => address),
    port: Number(value('Port') ?? 22),
    user: value('User') ?? 'root',
    proxy,
    hostKeyAlias: value('HostKeyAlias'),
    knownHostsFiles: ['UserKnownHostsFile', 'GlobalKnownHostsFile']
      .flatMap((name) => value(name)?.split(' ') ?? [])
      .map((file) => file.replace(/^~/, homedir())),
  };
}
