import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Violation } from '../explore.ts';
import type { Mutant } from './mutant.ts';

export interface Hunt {
  readonly name: string;
  /** The first rule that it was seen to break, and how; nothing: it lives. */
  readonly caught?: Violation;
  /** It could not be built or run, or broke another rule than the one that it is to break. */
  readonly failure?: string;
}

const prey = join(import.meta.dirname, 'prey.ts');

/** Runs the checker on a planner with this fault built in, in a process of its own. */
export async function huntMutant({ name, breaks }: Mutant): Promise<Hunt> {
  const child = spawn(process.execPath, [prey, name], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, code] = await Promise.all([
    text(child.stdout),
    new Promise<number | null>((resolve) => child.once('close', resolve)),
  ]);
  if (code !== 0) return { name, failure: `could not be run (exit code ${code})` };
  const found = JSON.parse(output) as Violation[];
  const caught = found.find(({ invariant }) => invariant === breaks);
  if (caught !== undefined) return { name, caught };
  const [other] = found;
  return other === undefined
    ? { name }
    : { name, failure: `is to break ${breaks}, and broke ${other.message}` };
}
