import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Command } from 'commander';

export interface Build {
  readonly out: string;
  readonly scratch: string;
  readonly fast: boolean;
  /** The image's repository, without a tag. */
  readonly image: string;
  readonly baseImage: string;
  readonly program: Command;
}

export const repository: string = join(import.meta.dirname, '../..');

export const source = (path: string): string => readFileSync(join(repository, path), 'utf8');

export const manifest: Readonly<Record<'name' | 'version' | 'description' | 'license', string>> = JSON.parse(
  source('package.json'),
);

/** Runs a program in the repository and returns its stdout. A failure throws with its stderr. */
export function run(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  return execFileSync(program, args, {
    cwd: repository,
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 2 ** 26,
    env: { ...process.env, ...env },
  });
}

export function write(file: string, content: string | Buffer, mode = 0o644): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content, { mode });
}

function lastCommit(format: string, variable: string): string {
  try {
    return run('git', ['log', '-1', `--format=${format}`]).trim();
  } catch (cause) {
    throw new Error(`${repository} is not a Git checkout. Set ${variable}.`, { cause });
  }
}

/** Returns the timestamp for all artifacts: that of the last commit, so that a rebuild gives the same bytes. */
export const releaseDate = (): Date =>
  new Date(1000 * Number(process.env.SOURCE_DATE_EPOCH ?? lastCommit('%ct', 'SOURCE_DATE_EPOCH')));

export function maintainer(): string {
  const { DEBFULLNAME: name, DEBEMAIL: address } = process.env;
  return `${name || lastCommit('%an', 'DEBFULLNAME')} <${address || lastCommit('%ae', 'DEBEMAIL')}>`;
}
