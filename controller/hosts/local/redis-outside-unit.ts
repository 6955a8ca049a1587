import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { answersPlainly } from '../../redis/transport/port-checks.ts';
import type { UnitDefinition } from './unit-file.ts';

const timeoutMs = 300;

/** Whether a Redis answers on the port that this stopped unit names: somebody has started it by hand. */
export async function answersOutsideUnit({ command, workingDirectory }: UnitDefinition): Promise<boolean> {
  const [, file = ''] = command;
  const config = await readFile(resolve(workingDirectory, file), 'utf8').catch(() => '');
  const text = `${config}\n${command.join(' ').replaceAll(' --', '\n')}`;
  const setting = (name: string): string | undefined =>
    [...text.matchAll(new RegExp(`^\\s*${name}\\s+-?([\\w.:]+)`, 'gm'))].at(-1)?.[1];
  const endpoint = { host: setting('bind') ?? '127.0.0.1', port: Number(setting('port')) };
  return endpoint.port > 0 && answersPlainly(endpoint, AbortSignal.timeout(timeoutMs));
}
