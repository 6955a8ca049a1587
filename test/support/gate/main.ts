/**
 * Run by .ci/proof in the root of a checkout, as: main.ts WORKING_TREE [COMMIT]. Prints a line for each stage: its name,
 * a key for its inputs, a key for the product, when --all runs it, and which inputs differ from the commit.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { commandOf, fingerprintsOf, isProduct, table } from './fingerprints.ts';
import { onlyIfChanged, StageInputs } from './stage-inputs.ts';
import { parseStages } from './stage-table.ts';

function printStages(tree: string, commit: string): void {
  const now = fingerprintsOf(tree);
  const before = commit === '' ? new Map<string, string>() : fingerprintsOf(commit);
  const changed = [...new Set([...now.keys(), ...before.keys()])].filter(
    (path) => now.get(path) !== before.get(path),
  );
  const keyOf = (counts: (path: string) => boolean): string =>
    createHash('sha256')
      .update(JSON.stringify([...now].filter(([path]) => counts(path))))
      .digest('hex')
      .slice(0, 16);
  const product = keyOf(isProduct);
  const inputs = new StageInputs(process.cwd(), now.keys());
  for (const stage of parseStages(readFileSync(table, 'utf8'))) {
    const dependsOn = inputs.of(stage);
    const isInput = (path: string): boolean => path === commandOf(stage.name) || dependsOn(path);
    const [first = '', ...others] = changed.filter(isInput);
    const reason = others.length === 0 ? first : `${first} and ${others.length} more`;
    const rule = stage.inputs.includes(onlyIfChanged) ? onlyIfChanged : 'always';
    console.log(stage.name, keyOf(isInput), product, rule, reason);
  }
}

try {
  printStages(process.argv[2] ?? '', process.argv[3] ?? '');
} catch (error) {
  console.error(`${table}: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 2;
}
