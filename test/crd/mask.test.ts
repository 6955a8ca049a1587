import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import * as annotations from '../../crd/annotations.ts';
import { failoverGroupSchema } from '../../crd/failover-group.ts';
import { maskText } from '../../crd/mask.ts';
import {
  formatProblem,
  type ParsedGroup,
  parseFailoverGroup,
  validateFailoverGroup,
} from '../../crd/parse.ts';
import { leafFields } from '../checkers/fields/leaf-fields.ts';
import { marker, pastedSecrets, pastedValues } from '../support/pasted-secrets.ts';

const example = readFileSync(new URL('../../crd/examples/local.yaml', import.meta.url), 'utf8');
const linesOf = (parsed: ParsedGroup): string =>
  parsed.ok ? '' : parsed.problems.map(formatProblem).join('\n');

/** Every field of the resource, and every map and list on the way to one. */
const fields = new Set(
  leafFields(failoverGroupSchema)
    .filter((field) => !field.startsWith('status'))
    .map((field) => field.replaceAll('[]', '.0').split('.'))
    .flatMap((keys) => keys.map((_key, at) => keys.slice(0, at + 1).join('.'))),
);
const base: unknown = parse(example);

function withValue(node: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const copy = Object.assign(key === '0' ? [] : {}, node) as Record<string, unknown>;
  return Object.assign(copy, { [key]: withValue(copy[key], rest, value) });
}

for (const [kind, secret] of Object.entries(pastedValues)) {
  test(`no problem repeats ${kind}, as the value or a key of any field`, () => {
    assert.ok(fields.size > 200);
    for (const field of fields)
      for (const value of [secret, { [secret]: 1 }]) {
        const parsed = validateFailoverGroup(withValue(base, field.split('.'), value));
        if (!parsed.ok) assert.doesNotMatch(JSON.stringify(parsed.problems), marker, field);
      }
  });

  test(`no problem repeats ${kind} in an annotation`, () => {
    const names = Object.values(annotations).filter((name) => typeof name === 'string');
    const all = Object.fromEntries([...names, `understudy.dev/${secret}`].map((name) => [name, secret]));
    const text = JSON.stringify(withValue(base, ['metadata', 'annotations'], all));
    const lines = linesOf(parseFailoverGroup(text, 'g.yaml'));
    assert.ok(lines.split('\n').length > names.length);
    assert.doesNotMatch(lines, marker);
  });

  test(`no problem repeats ${kind} that is pasted without quotes`, () => {
    for (const place of [
      'a # edit',
      '127.0.0.1',
      '{ file: /etc/understudy/local/redis-password }',
      'spec:',
    ]) {
      const lines = linesOf(parseFailoverGroup(example.replace(place, secret), 'g.yaml'));
      assert.match(lines, /^g\.yaml:\d+:\d+/);
      assert.doesNotMatch(lines, marker, place);
    }
  });
}

test('a problem still gives the place, the rest of the value and the fix', () => {
  const text = example.replace('{ host: 127.0.0.1, port: 6380 }', 'redis://default:redis@127.0.0.1:6380');
  assert.equal(
    linesOf(parseFailoverGroup(text, 'g.yaml')),
    'g.yaml:14:7 spec.nodes[1].redis: must be a map, but is the text "redis://default:[redacted]@127.0.0.1:6380", for example {host: 10.92.3.27, port: 6379}',
  );
});

test('a literal is not repeated where a secret source belongs, or the map that holds one', () => {
  for (const field of [...fields].filter((one) => one.endsWith('From'))) {
    const keys = field.split('.');
    const pasted = [
      withValue(base, keys, 'horse'),
      withValue(base, keys, { Zq9xTr0ub: null }),
      withValue(base, keys.slice(0, -1), 'horse'),
    ];
    for (const document of pasted)
      assert.doesNotMatch(linesOf(validateFailoverGroup(document)), marker, field);
  }
});

test('a valid document keeps its values', () => {
  const file = '/postgres://bot:Zq9x@localhost';
  const parsed = parseFailoverGroup(example.replace('/etc/understudy/local/redis-password', file), 'g.yaml');
  assert.equal(parsed.ok && parsed.group.spec.redis.auth?.passwordFrom.file, file);
});

test('running text loses every kind of secret and keeps its advice, once and for all', () => {
  for (const secret of Object.values(pastedSecrets))
    for (const form of [secret, JSON.stringify(secret), `/etc/${secret}`.replace('//', '/')]) {
      const text = maskText(`${form} cannot be read (ENOENT). Ask ops@example.org.`);
      assert.doesNotMatch(text, marker);
      assert.match(text, / cannot be read \(ENOENT\)\. Ask ops@example\.org\.$/);
      assert.equal(maskText(text), text);
    }
});

test('ordinary text stays as it is', () => {
  for (const text of [
    'http://10.92.3.2:9093 is down, so ops@example.org got no mail',
    'http://[::1]:8080/ is not served by bot@eu.service',
    "run: understudy release 'a:b@eu\\x2dwest.service' --file /etc/group.yaml",
    'scp root@ct100:/var/lib/redis/dump.rdb . with PasswordAuthentication=no',
    'such as postgres://reader:password@10.92.3.2/quantshift, or such as https://ntfy.sh/a-name',
    "Write postgres://user:password@host/database or host=… user=… password='…' dbname=…",
  ])
    assert.equal(maskText(text), text);
});

test('no problem repeats a secret whose name lacks the space after its colon, as the value or a key of any field', () => {
  for (const field of fields)
    for (const value of [
      'password:plum-tree',
      { 'api_token:plum-tree': null },
      { 'passwd plum-tree': null },
    ]) {
      const parsed = validateFailoverGroup(withValue(base, field.split('.'), value));
      assert.doesNotMatch(linesOf(parsed), /plum/, field);
    }
});
