import { posix, resolve } from 'node:path';
import type { SourceStatus } from '../../../crd/git-source.ts';
import { flagOf } from '../../../reconcilers/facts/shell-word.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** The --git… flags of `run` and `setup`. */
export interface GitOptions {
  readonly git?: string | undefined;
  readonly gitBranch?: string | undefined;
  readonly gitPath?: string | undefined;
  readonly gitInterval?: number | undefined;
  readonly gitSshKeyFrom?: string | undefined;
  readonly gitKnownHostsFrom?: string | undefined;
  readonly gitTokenFrom?: string | undefined;
  readonly gitCaFrom?: string | undefined;
  readonly gitSignersFrom?: string | undefined;
}

export interface GitSource extends GitOptions {
  readonly git: string;
  readonly gitInterval: number;
  /** The repository as status shows it. The URL has no HTTP user. */
  readonly place: Pick<SourceStatus, 'url' | 'branch' | 'path'>;
}

/** Returns a URL's scheme, or 'path'. As in Git, a colon before the first slash means SSH. */
export const transportOf = (url: string): string =>
  /^([\w+.-]+):(?:\/\/|:)/.exec(url)?.[1] ?? (/^[^/]+:/.test(url) ? 'ssh' : 'path');

/** Matches invalid branch names; see git-check-ref-format(1). */
const badBranch = /^$|^[-/.]|[/.]$|\.lock$|\.\.|\/[/.]|@\{|[\p{Cc} ~^:?*[\\]/u;

/** Validates the Git flags, and returns the repository to follow; undefined without --git. Throws UnderstudyError. */
export function checkGitOptions(options: GitOptions): GitSource | undefined {
  const { git: given, gitBranch, gitPath = '', gitInterval = 60 } = options;
  if (given === undefined) return undefined;
  const path = posix.normalize(`./${gitPath}/`).slice(0, -1);
  const branch = gitBranch?.replace(/^refs\/heads\//, '');
  const problem = [
    urlProblem(given, options),
    branch !== undefined &&
      badBranch.test(branch) &&
      '--git-branch must be the name of a branch, such as main.',
    path.split('/')[0] === '..' && '--git-path must be inside the repository, such as prod/redis.',
    gitInterval < 1 && '--git-interval must be at least 1 second.',
  ].find(Boolean);
  if (problem) throw new UnderstudyError('BadUsage', problem);
  const git = transportOf(given) === 'path' ? resolve(given) : given;
  const url = git.replace(/^(https?:\/\/)[^/]*@/, '$1');
  return {
    ...options,
    git,
    gitInterval,
    place: { url, ...(branch && { branch }), ...(path !== '.' && { path }) },
  };
}

function urlProblem(text: string, options: GitOptions): string | undefined {
  const transport = transportOf(text);
  const url = URL.parse(text);
  const isHttp = /^https?$/.test(transport);
  if (/^$|^-|\p{Cc}/u.test(text) || !(isHttp ? url : ['ssh', 'git', 'file', 'path'].includes(transport)))
    return '--git must be a path, or a URL such as git@example.org:ops/redis.git or https://example.org/redis.git.';
  // With a / or # in a password, `URL` finds none, and git would quote its parts as a host or a port.
  const hasPassword = url?.password || /^\w+:\/\/[^/:[]*:(?!\d{1,5}\/).*@/.test(text);
  if (hasPassword || (isHttp && (url?.search || (url?.username && options.gitTokenFrom === undefined))))
    return '--git must hold no password or token, since every user of the machine can see it. Put that into a file, and name it with --git-token-from.';
  const strayFlag = (
    [
      ...(transport === 'ssh' ? [] : (['gitSshKeyFrom', 'gitKnownHostsFrom'] as const)),
      ...(isHttp ? [] : (['gitTokenFrom', 'gitCaFrom'] as const)),
    ] as const
  ).find((key) => options[key] !== undefined);
  if (strayFlag !== undefined)
    return `${flagOf(strayFlag)} has no effect on this kind of URL (${transport}). Remove it, or change --git.`;
  const isLoopback = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url?.hostname ?? '');
  return transport === 'http' && options.gitTokenFrom !== undefined && !isLoopback
    ? '--git-token-from needs an https:// URL, or the token would be sent unencrypted.'
    : undefined;
}
