import { spawn } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { text } from 'node:stream/consumers';
import { lastLine } from '../../../adapters/hosts/ssh/remote-text.ts';
import type { SshTarget } from '../../../adapters/hosts/ssh/transport/ssh-login.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

/** An unreachable machine fails after 10 s, and one that is lost later after 30 s. */
const batchOptions = ['-T', '-oBatchMode=yes', '-oConnectTimeout=10', '-oServerAliveInterval=10'];

interface SshResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs this machine's ssh, with the operator's settings and keys. Exit code 255 is ssh's own. */
export async function ssh(args: readonly string[], stdin = ''): Promise<SshResult> {
  const child = spawn('ssh', [...batchOptions, ...args]);
  // Ignore the broken pipe if ssh exits early: its exit code gives the reason.
  child.stdin.on('error', () => undefined).end(stdin);
  const [stdout, stderr, code] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close').then(
      ([ended]) => (ended as number | null) ?? 255,
      (cause: Error) => {
        throw new UnderstudyError('BadUsage', `ssh cannot be run here: ${cause.message}.`, { cause });
      },
    ),
  ]);
  return { code, stdout, stderr };
}

export function identityOptions(identity: string | undefined): string[] {
  if (identity === undefined) return [];
  // ssh itself only warns, and continues without the key.
  if (!existsSync(identity))
    throw new UnderstudyError('BadUsage', `--identity: there is no file ${identity}.`);
  return ['-i', identity];
}

/** Runs a command that inspects a machine, and returns its stdout. Throws UnderstudyError. */
export async function runOverSsh(
  place: string,
  options: readonly string[],
  { command, stdin }: { readonly command: string; readonly stdin?: string },
): Promise<string> {
  const { code, stdout, stderr } = await ssh([...options, '--', place, command], stdin);
  if (code === 0) return stdout;
  const why = lastLine(stderr).replace(/\.$/, '') || `exit code ${code}`;
  const advice =
    code === 255 ? ` This must work without a question: ssh ${place} true` : ' It needs root there, by sudo.';
  throw new UnderstudyError('BadUsage', `${place} cannot be examined: ${why}.${advice}`);
}

/** The effective ssh_config(5) settings for a destination. */
export interface SshConfig extends SshTarget {
  /** Empty if the name does not resolve here. */
  readonly addresses: readonly string[];
  readonly proxy: 'ProxyJump' | 'ProxyCommand' | undefined;
  readonly hostKeyAlias: string | undefined;
  readonly knownHostsFiles: readonly string[];
}

/** Resolves a destination with `ssh -G`, without connecting. Throws UnderstudyError. */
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
