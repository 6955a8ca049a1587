import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ControllerProcess } from '../../support/controller/controller-process.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';

const repository = join(import.meta.dirname, '../../..');
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** A non-root user with an empty home, the machine's own Node and npm, Redis, and nothing of this checkout on PATH. */
export class UserMachine {
  readonly home: string = mkdtempSync(join(tmpdir(), 'understudy-package-'));
  readonly #env: NodeJS.ProcessEnv;

  constructor() {
    const bin = join(this.home, 'bin');
    mkdirSync(bin);
    symlinkSync(realpathSync(redisBinary()), join(bin, 'redis-server'));
    const path = (process.env.PATH ?? '')
      .split(':')
      .filter((folder) => !folder.includes('node_modules') && !folder.startsWith(repository));
    const inherited = Object.entries(process.env).filter(([name]) =>
      /proxy$|^NODE_EXTRA_CA_CERTS$|^SSL_CERT_/i.test(name),
    );
    const PATH = [bin, ...path].join(':');
    const node = execFileSync('node', ['-p', 'process.execPath'], { env: { PATH }, encoding: 'utf8' }).trim();
    this.#env = {
      ...Object.fromEntries(inherited),
      PATH,
      HOME: this.home,
      npm_config_registry: execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim(),
      // ssh2 compiles optional add-ons. Without this, node-gyp would download Node's headers.
      npm_config_nodedir: dirname(dirname(node)),
      npm_config_prefer_offline: 'true',
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
    };
    this.#own(this.home);
  }

  /** Commits the files of the working tree to a new repository, and returns its folder. */
  async clone(): Promise<string> {
    const folder = join(this.home, 'source');
    const listed = execFileSync('git', ['ls-files', '-zco', '--exclude-standard'], {
      cwd: repository,
      encoding: 'utf8',
    });
    for (const path of listed.split('\0'))
      if (path !== '' && existsSync(join(repository, path)))
        cpSync(join(repository, path), join(folder, path), { recursive: true, verbatimSymlinks: true });
    this.#own(folder);
    const commit =
      'git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm source';
    await this.run(['sh', '-c', commit], folder);
    return folder;
  }

  /** Writes the files into a new folder of the user, and returns that folder. */
  folderWith(files: Readonly<Record<string, string>>): string {
    const folder = mkdtempSync(join(this.home, 'work-'));
    for (const [name, content] of Object.entries(files))
      writeFileSync(join(folder, name), content, { mode: 0o600 });
    this.#own(folder);
    return folder;
  }

  start(command: readonly string[], cwd: string = this.home): ControllerProcess {
    return new ControllerProcess([], { command, spawn: { cwd, env: this.#env, ...user } });
  }

  /** Resolves to stdout. Rejects with all output unless the command exits with 0. */
  async run(argv: readonly string[], cwd?: string): Promise<string> {
    const { code, out, err } = await this.start(argv, cwd).ended;
    assert.equal(code, 0, `${argv.join(' ')}\n${out}${err}`);
    return out;
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }

  #own(folder: string): void {
    if (user !== undefined) execFileSync('chown', ['-hR', `${user.uid}:${user.gid}`, folder]);
  }
}
