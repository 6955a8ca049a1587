import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The value of a top-level numeric constant. It is read from the text, so that a module need not export it for the docs. */
export function constantOf(root: string, file: string, name: string): number {
  const declaration = new RegExp(`^(?:export )?const ${name}(?:: number)? = ([\\d_]+);$`, 'm');
  const digits = declaration.exec(readFileSync(join(root, file), 'utf8'))?.[1];
  if (digits === undefined)
    throw new Error(`${file} has no numeric constant ${name}: update test/docs/reference/pages/limits.ts`);
  return Number(digits.replaceAll('_', ''));
}
