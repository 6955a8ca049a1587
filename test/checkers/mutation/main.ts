import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { optionsOf, runChecker, UsageError } from '../../support/world/checker-arguments.ts';
import { allMutants, markedFiles } from './all-mutants.ts';
import { mutate } from './mutate.ts';

const usage = `node test/checkers/mutation/main.ts [--apply NAME]
Lists the mutants, or writes one into the working tree. git diff shows it, and git restore removes it.`;

await runChecker(usage, () => {
  const { apply } = optionsOf({ apply: { type: 'string' } });
  if (apply === undefined) {
    for (const { name } of allMutants) console.log(name);
    return 0;
  }
  const mutant = allMutants.find(({ name }) => name === apply);
  if (mutant === undefined) throw new UsageError(`--apply: there is no mutant "${apply}"`);
  for (const { path, text } of markedFiles) {
    const mutated = mutate(text, mutant.mutation);
    if (mutated === text) continue;
    writeFileSync(join(import.meta.dirname, '../../..', path), mutated);
    console.log(path);
  }
  return 0;
});
