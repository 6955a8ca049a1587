import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { parseSync, Visitor } from 'oxc-parser';
import { type SourceFile, sourcesOf } from './source-files.ts';

const core = sourcesOf('reconcilers');

/** The files of these folders, and every file of the core that they import, however indirectly. */
function reachedFrom(folders: RegExp): SourceFile[] {
  const reached = new Set(core.filter(({ path }) => folders.test(path)));
  for (const file of reached) {
    const targets = file.imports.map((specifier) => join(dirname(file.path), specifier));
    for (const target of core.filter(({ path }) => targets.includes(path))) reached.add(target);
  }
  return [...reached];
}

type Source = Pick<SourceFile, 'path' | 'text'>;

const reportField = /^['"]?(?:findings|conditions|events|notices)['"]?$/;

/** The places that read a part of the report, by member access or by destructuring. */
function reportReads({ path, text }: Source): string[] {
  const found: string[] = [];
  const code = ({ start, end }: { start: number; end: number }): string => text.slice(start, end);
  new Visitor({
    MemberExpression(node) {
      if (reportField.test(code(node.property))) found.push(`${path}: ${code(node)}`);
    },
    ObjectPattern(node) {
      if (node.properties.some((one) => one.type === 'Property' && reportField.test(code(one.key))))
        found.push(`${path}: ${code(node)}`);
    },
  }).visit(parseSync(path, text).program);
  return found;
}

const wording = /(?:^|[.(])(?:message|fact|remedies|args|title)(?: \?\? (?:''|\[\])\)?)?$/;
const search =
  /\.(?:includes|startsWith|endsWith|indexOf|match|matchAll|search|split|slice|substring|replace|replaceAll|test|exec|some|every|find)$/;

/** The places that compare, search or cut a message or its advice. Passing one on, or asking whether there is one, is neither. */
function wordingReads({ path, text }: Source): string[] {
  const found: string[] = [];
  const code = ({ start, end }: { start: number; end: number }): string => text.slice(start, end);
  new Visitor({
    BinaryExpression(node) {
      const sides = [code(node.left), code(node.right)];
      if (
        /==|!=/.test(node.operator) &&
        sides.some((side) => wording.test(side)) &&
        !sides.includes('undefined')
      )
        found.push(`${path}: ${code(node)}`);
    },
    CallExpression(node) {
      const callee = code(node.callee);
      const operands = [callee.replace(/\??\.\w+$/, ''), ...node.arguments.map(code)];
      const isPunctuation = callee.endsWith('.endsWith') && operands[1] === "'.'";
      if (
        search.test(callee) &&
        !isPunctuation &&
        operands.some((one) => !one.includes('=>') && wording.test(one))
      )
        found.push(`${path}: ${code(node)}`);
    },
  }).visit(parseSync(path, text).program);
  return found;
}

test('the searches find each way to read the report or its words, and no mere passing on', () => {
  const count = (find: (source: Source) => string[], text: string) => find({ path: 'x.ts', text }).length;
  for (const text of ['status.findings?.[0]', "status['conditions']", '({ findings = [] }: Status) => 1'])
    assert.equal(count(reportReads, text), 1, text);
  for (const text of [
    "/two/.exec(offer?.message ?? '')",
    "args.indexOf('accept-data-of')",
    'one.remedies?.some(isMine)',
    "back.message === ''",
    'finding.message.slice(0, 40)',
    "finding.fact.replace(/: .*/, '')",
  ])
    assert.equal(count(wordingReads, text), 1, text);
  assert.equal(count(wordingReads, 'message === undefined ? undefined : { message: refusal.message }'), 0);
});

test('nothing that chooses the primary, plans or fences reads findings, conditions, events or notices', () => {
  const deciding = reachedFrom(/^reconcilers\/(?:primary|plan|fencing|transition|restore)\//);
  assert.ok(deciding.some(({ path }) => path === 'reconcilers/facts/causes/setbacks.ts'));
  assert.deepEqual(deciding.flatMap(reportReads), []);
});

/** These build a message, or lay it out. */
const renderer = /^(?:reconcilers\/facts\/wording\.ts$|controller\/serve\/(?:render|page)\/)/;

test('nothing outside the renderer compares, searches or cuts a message or its advice', () => {
  // Events and notifications detect repeated messages, and check whether advice needs a person.
  const reporting =
    /^reconcilers\/(?:report\/(?:events\.ts|timeline\/)|notices\/alert-record\.ts)|\/group-events\.ts$/;
  const files = [...core, ...sourcesOf('controller/serve')];
  assert.deepEqual(
    files.filter(({ path }) => !renderer.test(path) && !reporting.test(path)).flatMap(wordingReads),
    [],
  );
});
