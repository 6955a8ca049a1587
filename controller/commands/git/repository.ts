import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Commit, Origin } from '../../../crd/git-source.ts';
import { Masker } from '../../ports/secret.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { Credentials, type GitSetup } from './credentials.ts';
import { detached, followedBranch, parseRemote, type Remote } from './followed-branch.ts';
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

export interface Head extends Commit, Pick<Origin, 'fixedBranch'> {
  /** The repository's default branch, if it differs from `fixedBranch`, which is followed without --git-branch. */
  readonly otherDefault?: string;
}

/** The time limit (ms) for a whole `git gc`, which prints no progress. */
const repackTimeoutMs = 6 * 3_600_000;
/** What a killed git leaves in the clone. */
const leftover = /\.(lock|keep)$|^(gc\.(pid|log)|packed-refs\.new)$|\/(tmp_|\.tmp-)/;
const fetchedRef = 'refs/heads/fetched';
// With unpackLimit, every download reports progress.
const settings = ['fetch.unpackLimit=1', 'gc.autoDetach=false', 'pack.threads=1', 'log.showSignature=false'];
const noHousekeeping = ['gc.auto=0', 'maintenance.auto=false'];
/** The variables that git inherits. Others may hold secrets, or point it at another repository. */
const allowedEnv = /^(PATH|HOME|TMPDIR|SSH_AUTH_SOCK|SSL_CERT_\w+|\w+_proxy)$/i;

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
  [/safe\.directory/, 'Run that on the Git server, as the user that the controller logs in as.'],
  [
    /does not appear to be a git repo/,
    "Check --git, and that the controller's user may read the repository.",
  ],
  [/couldn't find remote ref/, 'Push that branch, or name another with --git-branch.'],
];

/**
 * A bare clone of one branch, so the repository's hooks, filters and links are inert. Only `tidy` may run concurrently.
 */
export class Repository {
  readonly source: GitSource;
  readonly #dir: string;
  readonly #credentials: Credentials;
  readonly #masker: Masker;
  readonly #signal: AbortSignal | undefined;
  #tidying: { readonly stopper: AbortController; readonly done: Promise<string | undefined> } | undefined;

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

  /** Fetches the branch and returns its head. `inForce`: the commits that the stored groups come from. */
  async fetch(inForce: readonly Origin[] = []): Promise<Head> {
    await this.#create('sha1');
    await this.#removeLeftovers();
    const branches = await this.#credentials.during('fetch', (setup) => this.#download(setup, inForce));
    const fields = await this.#output([
      'log',
      '-1',
      '--encoding=UTF-8',
      '--format=%H%x00%an%x00%s',
      fetchedRef,
      '--',
    ]);
    const [commit = '', author = '', subject = ''] = fields.toString().trimEnd().split('\0');
    return { commit, subject: this.#sanitize(subject), author: this.#sanitize(author), ...branches };
  }

  async #download(setup: GitSetup, inForce: readonly Origin[]): Promise<Omit<Head, keyof Commit>> {
    const { git: url, place } = this.source;
    const list = ['ls-remote', '--symref', '--', url, 'HEAD', `refs/heads/${place.branch ?? '*'}`];
    const remote = parseRemote((await this.#output(list, setup, 'fetch')).toString());
    await this.#matchFormat(remote);
    const file = join(this.#dir, 'followed.json');
    if (place.branch !== undefined) await rm(file, { force: true });
    const branch = place.branch ?? (await followedBranch(remote, { url: place.url, file, inForce }));
    const refspec = `+${branch === detached ? 'HEAD' : `refs/heads/${branch}`}:${fetchedRef}`;
    const config = [...setup.config, ...noHousekeeping];
    await this.#output(['fetch', '--progress', '--no-tags', '--update-shallow', '--', url, refspec], {
      ...setup,
      config,
    });
    if (place.branch !== undefined) return {};
    const { defaultBranch = branch } = remote;
    return { fixedBranch: branch, ...(defaultBranch !== branch && { otherDefault: defaultBranch }) };
  }

  /** Repacks the clone if that is due, while fetches go on. Resolves with why it failed, if it did. */
  tidy(): Promise<string | undefined> {
    if (this.#tidying !== undefined) return this.#tidying.done;
    const stopper = new AbortController();
    const signal = AbortSignal.any([stopper.signal, ...(this.#signal ? [this.#signal] : [])]);
    // Packing the ref would lock it against a fetch.
    const setup = { cwd: '/', env: {}, config: ['gc.packRefs=false'], signal, idleMs: repackTimeoutMs };
    const done = this.#output(['gc', '--auto', '--quiet'], setup)
      .then(
        () => undefined,
        (cause: Error) => (signal.aborted ? undefined : `${this.#dir} was not repacked. ${cause.message}`),
      )
      .finally(() => {
        this.#tidying = undefined;
      });
    this.#tidying = { stopper, done };
    return done;
  }

  async #stopTidying(): Promise<void> {
    this.#tidying?.stopper.abort();
    await this.#tidying?.done;
  }

  /** Whether `id` is the commit `head` or one of its ancestors. */
  async contains(head: string, id: string): Promise<boolean> {
    const known = await this.#git(['rev-parse', '--verify', '--quiet', '--end-of-options', `${id}^{commit}`]);
    if (known.code !== 0) return false;
    return (
      (await this.#output(['rev-list', '-1', `${head}..${known.out.toString().trim()}`, '--'])).length === 0
    );
  }

  /** Says why `git verify-commit` rejects the commit. Undefined if it passes, or without --git-signers-from. */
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

  /** The files below `tree` that have one of the endings, in any case, and may contain `word`. */
  async search(tree: string, word: string, endings: readonly string[]): Promise<string[]> {
    // In UTF-16, there is a zero byte between the letters.
    const pattern = [...word].join('[^ -~]?');
    const { out } = await this.#git(
      ['grep', '--threads=1', '-alzE', pattern, tree, '--', ...endings.map((ending) => `:(icase)*${ending}`)],
      { cwd: '/', env: { GIT_LITERAL_PATHSPECS: '0' }, config: [] },
    );
    return out
      .toString()
      .split('\0')
      .flatMap((name) => name.slice(tree.length + 1) || []);
  }

  read(blob: string): Promise<Buffer> {
    return this.#output(['cat-file', 'blob', blob]);
  }

  /** Deletes the clone and returns true if `git fsck` fails, as after a power loss. The clone is only a cache. */
  async discardIfDamaged(): Promise<boolean> {
    await this.#stopTidying();
    if ((await this.#git(['fsck', '--progress', '--no-dangling'])).code === 0) return false;
    await rm(this.#dir, { recursive: true, force: true });
    return true;
  }

  async #create(format: 'sha1' | 'sha256'): Promise<void> {
    if (existsSync(join(this.#dir, 'objects/pack'))) return;
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    // Older versions of git refuse the flags for these.
    const env = { GIT_DEFAULT_HASH: format, GIT_DEFAULT_REF_FORMAT: 'files' };
    await this.#output(['init', '--bare', '--quiet', '--template='], { cwd: '/', env, config: [] });
  }

  /** Recreates the clone if the remote has another object format, since Git cannot fetch across formats. */
  async #matchFormat({ tips }: Remote): Promise<void> {
    const [id] = tips.values();
    const isSha256 = /objectformat = sha256/i.test(
      await readFile(join(this.#dir, 'config'), 'utf8').catch(() => ''),
    );
    if (id === undefined || isSha256 === (id.length === 64)) return;
    await this.#stopTidying();
    await rm(this.#dir, { recursive: true, force: true });
    await this.#create(isSha256 ? 'sha1' : 'sha256');
  }

  /**
   * Deletes locks and temporary files. Only this object runs git here, so they are stale unless `git gc` is running.
   */
  async #removeLeftovers(): Promise<void> {
    const files =
      this.#tidying === undefined ? await readdir(this.#dir, { recursive: true }) : [`${fetchedRef}.lock`];
    for (const file of files.filter((one) => leftover.test(one)))
      await rm(join(this.#dir, file), { recursive: true, force: true });
  }

  /** Masks, truncates and escapes a commit's text. Masking comes first, or half of a secret could remain. */
  #sanitize(text: string): string {
    const characters = [...this.#masker.mask(text.slice(0, 2_000))];
    return terminalText(characters.slice(0, 100).join('')) + (characters.length > 100 ? '…' : '');
  }

  async #output(args: readonly string[], setup?: GitSetup, step = args[0]): Promise<Buffer> {
    const { code, out, complaint } = await this.#git(args, setup);
    if (code === 0) return out;
    const remedy = remedies.find(([pattern]) => pattern.test(complaint))?.[1] ?? '';
    throw new UnderstudyError('StoreUnavailable', `git ${step} failed: ${complaint}. ${remedy}`.trimEnd());
  }

  #git(args: readonly string[], setup?: GitSetup): Promise<Exit> {
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => allowedEnv.test(name))),
      GIT_DIR: this.#dir,
      GIT_CONFIG_GLOBAL: '/dev/null',
      GIT_TERMINAL_PROMPT: '0',
      GIT_LITERAL_PATHSPECS: '1',
      ...setup?.env,
    };
    const config = [...settings, ...(setup?.config ?? [])].flatMap((setting) => ['-c', setting]);
    return runTool('git', [...config, ...args], { cwd: '/', signal: this.#signal, ...setup, env });
  }
}
