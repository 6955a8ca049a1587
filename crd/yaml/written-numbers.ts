/* Keeps fence agent parameters as they are written: YAML would read `plug: 1.10` as 1.1, which is another outlet. */

import { type Document, isScalar, visit } from 'yaml';
import { isRecord, listAt, valueAt } from '../partial-check.ts';
import type { Path } from '../problem.ts';
import { isQuantity, plainParameters, valuePattern } from '../spec/fence-agent-rules.ts';

/** The paths of the fence agent parameters that are names, but were parsed as numbers. */
export function numbersForNames(group: unknown): Path[] {
  return listAt(group, 'spec', 'nodes').flatMap((_node, index) => {
    const path = ['spec', 'nodes', index, 'fence', 'agent', 'parameters'];
    const parameters = valueAt(group, ...path);
    return Object.entries(isRecord(parameters) ? parameters : {})
      .filter(
        ([name, value]) => typeof value === 'number' && plainParameters.includes(name) && !isQuantity(name),
      )
      .map(([name]) => [...path, name]);
  });
}

/**
 * Restores those numbers in `group` to their source text, where it differs, and returns their paths. Mutates
 * `document`.
 */
export function restoreWrittenNumbers(group: unknown, document: Document.Parsed, root: Path): Path[] {
  const paths = numbersForNames(group);
  if (paths.length === 0) return [];
  visit(document, (key, node) => {
    if (key === 'key' || !isScalar(node) || typeof node.value !== 'number' || node.tag !== undefined) return;
    const { source = '' } = node;
    if (source !== String(node.value) && valuePattern.test(source)) node.value = source;
  });
  // A second conversion resolves aliases and merge keys as the first did.
  const written: unknown = document.toJS({ maxAliasCount: -1 });
  return paths.filter((path) => {
    const text = valueAt(written, ...root, ...path);
    const parameters = valueAt(group, ...path.slice(0, -1)) as object;
    return typeof text === 'string' && Reflect.set(parameters, String(path.at(-1)), text);
  });
}
