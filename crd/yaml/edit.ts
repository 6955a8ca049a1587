import { isDeepStrictEqual } from 'node:util';
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Pair,
  Scalar,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { attempt } from '../attempt.ts';
import { valueAt } from '../partial-check.ts';
import { exceededExpansion, exceededLimit } from './limits.ts';
import { groupPath, yamlDocuments } from './yaml-source.ts';

/** Edits one field of a group's YAML file in place. The text must be valid for `parseFailoverGroup`. */

/** A map or list is written on one line, and only where the field is missing or empty. */
type Value = string | boolean | { readonly [field: string]: Value } | readonly Value[];
interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

interface ParsedGroup {
  readonly map: YAMLMap;
  /** The document as plain data without shared parts; undefined when it cannot be converted. */
  readonly data: { readonly spec?: object } | undefined;
}

function toPlainData(document: Document.Parsed): ParsedGroup['data'] {
  if (exceededExpansion(document) !== undefined) return undefined;
  return attempt(() =>
    JSON.parse(JSON.stringify(valueAt(document.toJS({ maxAliasCount: -1 }), ...groupPath(document)))),
  );
}

function read(text: string): ParsedGroup {
  const limit = exceededLimit(text);
  if (limit !== undefined) throw new EditError(limit.message);
  const [first, ...others] = yamlDocuments(text, { keepSourceTokens: true });
  const map = first?.getIn(groupPath(first), true);
  if (first !== undefined && others.length === 0 && first.errors.length === 0 && isMap(map))
    return { map, data: toPlainData(first) };
  throw new EditError('the text is not one valid YAML map: fix it first');
}

const dataOf = (text: string): unknown => attempt(() => read(text).data);

/** Whether every YAML reader reads the text correctly without quotes. */
function plainIsSafe(text: string): boolean {
  return /^[a-z][a-z0-9-]*$/.test(text) && !/^(y|n|yes|no|on|off|true|false|null)$/.test(text);
}

function scalarText(value: Value, style: string | null | undefined): string {
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'object') return JSON.stringify(value).replaceAll('":', '": ');
  if (style === Scalar.QUOTE_SINGLE) return `'${value.replaceAll("'", "''")}'`;
  return style === Scalar.PLAIN && plainIsSafe(value) ? value : JSON.stringify(value);
}

function colonEnd(pair: Pair): number | undefined {
  const colon = pair.srcToken?.sep?.find((token) => token.type === 'map-value-ind');
  return colon === undefined ? undefined : colon.offset + 1;
}

function isEmpty(node: unknown): boolean {
  return node === null || (isScalar(node) && node.value === null && (node.source ?? '') === '');
}

function replacement(text: string, pair: Pair, value: Value): Splice {
  const node = pair.value;
  if (isEmpty(node)) {
    const start = colonEnd(pair);
    if (start !== undefined) return { start, end: start, text: ` ${scalarText(value, Scalar.PLAIN)}` };
  }
  if ((!isScalar(node) && !isAlias(node)) || !node.range) {
    throw new EditError(`${String(pair.key)} holds no single value: edit it by hand`);
  }
  const [start, end] = node.range;
  const style = isScalar(node) ? node.type : Scalar.PLAIN;
  if (style !== Scalar.BLOCK_FOLDED && style !== Scalar.BLOCK_LITERAL) {
    return { start, end, text: scalarText(value, style) };
  }
  // A block scalar: its header may carry a comment, and its line ends belong to it.
  const old = text.slice(start, end);
  const comment = /^[^\r\n#]*?([ \t]+#[^\r\n]*)/.exec(old)?.[1] ?? '';
  return { start, end, text: scalarText(value, Scalar.PLAIN) + comment + (/(\r?\n)+$/.exec(old)?.[0] ?? '') };
}

/** Returns the offset at which a pair's value ends, before any trailing comment. */
function endOf(pair: Pair): number {
  const node = pair.value;
  if (isSeq(node) && node.flow !== true) return endOfItem(node.items.at(-1));
  if (isMap(node) && node.flow !== true) {
    const last = node.items.at(-1);
    if (last !== undefined) return endOf(last);
  }
  const range = (node as { range?: [number, number, number] | null } | null)?.range;
  if (isEmpty(node) || !range) {
    const key = (pair.key as { range?: [number, number, number] | null }).range;
    return colonEnd(pair) ?? key?.[1] ?? 0;
  }
  return range[1];
}

function endOfItem(item: unknown): number {
  const last = isMap(item) && item.flow !== true ? item.items.at(-1) : undefined;
  return last === undefined ? ((item as { range?: number[] } | undefined)?.range?.[1] ?? 0) : endOf(last);
}

function keyText(key: string, map: YAMLMap): string {
  const first = map.items[0]?.key;
  return isScalar(first) && first.type === Scalar.QUOTE_DOUBLE ? JSON.stringify(key) : key;
}

function insertInFlow(map: YAMLMap, field: string, value: Value): Splice {
  const last = map.items.at(-1);
  const added = `${keyText(field, map)}: ${scalarText(value, null)}`;
  const start = last === undefined ? (map.range?.[0] ?? 0) + 1 : endOf(last);
  return { start, end: start, text: last === undefined ? added : `, ${added}` };
}

function insertInBlock(text: string, map: YAMLMap, field: string, value: Value): Splice {
  const [first, last] = [map.items[0], map.items.at(-1)];
  const key = first?.key;
  if (last === undefined || !isScalar(key) || !key.range) {
    throw new EditError(`no place was found for ${field}: edit it by hand`);
  }
  return lineAfter(text, endOf(last), key.range[0], `${field}: ${scalarText(value, null)}`);
}

/** Adds a line after the one that has the offset `end`, indented as far as the offset `alignedWith`. */
function lineAfter(text: string, end: number, alignedWith: number, content: string): Splice {
  const column = alignedWith - (text.lastIndexOf('\n', alignedWith - 1) + 1);
  const line = ' '.repeat(column) + content;
  const eol = /\r?\n/.exec(text)?.[0] ?? '\n';
  const newline = text[end - 1] === '\n' ? end - 1 : text.indexOf('\n', end);
  if (newline < 0) return { start: text.length, end: text.length, text: eol + line };
  return { start: newline + 1, end: newline + 1, text: line + eol };
}

function spliceFor(text: string, spec: unknown, field: string, value: Value): Splice {
  if (!isMap(spec)) throw new EditError('spec is no map that can be edited here');
  const pair = spec.items.find(({ key }) => isScalar(key) && key.value === field);
  if (pair !== undefined) return replacement(text, pair, value);
  return spec.flow === true ? insertInFlow(spec, field, value) : insertInBlock(text, spec, field, value);
}

function appendToList(text: string, list: YAMLSeq, item: Value): Splice {
  const [begin = 0] = list.range ?? [];
  const last = list.items.at(-1);
  const added = scalarText(item, null);
  if (list.flow !== true) return lineAfter(text, endOfItem(last), begin, `- ${added}`);
  const start = last === undefined ? begin + 1 : endOfItem(last);
  return { start, end: start, text: last === undefined ? added : `, ${added}` };
}

const nested = (path: readonly string[], value: Value): Value =>
  path.reduceRight((inner: Value, field) => ({ [field]: inner }), value);

/** Descends as far as the maps of `path` exist, and sets the rest there. */
function spliceAt(
  text: string,
  map: unknown,
  [field = '', ...rest]: readonly string[],
  value: Value,
): Splice {
  const inner = isMap(map) && rest.length > 0 ? map.get(field, true) : undefined;
  return isMap(inner) ? spliceAt(text, inner, rest, value) : spliceFor(text, map, field, nested(rest, value));
}

function withValue(data: unknown, [field, ...rest]: readonly string[], value: Value): unknown {
  if (field === undefined) return value;
  return { ...(data as object | undefined), [field]: withValue(valueAt(data, field), rest, value) };
}

/**
 * The text with one value changed and every other byte as before. If the field is missing, a line (or an
 * entry of a flow map) is added. The result is parsed again, and the edit is refused if anything else has
 * changed. Throws EditError.
 */
function setInSpec(text: string, path: readonly string[], value: Value, splice?: Splice): string {
  const { map, data } = read(text);
  const { start, end, text: added } = splice ?? spliceAt(text, map.get('spec', true), path, value);
  const edited = text.slice(0, start) + added + text.slice(end);
  const wanted = data && withValue(data, ['spec', ...path], value);
  if (wanted !== undefined && isDeepStrictEqual(dataOf(edited), wanted)) return edited;
  throw new EditError(
    `spec.${path.join('.')} cannot be changed without changing something else: edit it by hand`,
  );
}

export const setSpecField = (text: string, field: 'primary' | 'paused', value: string | boolean): string =>
  setInSpec(text, [field], value);

/** Appends an item to a list of the spec, unless the list has it already. */
export function addToSpecList(text: string, field: 'units' | 'acknowledge', item: Value): string {
  const { map, data } = read(text);
  const items = (valueAt(data, 'spec', field) ?? []) as readonly Value[];
  if (items.some((one) => isDeepStrictEqual(one, item))) return text;
  const list = map.getIn(['spec', field], true);
  return setInSpec(text, [field], [...items, item], isSeq(list) ? appendToList(text, list, item) : undefined);
}

export const setRedisSetting = (text: string, name: string, value: string): string =>
  setInSpec(text, ['redis', 'config', name], value);

export const setPasswordFile = (text: string, file: string): string =>
  setInSpec(text, ['redis', 'auth', 'passwordFrom', 'file'], file);

/** The text is not one valid YAML map, or a value cannot be changed without others, as behind a shared anchor. */
export class EditError extends Error {
  override readonly name = 'EditError';
}
