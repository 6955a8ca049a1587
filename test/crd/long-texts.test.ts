import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { failoverGroupSchema } from '../../crd/failover-group.ts';
import { mapStrings } from '../../crd/mask.ts';
import { formatProblem, parseFailoverGroup, problemsOf } from '../../crd/parse.ts';
import { truncateStrings } from '../../crd/spec/schema-fields.ts';
import { goodGroup } from './bad-groups.ts';

const said = (text: string) => problemsOf(parseFailoverGroup(text, 'group.yaml')).map(formatProblem);
const long = 'a:b c'.repeat(4_000);

test('no check of a field of the spec sees more of a text than the field takes', () => {
  const { spec } = parse(goodGroup);
  const bounded = truncateStrings({ spec: mapStrings(spec, () => long) }, failoverGroupSchema);
  mapStrings(bounded, (text, field) => {
    assert.ok(text.length <= 4_097, field);
    return text;
  });
});

test('a text that is too long has that one problem, which quotes a part of it', () => {
  const [problem = '', ...more] = said(`${goodGroup}  drill: {schedule: "0 6 * * *", timeZone: "${long}"}\n`);
  assert.match(problem, /timeZone: must have at most 64 characters, but is the text "a:b c.*…$/);
  assert.ok(problem.length < 200);
  assert.deepEqual(more, []);
});

test('no error repeats a long key, alias or tag whole', () => {
  const word = 'x'.repeat(20_000);
  for (const line of [`drill: {"${word}": 1}`, `drill: *${word}`, `drill: !${word} 1`]) {
    const problems = said(`${goodGroup}  ${line}\n`);
    assert.ok(problems.length > 0 && problems.every(({ length }) => length < 500), line.slice(0, 12));
  }
});

test('a long annotation of another tool is kept whole', () => {
  const document = parse(goodGroup);
  document.metadata.annotations = { 'example.com/applied': long };
  const parsed = parseFailoverGroup(JSON.stringify(document), 'group.yaml');
  assert.equal(parsed.ok && parsed.group.metadata.annotations?.['example.com/applied'], long);
});
