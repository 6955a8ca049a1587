import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Commit } from '../../crd/git-source.ts';
import { Masker } from '../ports/secret.ts';
import { terminalText } from '../ports/terminal-text.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { Credentials, type GitSetup } from './credentials.ts';
import type { GitSource } from './git-options.ts';
import { type Exit, runTool } from './run-tool.ts';

export interface RepositoryOptions {
  /** The clone is kept in here. */
  readonly stateDir: string;
  /** A folder in memory, for the copies of keys. Default: `stateDir`. */
  readonly runtimeDir?: string | undefined;
  readonly masker?: Masker;
  readonly signal?: AbortSignal;
}

export interface TreeEntry {
  readonly file: string;
  readonly kind: 'file' | 'folder' | 'link';
  readonly blob: string;
  readonly bytes: number;
}

const fetched = 'refs/heads/fetched';
// With unpackLimit, every download reports progress.
const settings = ['fetch.unpackLimit=1', 'gc.autoDetach=false', 'pack.threads=1', 'log.showSignature=false'];
/** The rest of the controller's environment may hold secrets, or point git at another repository. */
const inherited = /^(PATH|HOME|TMPDIR|SSH_AUTH_SOCK|SSL_CERT_\w+|\w+_proxy)$/i;

const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /Host key verification/,
    "Verify the server's host key, and put it into the file of --git-known-hosts-from.",
  ],
  [/Permission denied \(/, 'Give the key of --git-ssh-key-from read access. It must have no passphrase.'],
  [
    /Authentication failed|could not read Username/,
    'Put a token with read access into the file of --git-token-from.',
  ],
  [/certificate/, 'If the server has a private CA, name its file with --git-ca-from.'],
  [/couldn't find remote ref/, 'Push that branch, or name another with --git-branch.'],
];

/** A bare clone of one branch. Nothing is checked out, so no hook, filter or link of the repository takes effect. One call at a time. */
export class Repository {
  readonly source: GitSource;
  readonly #dir: string;
  readonly #credentials: Credentials;
  readonly #masker: Masker;
  readonly #signal: AbortSignal | undefined;

  constructor(
    source: GitSource,
    { stateDir, runtimeDir = stateDir, masker = new Masker(), signal }: RepositoryOptions,
  ) {
    this.source = source;
    this.#dir = join(stateDir, '.source.git');
    this.#credentials = new Credentials(source, join(runtimeDir, '.git-credentials.tmp'), masker);
    this.#masker = masker;
    this.#signal = signal;
  }

  /** The head of the branch. */
  async fetch(): Promise<Commit> {
    const { git: url, place } = this.source;
    await this.#prepare();
    const refspec = `+${place.branch === undefined ? 'HEAD' : `refs/heads/${place.branch}`}:${fetched}`;
    await this.#credentials.during('fetch', (setup) =>
      this.#output(['fetch', '--progress', '--no-tags', '--update-shallow', '--', url, refspec], setup),
    );
    const fields = await this.#output([
      'log',
      '-1',
      '--encoding=UTF-8',
      '--format=%H%x00%an%x00%s',
      fetched,
      '--',
    ]);
    const [commit = '', author = '', subject = ''] = fields.toString().trimEnd().split('\0');
    return { commit, subject: this.#plain(subject), author: this.#plain(author) };
  }

  /** Whether `id` is the commit `head` or one of its ancestors. */
  async contains(head: string, id: string): Promise<boolean> {
    const known = await this.#git(['rev-parse', '--verify', '--quiet', '--end-of-options', `${id}^{commit}`]);
    if (known.code !== 0) return false;
    return (
      (await this.#output(['rev-list', '-1', `${head}..${known.out.toString().trim()}`, '--'])).length === 0
    );
  }

  /** Why the commit's signature is not enough, if one is required. */
  async signatureProblem(commit: string): Promise<string | undefined> {
    if (this.source.gitSignersFrom === undefined) return undefined;
    const { code, complaint } = await this.#credentials.during('verify', (setup) =>
      this.#git(['verify-commit', commit], setup),
    );
    return code === 0 ? undefined : complaint || 'it has no signature';
  }

  /** The entry at `path`, or the entries in it if it ends with a slash. */
  async list(commit: string, path: string): Promise<TreeEntry[]> {
    const listing = await this.#output(['ls-tree', '-z', '--long', commit, '--', path]);
    return [...listing.toString().matchAll(/(\d+) \w+ (\w+) +(\S+)\t([^\0]*)\0/g)].map(
      ([, mode = '', blob = '', size, file = '']) => ({
        file,
        kind: mode === '040000' ? 'folder' : mode.startsWith('100') ? 'file' : 'link',
        blob,
        bytes: Number(size),
      }),
    );
  }

  read(blob: string): Promise<Buffer> {
    return this.#output(['cat-file', 'blob', blob]);
  }

  /** The clone is only a cache, so one that a power loss has damaged is fetched anew. Resolves with whether it was. */
  async discardIfDamaged(): Promise<boolean> {
    if ((await this.#git(['fsck', '--progress', '--no-dangling'])).code === 0) return false;
    await rm(this.#dir, { recursive: true, force: true });
    return true;
  }

  /** Creates the clone, and removes what a killed fetch has left in it. */
  async #prepare(): Promise<void> {
    const packs = join(this.#dir, 'objects/pack');
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    if (!existsSync(packs)) await this.#output(['init', '--bare', '--quiet', '--template=']);
    const drafts = (await readdir(packs)).filter((name) => name.startsWith('tmp_'));
    for (const file of [join(this.#dir, `${fetched}.lock`), ...drafts.map((name) => join(packs, name))])
      await rm(file, { force: true });
  }

  /** Masked before it is cut, or half of a secret would remain. */
  #plain(text: string): string {
    const characters = [...this.#masker.mask(text.slice(0, 2_000))];
    return terminalText(characters.slice(0, 100).join('')) + (characters.length > 100 ? '…' : '');
  }

  async #output(args: readonly string[], setup?: GitSetup): Promise<Buffer> {
    const { code, out, complaint } = await this.#git(args, setup);
    if (code === 0) return out;
    const remedy = remedies.find(([pattern]) => pattern.test(complaint))?.[1] ?? '';
    throw new UnderstudyError('StoreUnavailable', `git ${args[0]} failed: ${complaint}. ${remedy}`.trimEnd());
  }

  #git(args: readonly string[], setup?: GitSetup): Promise<Exit> {
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.test(name))),
      GIT_DIR: this.#dir,
      GIT_CONFIG_GLOBAL: '/dev/null',
      GIT_TERMINAL_PROMPT: '0',
      GIT_LITERAL_PATHSPECS: '1',
      ...setup?.env,
    };
    const config = [...settings, ...(setup?.config ?? [])].flatMap((setting) => ['-c', setting]);
    return runTool('git', [...config, ...args], { cwd: setup?.cwd ?? '/', env, signal: this.#signal });
  }
}
