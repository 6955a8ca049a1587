import { type Document, isAlias, isMap, isScalar, isSeq, type Node, type Pair, visit } from 'yaml';
import { didYouMean } from '../nearest-name.ts';
import type { Violation } from './limits.ts';

const needsQuotes =
  'a value that begins with * is an alias in YAML: put it in quotes, such as "*/15 * * * *"';

/** The first alias without an anchor. Its name is not repeated, since it may be an unquoted password. */
export function unresolvedAlias(document: Document.Parsed): Violation | undefined {
  const anchors = new Set<string>();
  let found: Violation | undefined;
  visit(document, {
    Node: (_key, node) => {
      if (node.anchor !== undefined) anchors.add(node.anchor);
      if (!isAlias(node) || anchors.has(node.source)) return undefined;
      const message = /^[\w-]{1,100}$/.test(node.source)
        ? `this alias (*name) has no anchor (&name) above it. Fix the name, or put the value in quotes.${didYouMean(node.source, [...anchors])}`
        : needsQuotes;
      found = { offset: node.range?.[0] ?? 0, message };
      return visit.BREAK;
    },
  });
  return found;
}

const isMergeKey = ({ key }: Pair): boolean => isScalar(key) && typeof key.value === 'symbol';

/** The first merge key whose value is not a map or a list of maps. */
export function invalidMerge(document: Document.Parsed): Violation {
  const resolved = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  let found: Violation = { offset: 0, message: 'not valid YAML: a value does not fit its tag' };
  visit(document, {
    Pair: (_key, pair) => {
      if (!isMergeKey(pair)) return undefined;
      const value = resolved(pair.value);
      if ((isSeq(value) ? value.items.map(resolved) : [value]).every(isMap)) return undefined;
      const offset = (pair.key as Node).range?.[0] ?? 0;
      found = { offset, message: 'a merge key needs a map or a list of maps, such as <<: *defaults' };
      return visit.BREAK;
    },
  });
  return found;
}
