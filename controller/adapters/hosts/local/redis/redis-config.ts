import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Leftover } from '../../../../../reconcilers/doctor/examined-group.ts';
import type { RoleAtStart } from '../../../../ports/host.ts';
import { shippedFile } from '../../../../ports/shipped-files.ts';
import { leftoversIn, roleAtStartIn } from '../../ssh/config-report.ts';
import type { UnitDefinition } from '../unit-file.ts';

/** The unit that runs Redis on the local host. Callers omit it if something else runs Redis. */
export type RedisUnit = Pick<UnitDefinition, 'command' | 'workingDirectory'>;

/** Reads from redis.conf and the command line the `replicaof` that Redis would start with. */
export async function roleAtStart(file: string, unit?: RedisUnit): Promise<RoleAtStart | undefined> {
  return roleAtStartIn((await runReader('print_declarations', file, unit)) ?? []);
}

/** Lists side effects of CONFIG REWRITE (see `leftoverKinds`) in the file `named`, or else the one in the command. */
export async function configLeftovers(named?: string, unit?: RedisUnit): Promise<Leftover[] | undefined> {
  const file =
    named ??
    unit?.command.find((word, at, all) => all[at - 1]?.endsWith('-server') || word.endsWith('.conf'));
  return file === undefined ? undefined : leftoversIn((await runReader('print_leftovers', file, unit)) ?? []);
}

const script = `set -uf; root='' parts=$0; . "$parts/coreutils.sh"
for part in config declarations leftovers; do . "$parts/redis-$part.sh"; done; "$@"`;

/** Runs a config-parsing shell function of deploy/node, so that local and SSH hosts read redis.conf alike. */
export async function runReader(name: string, file: string, unit?: RedisUnit): Promise<string[] | undefined> {
  const env = {
    PATH: `${process.env.PATH ?? '/usr/local/bin'}:/usr/bin:/bin`,
    LC_ALL: 'C',
    config_options: optionsOf(file, unit?.command ?? []),
    ...(unit && { config_user: String(process.getuid?.()) }),
    ...(unit?.command[1] === file && { config_directory: unit.workingDirectory }),
  };
  try {
    const args = ['-c', script, shippedFile('deploy/node'), name, file];
    const { stdout } = await promisify(execFile)('/bin/sh', args, { env, cwd: '/' });
    return stdout.split('\n').filter((line) => line !== '');
  } catch {
    return undefined;
  }
}

/** Converts the command's options to config lines, as Redis does. `#unread` tells the parser that some are unknown. */
function optionsOf(file: string, command: readonly string[]): string {
  const isKnown = command[1] === file && !command.some((word) => word.includes('$'));
  const args = command.map((word) => (word.startsWith('--') ? `\n${word.slice(2)}` : JSON.stringify(word)));
  return [...args.join(' ').split('\n').slice(1), ...(isKnown ? [] : ['"#unread" -'])].join('\n');
}
