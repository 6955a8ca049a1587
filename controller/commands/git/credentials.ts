import { mkdir, rm, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { commandLine, flagOf } from '../../../reconcilers/facts/shell-word.ts';
import { resolveSecret } from '../../adapters/secrets/resolve-secret.ts';
import { attempt } from '../../ports/error-code.ts';
import type { Masker } from '../../ports/secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { type GitSource, transportOf } from './git-options.ts';
import { runTool, type ToolOptions } from './run-tool.ts';

export interface GitSetup extends Pick<ToolOptions, 'sent' | 'signal' | 'idleMs'> {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** Arguments of `git -c`. */
  readonly config: readonly string[];
}

type FileOption = Extract<keyof GitSource, `${string}From`>;

/** Hands keys and tokens to git. They are read anew for each call, and never appear in a command line. */
export class Credentials {
  readonly #source: GitSource;
  readonly #folder: string;
  readonly #masker: Masker | undefined;

  /** `folder` exists only during a call. It holds copies with the mode and the line ends that ssh demands. */
  constructor(source: GitSource, folder: string, masker?: Masker) {
    this.#source = source;
    this.#folder = folder;
    this.#masker = masker;
  }

  async during<T>(purpose: 'fetch' | 'verify', call: (setup: GitSetup) => Promise<T>): Promise<T> {
    const remove = (): Promise<void> => rm(this.#folder, { recursive: true, force: true });
    await remove();
    await mkdir(this.#folder, { mode: 0o700 });
    try {
      return await call(await (purpose === 'fetch' ? this.#prepareFetch() : this.#prepareVerify()));
    } finally {
      await remove();
    }
  }

  async #prepareFetch(): Promise<GitSetup> {
    if (['path', 'file'].includes(transportOf(this.#source.git))) return this.#prepareLocalFetch();
    const sent: string[] = [];
    const ssh = ['BatchMode=yes', 'StrictHostKeyChecking=yes', 'UpdateHostKeys=no', 'ControlPath=none'];
    const config = ['http.sslVerify=true', 'credential.helper='];
    if (await this.#copy('gitSshKeyFrom', 'key')) ssh.push('IdentityFile=key', 'IdentitiesOnly=yes');
    if (await this.#copy('gitKnownHostsFrom', 'known-hosts'))
      ssh.push('UserKnownHostsFile=known-hosts', 'GlobalKnownHostsFile=/dev/null');
    if (await this.#copy('gitCaFrom', 'ca')) config.push(`http.sslCAInfo=${join(this.#folder, 'ca')}`);
    const token = await this.#read('gitTokenFrom');
    if (token !== undefined) {
      const { origin, username } = new URL(this.#source.git);
      await this.#write('login', `${username === '' ? 'username=git\n' : ''}password=${token}`);
      sent.push(token, `${username || 'git'}:${token}`);
      // For this server only, so that a redirect does not get the token. `#` hides the argument that git appends.
      config.push(`credential.${origin}.helper=!cat login #`);
    }
    const env = { GIT_SSH_COMMAND: commandLine(['ssh', ...ssh.flatMap((option) => ['-o', option])]) };
    const user = transportOf(this.#source.git) === 'ssh' && (await this.#nameUser());
    return { cwd: this.#folder, env: { ...env, ...user }, config, sent };
  }

  /** OpenSSH refuses a uid without a name, as in a container. Returns the variables that give it one. */
  async #nameUser(): Promise<GitSetup['env']> {
    if (attempt(userInfo) !== undefined) return {};
    await this.#write('passwd', `understudy:x:${process.getuid?.()}:${process.getgid?.()}::/:/bin/sh`);
    return {
      LD_PRELOAD: 'libnss_wrapper.so',
      NSS_WRAPPER_PASSWD: join(this.#folder, 'passwd'),
      NSS_WRAPPER_GROUP: '/etc/group',
    };
  }

  /**
   * The named repository may have any owner. Only upload-pack opens it, which runs none of its hooks or commands unless
   * it fetches missing objects. Git does not pass `-c` on to upload-pack, so the setting needs a file.
   */
  async #prepareLocalFetch(): Promise<GitSetup> {
    await this.#write('config', '[safe]\ndirectory = *');
    const env = {
      GIT_CONFIG_GLOBAL: join(this.#folder, 'config'),
      GIT_NO_LAZY_FETCH: '1',
      GIT_ALLOW_PROTOCOL: 'file',
    };
    return { cwd: this.#folder, env, config: [] };
  }

  /** Builds SSH and GPG key rings that hold only the keys of --git-signers-from. */
  async #prepareVerify(): Promise<GitSetup> {
    const [cwd, text] = [this.#folder, (await this.#read('gitSignersFrom')) ?? ''];
    const pgpKey = /-----BEGIN PGP PUBLIC KEY BLOCK-----.*?-----END PGP PUBLIC KEY BLOCK-----/gs;
    // A line of allowed_signers begins with a principal, which a .pub file lacks.
    await this.#write('signers', text.replace(pgpKey, '').replace(/^(?=\S+ AAAA)/gm, '* '));
    await this.#write('gpg.conf', 'no-autostart');
    // Git puts the signature into a temporary file, and a container's /tmp may be read-only.
    const env = { GNUPGHOME: cwd, TMPDIR: cwd };
    const pgpKeys = text.match(pgpKey);
    if (pgpKeys !== null) {
      await this.#write('keys.asc', pgpKeys.join('\n'));
      const { code, complaint } = await runTool('gpg', ['--batch', '--import', 'keys.asc'], {
        cwd,
        env: { PATH: process.env.PATH, ...env },
      });
      if (code !== 0) throw new UnderstudyError('SecretUnavailable', `--git-signers-from: ${complaint}.`);
    }
    const config = [`gpg.ssh.allowedSignersFile=${join(cwd, 'signers')}`];
    return { cwd, env: { ...env, ...(await this.#nameUser()) }, config };
  }

  async #read(option: FileOption): Promise<string | undefined> {
    const file = this.#source[option];
    if (file === undefined) return undefined;
    const secret = await resolveSecret(
      { file },
      { field: flagOf(option) },
      { folder: '.', env: process.env },
    );
    if (option === 'gitTokenFrom') this.#masker?.add(secret);
    return secret.reveal().replaceAll('\r\n', '\n').trim();
  }

  async #copy(option: FileOption, name: string): Promise<boolean> {
    const text = await this.#read(option);
    if (text !== undefined) await this.#write(name, text);
    return text !== undefined;
  }

  #write(name: string, text: string): Promise<void> {
    return writeFile(join(this.#folder, name), `${text}\n`, { mode: 0o600 });
  }
}
