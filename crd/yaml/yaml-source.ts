import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseAllDocuments,
  visit,
  type YAMLError,
} from 'yaml';
import { attempt } from '../attempt.ts';
import { didYouMean } from '../nearest-name.ts';
import { valueAt } from '../partial-check.ts';
import type { Path } from '../problem.ts';
import { exceededExpansion, exceededLimit, type Violation } from './limits.ts';
import { restoreWrittenNumbers } from './written-numbers.ts';

interface Position {
  readonly line: number;
  readonly column: number;
}

interface YamlFault extends Position {
  readonly message: string;
}

interface YamlSource {
  readonly ok: true;
  readonly value: unknown;
  /** The paths where YAML parses a number, but `value` has the source text instead. */
  readonly unquoted: readonly Path[];
  /** The place of a field's name or list entry. If it is missing: the place of its nearest existing parent. */
  locate(path: Path): Position;
}

export type YamlReading = YamlSource | { readonly ok: false; readonly faults: readonly YamlFault[] };

/** Our own messages for syntax errors. Those of the YAML package may quote the file, which may contain secrets. */
const messages: Readonly<Record<string, string>> = {
  DUPLICATE_KEY: 'this name stands twice in the same map: put what belongs together under one of them',
  TAB_AS_INDENT: 'a tab: YAML is indented with spaces only',
  BAD_ALIAS:
    'an alias (*name) without its anchor (&name); put the text in quotes if it is meant to begin with *',
  BAD_INDENT: 'the indentation does not fit the lines before it, or a bracket or quote there is not closed',
  MISSING_CHAR: 'a quote, bracket, comma or colon is missing here or before',
  MULTILINE_IMPLICIT_KEY: 'a name ends within its line with a colon: is one missing here?',
  BLOCK_AS_IMPLICIT_KEY:
    'two values on one line, or the indentation does not fit: put the text in quotes if it has a colon',
  TAG_RESOLVE_FAILED:
    'a tag (!name) that means nothing here; put the text in quotes if it is meant to begin with !',
  BAD_SCALAR_START: 'no text may begin with this character: put it in quotes',
  BAD_DQ_ESCAPE: 'an escape (\\…) that is not known; use single quotes for a text with backslashes',
  UNEXPECTED_TOKEN: 'something stands here that cannot: look for a stray bracket, quote or indentation',
  KEY_OVER_1024_CHARS: 'a name of more than 1024 characters',
};

// After any other error the parser misreads the rest of the text, and further errors would only confuse.
const nonFatalCodes: readonly string[] = [
  'DUPLICATE_KEY',
  'BAD_ALIAS',
  'TAG_RESOLVE_FAILED',
  'BAD_DQ_ESCAPE',
];

function worthReporting(errors: readonly YAMLError[]): readonly YAMLError[] {
  const sorted = [...errors].sort((a, b) => a.pos[0] - b.pos[0]);
  const fatal = sorted.findIndex(({ code }) => !nonFatalCodes.includes(code));
  return fatal < 0 ? sorted : sorted.slice(0, fatal + 1);
}

const violationOf = ({ code, pos: [offset] }: YAMLError): Violation => ({
  offset,
  message: messages[code] ?? `not valid YAML (${code})`,
});

/** Returns a function that gives the line and column of an offset in the text. */
function positionsIn(text: string): (offset: number) => Position {
  const counter = new LineCounter();
  counter.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) counter.addNewLine(index + 1);
  return (offset) => {
    const { line, col } = counter.linePos(offset);
    return { line, column: col };
  };
}

/** The offset of a path in the text, or of its nearest existing parent. */
function offsetOf(document: Document.Parsed, path: Path): number {
  let node: unknown = document.contents;
  let offset = document.contents?.range?.[0] ?? 0;
  for (const key of path) {
    if (isAlias(node)) node = node.resolve(document);
    if (isMap(node)) {
      const pair = node.items.find(
        (item) => String(isScalar(item.key) ? item.key.value : item.key) === String(key),
      );
      if (pair === undefined) return offset;
      if (isScalar(pair.key) || isCollection(pair.key)) offset = pair.key.range?.[0] ?? offset;
      node = pair.value;
    } else if (isSeq(node) && typeof key === 'number' && key < node.items.length) {
      node = node.items[key];
      const range = (node as { range?: [number, number, number] | null } | null)?.range;
      offset = range?.[0] ?? offset;
    } else return offset;
  }
  return offset;
}

function failure(text: string, ...violations: readonly Violation[]): YamlReading {
  const positionAt = positionsIn(text);
  return { ok: false, faults: violations.map(({ offset, message }) => ({ ...positionAt(offset), message })) };
}

/** Where the group is in a document: `kubectl get -o yaml` wraps it in a List. */
export function groupPath(document: Document.Parsed): Path {
  return ['List', 'FailoverGroupList'].some((kind) => kind === document.get('kind')) ? ['items', 0] : [];
}

function readDocument(text: string, document: Document.Parsed): YamlReading {
  const bomb = exceededExpansion(document);
  if (bomb !== undefined) return failure(text, bomb);
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: -1 });
  } catch {
    return failure(text, invalidMerge(document));
  }
  const root = groupPath(document);
  const offset = offsetOf(document, root);
  const items = valueAt(value, 'items');
  const count = Array.isArray(items) ? items.length : 0;
  if (root.length > 0 && count !== 1)
    return failure(text, {
      offset,
      message: `a List with ${count} items: put each group into a file of its own`,
    });
  if (!isMap(document.getIn(root, true)))
    return failure(text, { offset, message: 'must be a map with apiVersion, kind, metadata and spec' });
  const positionAt = positionsIn(text);
  const locate = (path: Path): Position => positionAt(offsetOf(document, [...root, ...path]));
  const group = valueAt(value, ...root);
  return { ok: true, value: group, unquoted: restoreWrittenNumbers(group, document, root), locate };
}

/**
 * Looks in an invalid text for a cause, such as a Git conflict marker, that would be reported as an unrelated mistake.
 */
export function hiddenCause(text: string): YamlFault | undefined {
  const causes: readonly (readonly [RegExp, string])[] = [
    [/\0/, 'binary data: save the file as UTF-8, or as UTF-16 with a byte order mark'],
    [/^[^\r\n]*\r[^\n]+$/, 'lines end with CR alone: save the file with LF or CRLF line ends'],
    [/^```/m, 'a Markdown code fence: remove this line'],
    [/^[ -]*\w+:\u00a0/m, 'a non-breaking space after the colon: use an ordinary space'],
    [/^<{7} /m, 'a Git conflict marker: resolve the conflict'],
    [
      /^ *\u00a0[\u00a0 -]*\w+:/m,
      'a non-breaking space, as pasted from a web page: indent with ordinary spaces',
    ],
  ];
  const [found] = causes.filter(([pattern]) => pattern.test(text));
  return found && { ...positionsIn(text)(text.search(found[0])), message: found[1] };
}

/** Parses a text into its documents, leaving out those with nothing in them. Throws RangeError on absurd nesting. */
export function yamlDocuments(text: string, { keepSourceTokens = false } = {}): readonly Document.Parsed[] {
  const documents = parseAllDocuments(text, {
    merge: true,
    prettyErrors: false,
    logLevel: 'silent',
    keepSourceTokens,
  });
  // For an empty text the package returns a list that is not an array.
  return [...documents].filter(({ contents, errors }) => {
    const isEmpty =
      contents === null || (isScalar(contents) && contents.value === null && contents.source === '');
    return !isEmpty || errors.length > 0;
  });
}

/** Reads a text that must hold exactly one YAML map. Never throws; every syntax error is reported with its place. */
export function readYaml(text: string): YamlReading {
  const limit = exceededLimit(text);
  if (limit !== undefined) return failure(text, limit);
  const documents = attempt(() => yamlDocuments(text));
  if (documents === undefined)
    return failure(text, { offset: 0, message: 'nested too deeply or too large to be read' });
  const [first, second] = documents;
  if (first === undefined)
    return failure(text, { offset: 0, message: 'the file is empty: it must hold one FailoverGroup' });
  const errors = documents.flatMap((document) => [...document.errors, ...document.warnings]);
  const alias = unresolvedAlias(first);
  if (alias !== undefined && errors.every(({ pos }) => pos[0] >= alias.offset)) return failure(text, alias);
  if (errors.length > 0) return failure(text, ...worthReporting(errors).map(violationOf));
  if (second !== undefined) {
    const offset = second.contents?.range?.[0] ?? second.range[0];
    return failure(text, { offset, message: 'a second document: put each group into a file of its own' });
  }
  return readDocument(text, first);
}

const needsQuotes =
  'a value that begins with * is an alias in YAML: put it in quotes, such as "*/15 * * * *"';

/** The first alias without an anchor. Its name is not repeated, since it may be an unquoted password. */
function unresolvedAlias(document: Document.Parsed): Violation | undefined {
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
function invalidMerge(document: Document.Parsed): Violation {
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
