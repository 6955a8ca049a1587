import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { userRoot } from './state-dir.ts';

export const localFile = './failovergroup.yaml';
/** Where the controller runs as a service, its groups are here (docs/two-hosts.md). */
export const serviceFolder = '/var/lib/understudy-controller';
/** With this file, the database replaces the service's folder of groups, for the service and the commands alike. */
export const serviceDatabaseFile = '/etc/understudy/store-url';

/** Where `run --git` keeps its groups without --file. */
export const gitFolder = (stateDir: string | undefined): string =>
  resolve(stateDir || userRoot(), 'git-groups');

/** The file to use when --file is not given, so that an operator on call need not know the path. */
export function defaultFile(
  env: NodeJS.ProcessEnv,
  stateDir: string | undefined = env.UNDERSTUDY_STATE_DIR,
): string {
  if (env.UNDERSTUDY_FILE !== undefined && env.UNDERSTUDY_FILE !== '') return env.UNDERSTUDY_FILE;
  const usual = [localFile, serviceFolder];
  const places = stateDir ? [gitFolder(stateDir), ...usual] : [...usual, gitFolder(undefined)];
  return places.find(existsSync) ?? localFile;
}

/** The file or folder that a command without flags opens in this shell. Empty if it opens a database. */
export function defaultPath(): string {
  const path = resolve(defaultFile(process.env));
  const usesDatabase = path === serviceFolder && existsSync(serviceDatabaseFile);
  return process.env.UNDERSTUDY_DATABASE_FROM || usesDatabase ? '' : path;
}

/**
 * Returns the flags with which a printed command selects this file's group. `implicitPath`: what commands open without
 * flags. `inFolder`: the flags that select the group within its folder. If absent, the file is named with --file.
 */
export function optionsForFile(
  file: string,
  implicitPath: string = defaultPath(),
  inFolder?: readonly string[],
): readonly string[] {
  if (file === implicitPath) return [];
  return (dirname(file) === implicitPath ? inFolder : undefined) ?? ['--file', file];
}

/** The flags that select a group among `count` documents. */
export const optionsAmong = (count: number, name: string): readonly string[] =>
  count > 1 ? ['--group', name] : [];
