/** The shipped JSON Schema, read by Ajv, against the parser. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Ajv } from 'ajv';
import { parseAllDocuments, stringify } from 'yaml';
import { groupSchemaUrl, shippedFile } from '../../controller/ports/shipped-files.ts';
import { failoverGroupSchema, kind } from '../../crd/failover-group.ts';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { isRecord } from '../../crd/partial-check.ts';
import { baseDocument, type GroupDocument } from '../checkers/fields/base-document.ts';
import { annotate, type Edit, put } from '../checkers/fields/document-edit.ts';
import { fieldTable } from '../checkers/fields/field-table.ts';

const ajv = new Ajv({ strictTypes: true });
const validate = ajv.compile(JSON.parse(readFileSync(groupSchemaUrl(), 'utf8')));
const verdicts = (document: unknown) => ({
  schema: validate(document),
  parser: parseFailoverGroup(stringify(document), 'group.yaml').ok,
});
const accepted = { schema: true, parser: true };
const rejected = { schema: false, parser: false };

function edited(edit: Edit): GroupDocument {
  const document = baseDocument();
  edit(document, 1);
  return document;
}

const planned = (values: 'valid' | 'invalid') =>
  fieldTable.flatMap((plan) =>
    plan[values].map(({ what, edit }) => ({ what: `${plan.field}: ${what}`, document: edited(edit) })),
  );

/** Every map in a document, by its path. */
function mapsIn(value: unknown, path = ''): [string, Record<string, unknown>][] {
  if (Array.isArray(value)) return value.flatMap((item) => mapsIn(item, `${path}[]`));
  if (!isRecord(value)) return [];
  return [[path, value], ...Object.entries(value).flatMap(([key, item]) => mapsIn(item, `${path}.${key}`))];
}

test('both accept every example', () => {
  const groups = globSync(shippedFile('{crd/examples,deploy/kubernetes}/**/*.yaml'))
    .flatMap((file) => parseAllDocuments(readFileSync(file, 'utf8')).map((one) => one.toJS()))
    .filter((object) => object?.kind === kind);
  assert.ok(groups.length >= 4);
  for (const group of groups) assert.deepEqual(verdicts(group), accepted, ajv.errorsText(validate.errors));
});

test('both accept every valid value of every field', () => {
  for (const { what, document } of planned('valid')) assert.deepEqual(verdicts(document), accepted, what);
});

test('the schema rejects every invalid value, unless only a check written as code finds it', (context) => {
  const invalid = planned('invalid');
  const passed = invalid.filter(({ document }) => validate(document));
  for (const { what, document } of passed) {
    const issues = failoverGroupSchema.safeParse(document).error?.issues ?? [];
    assert.deepEqual(
      issues.filter(({ code }) => code !== 'custom'),
      [],
      what,
    );
  }
  context.diagnostic(`rejected ${invalid.length - passed.length} of ${invalid.length}`);
});

for (const [what, edit] of Object.entries({
  'a fraction for a whole number': put('nodes[0].redis.port', 1.5),
  'a secret without a source': put('redis.auth.passwordFrom', {}),
  'a secret with two sources': put('redis.auth.passwordFrom.env', 'PASSWORD'),
  'a sink of no kind': put('notify', [{ name: 'chat' }]),
  'a setting that the controller owns': put('redis.config.replicaof', 'a 6379'),
  'a misspelled request': annotate('understudy.dev/failbak', String),
}))
  test(`both reject ${what}`, () => assert.deepEqual(verdicts(edited(edit)), rejected));

test('both accept the annotations of other tools, and any label', () => {
  const metadata = {
    name: 'a',
    annotations: { 'understudy-dev/a': 'b' },
    labels: { 'understudy.dev/a': 'b' },
  };
  assert.deepEqual(verdicts({ ...baseDocument(), metadata }), accepted);
});

test('both reject an unknown key at every depth', (context) => {
  const key = 'understudy.dev/unknown';
  const tried = new Set<string>();
  for (const { document } of planned('valid'))
    for (const [path, map] of mapsIn(document)) {
      if (tried.has(path)) continue;
      tried.add(path);
      map[key] = 'text';
      assert.deepEqual(verdicts(document), rejected, path);
      delete map[key];
    }
  assert.ok(tried.has('.spec.redis.auth.passwordFrom.secret'));
  context.diagnostic(`${tried.size} places`);
});

test('the schema rejects a quoted number, as the API server does, although a file may have one', () => {
  assert.deepEqual(verdicts(edited(put('nodes[0].redis.port', '6379'))), { schema: false, parser: true });
});
