import { parseSync } from 'oxc-parser';

/**
 * A fault to build into production code: an edit for each named `safeguard:` marker (see README.md). An edit is
 * `remove`, a new value for the marked code, or `PATTERN -> REPLACEMENT`. It names no identifier of the source.
 */
export type Mutation = Readonly<Record<string, string>>;

export const remove = '';

export interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

/** The code that each `$name` of a pattern stands for. */
type Bindings = Map<string, SyntaxNode>;

const isNode = (value: unknown): value is SyntaxNode =>
  typeof value === 'object' && value !== null && 'type' in value;
const childrenOf = (node: object): SyntaxNode[] => Object.values(node).flat().filter(isNode);

/** Parents come before their children. */
export const nodesIn = (node: object): SyntaxNode[] =>
  childrenOf(node).flatMap((child) => [child, ...nodesIn(child)]);

export function parse(source: string) {
  const { program, comments, errors } = parseSync('source.ts', source, { preserveParens: false });
  if (errors[0] !== undefined) throw new SyntaxError(`${errors[0].message} in: ${source.slice(0, 200)}`);
  return { nodes: nodesIn(program), comments };
}

/** The code before a comment in `const f = () => a && b` is `b`, although the whole declaration ends there too. */
function lastOperand(node: SyntaxNode): SyntaxNode {
  const { type, init, right } = node;
  if (type === 'LogicalExpression' && isNode(right)) return right;
  if (type !== 'VariableDeclarator' || !isNode(init)) return node;
  return lastOperand(isNode(init.body) ? init.body : init);
}

/** A line comment marks the statement below it, and a block comment marks the code before it. */
export function markersIn(source: string): { name: string; node: SyntaxNode }[] {
  if (!source.includes('safeguard:')) return [];
  const { nodes, comments } = parse(source);
  return comments.flatMap(({ type, value, start, end }) => {
    const name = /^\s*safeguard: (\S+)\s*$/.exec(value)?.[1];
    if (name === undefined) return [];
    const codeEnd = source.slice(0, start).trimEnd().length;
    const node = nodes.find((one) => (type === 'Line' ? one.start >= end : one.end === codeEnd));
    if (node === undefined) throw new Error(`safeguard ${name} marks no code`);
    return [{ name, node: lastOperand(node) }];
  });
}

const valueFields: Readonly<Record<string, string>> = {
  IfStatement: 'test',
  ReturnStatement: 'argument',
  ExportNamedDeclaration: 'declaration',
  VariableDeclaration: 'declarations',
  VariableDeclarator: 'init',
  Property: 'value',
};

function valueIn(node: SyntaxNode): SyntaxNode {
  const [inner] = [node[valueFields[node.type] ?? '']].flat();
  return isNode(inner) ? valueIn(inner) : node;
}

const layoutFields = new Set(['start', 'end', 'raw', 'shorthand']);

function matches(pattern: unknown, code: unknown, bindings: Bindings): boolean {
  if (Array.isArray(pattern))
    return (
      Array.isArray(code) &&
      code.length === pattern.length &&
      pattern.every((item, at) => matches(item, code[at], bindings))
    );
  if (!isNode(pattern) || !isNode(code)) return pattern === code;
  if (pattern.type === 'Identifier' && String(pattern.name).startsWith('$')) {
    bindings.set(String(pattern.name), code);
    return true;
  }
  return Object.keys(pattern).every(
    (key) => layoutFields.has(key) || matches(pattern[key], code[key], bindings),
  );
}

function outermostMatches(pattern: unknown, node: SyntaxNode): SyntaxNode[] {
  if (matches(pattern, node, new Map())) return [node];
  return childrenOf(node).flatMap((child) => outermostMatches(pattern, child));
}

/** Keeps an expression together whatever operators surround it. */
const grouped = (code: string): string => (/^[\w.'-]+$/.test(code) ? code : `(${code})`);

interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

function spliceFor(source: string, name: string, node: SyntaxNode, edit: string, bindings: Bindings): Splice {
  if (edit === remove) {
    const comma = /^\s*\/\*.*?\*\/\s*,/.exec(source.slice(node.end))?.[0] ?? '';
    return { start: node.start, end: node.end + comma.length, text: '' };
  }
  const [shape = '', replacement] = edit.split(' -> ');
  if (replacement === undefined) return { ...valueIn(node), text: grouped(edit) };
  const isStatement = shape.endsWith(';');
  const body = parse(`() => { ${isStatement ? shape : `(${shape})`} }`).nodes.find(
    ({ type }) => type === 'BlockStatement',
  );
  const [statement] = childrenOf(body ?? {});
  const pattern = isStatement ? statement : statement?.expression;
  const [found, ...others] = outermostMatches(pattern, node);
  if (found === undefined || others.length > 0)
    throw new Error(`the code at safeguard ${name} must match this pattern exactly once: ${shape}`);
  matches(pattern, found, bindings);
  const text = replacement.replace(/\$\w+/g, (variable) => {
    const bound = bindings.get(variable);
    if (bound === undefined) throw new Error(`no pattern for safeguard ${name} binds ${variable}`);
    return grouped(source.slice(bound.start, bound.end));
  });
  return { ...found, text: isStatement ? text : grouped(text) };
}

/** Applies the edits whose markers are in this source. An edit may use what an earlier one has bound. */
export function mutate(source: string, mutation: Mutation): string {
  const edits = Object.entries(mutation).filter(([name]) => source.includes(`safeguard: ${name}`));
  if (edits.length === 0) return source;
  const markers = markersIn(source);
  const bindings: Bindings = new Map();
  return edits
    .flatMap(([name, edit]) =>
      markers
        .filter((one) => one.name === name)
        .map(({ node }) => spliceFor(source, name, node, edit, bindings)),
    )
    .sort((a, b) => b.start - a.start)
    .reduce((code, { start, end, text }) => code.slice(0, start) + text + code.slice(end), source);
}
