import { resolve } from 'node:path';
import { flagOf } from '../../../../../reconcilers/facts/shell-word.ts';
import { KnownHosts, knownHostsName } from '../../../../adapters/hosts/ssh/transport/known-hosts.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { checkGitOptions, type GitOptions, transportOf } from '../../../git/git-options.ts';
import { sshConfigOf } from '../../../operations/survey/ssh-program.ts';
import {
  confirmNewKeys,
  fingerprintLines,
  hostKeysOf,
  knownHostsLines,
  type Session,
} from '../admin-logins.ts';
import type { SetupFlags } from '../changes.ts';
import { textOf } from '../local-files.ts';
import {
  defaultPathOf,
  fileKeys,
  isInSecretsFolder,
  noSource,
  optionKeys,
  type ServiceSource,
} from './service-source.ts';

export const givenGitFlags = (flags: SetupFlags): (keyof GitOptions)[] =>
  optionKeys.filter((key) => flags[key] !== undefined);

export const withoutGitFlags = (flags: SetupFlags): SetupFlags =>
  Object.fromEntries(Object.entries(flags).filter(([name]) => !optionKeys.some((key) => key === name)));

/** Parses a Git URL, including the scp-like form USER@HOST:PATH. */
function serverOf(url = ''): URL | null {
  const [, short] = /^((?:\[.*?\]|[^/:])+):(?!\/\/)/.exec(url) ?? [];
  return URL.parse(short === undefined ? url : `ssh://${short}`);
}

/**
 * Returns the options that carry over to `url`. Another server gets no credentials; required signatures always stay.
 */
function keptOptions(current: GitOptions, url: string | undefined): GitOptions {
  const [before, after] = [current.git, url ?? current.git].map(serverOf);
  if (before?.protocol === after?.protocol && before?.host === after?.host) return current;
  const { gitBranch, gitPath, gitInterval, gitSignersFrom } = current;
  return { gitBranch, gitPath, gitInterval, gitSignersFrom };
}

/** Applies the --git… flags to the service's Git options. An empty value removes an option. Throws UnderstudyError. */
export async function requestedSource(current: ServiceSource, flags: SetupFlags): Promise<ServiceSource> {
  const given = givenGitFlags(flags);
  if (given.length === 0) return current;
  const git = flags.git ?? current.options.git ?? false;
  if (git === false) {
    const strayFlag = given.find((key) => key !== 'git');
    if (strayFlag === undefined) return noSource;
    throw new UnderstudyError('BadUsage', `${flagOf(strayFlag)} needs a repository. Name it with --git URL.`);
  }
  const changed = Object.fromEntries(given.map((key) => [key, flags[key] === '' ? undefined : flags[key]]));
  const options = { ...keptOptions(current.options, git), ...changed, git };
  options.git = checkGitOptions(options)?.git ?? git;
  const files = new Map(current.files);
  for (const key of fileKeys) {
    if (!flags[key]) continue;
    const file = resolve(flags[key]);
    const text = await textOf(file);
    if (text.trim() === '')
      throw new UnderstudyError('BadUsage', `${flagOf(key)}: ${file} is missing or empty.`);
    options[key] = isInSecretsFolder(file) ? file : defaultPathOf(key);
    files.set(options[key], text);
  }
  // The service has no home, and so no keys of its own.
  if (transportOf(git) === 'ssh')
    for (const key of ['gitSshKeyFrom', 'gitKnownHostsFrom'] as const) options[key] ??= defaultPathOf(key);
  return { options, files };
}

/**
 * Adds the Git server's host key, from the operator's known_hosts or after confirmation. Never replaces a known key.
 */
export async function confirmHostKey(session: Session, source: ServiceSource): Promise<ServiceSource> {
  const { git, gitKnownHostsFrom: file } = source.options;
  const server = serverOf(git);
  if (server === null || file !== defaultPathOf('gitKnownHostsFrom') || session.flags.gitKnownHostsFrom)
    return source;
  const [host, port] = [server.hostname.replace(/^\[|\]$/g, ''), Number(server.port || 22)];
  const text = source.files.get(file) ?? '';
  if (/^@cert-authority/m.test(text) || new KnownHosts(text).keysOf(host, port).accepted.length > 0)
    return source;
  const hostKeys = await hostKeysOf(await sshConfigOf(host, [`-oHostName=${host}`, `-oPort=${port}`]), file);
  session.terminal.out(`${['Host key of the Git server:', ...fingerprintLines(hostKeys)].join('\n  ')}\n`);
  await confirmNewKeys(
    session,
    [hostKeys],
    "Compare this host key with the one that the Git server's operator publishes:",
  );
  const added =
    `${text.trimEnd()}\n${knownHostsLines(knownHostsName(host, port), hostKeys.keys)}`.trimStart();
  return { ...source, files: new Map(source.files).set(file, added) };
}
