/**
 * Run by .ci/proof in the root of a checkout, as: main.ts WORKING_TREE [COMMIT]. Prints a line for each stage: its name,
 * a key for its inputs, a key for the product, when --all runs it, and which inputs differ from the commit.
 */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { commandOf, fingerprintsOf, productOf, table } from './fingerprints.ts';
import { onlyIfChanged, StageInputs } from './stage-inputs.ts';
import { parseStages } from './stage-table.ts';

const keyOf = (value: object): string => hash('sha256', JSON.stringify(value)).slice(0, 16);

function printStages(tree: string, commit: string): void {
  const now = fingerprintsOf(tree);
  const before = commit === '' ? new Map<string, string>() : fingerprintsOf(commit);
  const changed = [...new Set([...now.keys(), ...before.keys()])].filter(
    (path) => now.get(path) !== before.get(path),
  );
  const product = keyOf(productOf(tree));
  const inputs = new StageInputs(process.cwd(), now.keys());
  for (const stage of parseStages(readFileSync(table, 'utf8'))) {
    const dependsOn = inputs.of(stage);
    const isInput = (path: string): boolean => path === commandOf(stage.name) || dependsOn(path);
    const [first = '', ...others] = changed.filter(isInput);
    const reason = others.length === 0 ? first : `${first} and ${others.length} more`;
    const rule = stage.inputs.includes(onlyIfChanged) ? onlyIfChanged : 'always';
    console.log(stage.name, keyOf([...now].filter(([path]) => isInput(path))), product, rule, reason);
  }
}

try {
  printStages(process.argv[2] ?? '', process.argv[3] ?? '');
} catch (error) {
  console.error(`${table}: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 2;
}
