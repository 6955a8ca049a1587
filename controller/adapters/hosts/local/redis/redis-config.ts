import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Leftover } from '../../../../../reconcilers/doctor/examined-group.ts';
import type { RoleAtStart } from '../../../../ports/host.ts';
import { shippedFile } from '../../../../ports/shipped-files.ts';
import { leftoversIn, roleAtStartIn } from '../../ssh/config-report.ts';
import type { UnitDefinition } from '../unit-file.ts';

/** How the local host runs Redis. Callers pass none if something else runs it. */
export type RedisUnit = Pick<UnitDefinition, 'command' | 'workingDirectory'>;

export async function roleAtStart(file: string, unit?: RedisUnit): Promise<RoleAtStart | undefined> {
  return roleAtStartIn((await runReader('print_declarations', file, unit)) ?? []);
}

export async function configLeftovers(named?: string, unit?: RedisUnit): Promise<Leftover[] | undefined> {
  const file =
    named ??
    unit?.command.find((word, at, all) => all[at - 1]?.endsWith('-server') || word.endsWith('.conf'));
  return file === undefined ? undefined : leftoversIn((await runReader('print_leftovers', file, unit)) ?? []);
}

const script = `set -uf; root='' parts=$0; . "$parts/coreutils.sh"
for part in config declarations leftovers; do . "$parts/redis-$part.sh"; done; "$@"`;

/** Runs a function of the node script, so that both kinds of host read a file alike. */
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

/** The command line as lines of a config file, which is how Redis reads it. */
function optionsOf(file: string, command: readonly string[]): string {
  const isKnown = command[1] === file && !command.some((word) => word.includes('$'));
  const args = command.map((word) => (word.startsWith('--') ? `\n${word.slice(2)}` : JSON.stringify(word)));
  return [...args.join(' ').split('\n').slice(1), ...(isKnown ? [] : ['"#unread" -'])].join('\n');
}
