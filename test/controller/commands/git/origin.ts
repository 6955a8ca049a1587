import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { groupManifest } from '../../../support/redis/group-manifest.ts';

/** A repository to follow, in a temporary folder. */
export class Origin {
  readonly root = mkdtempSync(join(tmpdir(), 'understudy git-'));
  readonly url = join(this.root, 'origin');

  constructor(...flags: string[]) {
    mkdirSync(this.url);
    this.git('init', '--initial-branch=main', ...flags);
    this.git('config', 'user.name', 'Test');
    this.git('config', 'user.email', 'test@example.org');
  }

  run(program: string, ...args: string[]): string {
    const env = { PATH: process.env.PATH, HOME: this.root, GNUPGHOME: this.root };
    return execFileSync(program, args, { cwd: this.url, env, stdio: 'pipe' }).toString().trim();
  }

  git(...args: string[]): string {
    return this.run('git', ...args);
  }

  /** Writes a file beside the repository. */
  file(name: string, text: string | Buffer): string {
    const file = join(this.root, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  }

  sshKey(name: string): string {
    this.run('ssh-keygen', '-t', 'ecdsa', '-N', '', '-f', join(this.root, name));
    return join(this.root, name);
  }

  /** null deletes a file. Returns the commit's ID. */
  commit(files: Record<string, string | Buffer | null>, subject = 'Change', ...flags: string[]): string {
    for (const [name, text] of Object.entries(files))
      if (text === null) rmSync(join(this.url, name));
      else this.file(`origin/${name}`, text);
    this.git('add', '--all');
    this.git('commit', '--allow-empty', '--message', subject, ...flags);
    return this.git('rev-parse', 'HEAD');
  }

  remove(): void {
    if (existsSync(join(this.root, 'pubring.kbx'))) this.run('gpgconf', '--kill', 'gpg-agent');
    rmSync(this.root, { recursive: true, force: true, maxRetries: 5 });
  }
}

export const nodesAt = (port: number, names = 'abc') =>
  [...names].map((name, at) => ({ name, redis: { host: '127.0.0.1', port: port + at } }));

export const groupText = (spec: object = {}, name = 'one'): string =>
  stringify(groupManifest(name, { primary: 'a', nodes: nodesAt(name === 'one' ? 1 : 11), ...spec }));
