import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parse, stringify } from 'yaml';
import { editFromOriginal } from '../../../../controller/commands/access/file/reversible-edit.ts';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import type { SpecEdit } from '../../../../controller/ports/group-access.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const groupText = (primary = 'a', paused = ''): string => `# Zürich $&
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: { name: one }
spec:
  nodes:
    - { name: &first a, redis: { host: 127.0.0.1, port: 1 } }
    - { name: "no", redis: { host: 127.0.0.1, port: 2 } }
  primary: ${primary}
${paused && `  ${paused}\n`}`;

const savedFile = fc
  .tuple(
    fc.constantFrom('a', "'a' # why", '"\\x61"', '*first', '>- # folded\n    a', '!!str a'),
    fc.constantFrom(
      '',
      '# paused: true',
      'paused: false',
      'paused:  False # why',
      '"paused": FALSE',
      'paused: True',
      '<<: {paused: false}',
    ),
    fc.subarray<(text: string) => string>(
      [
        (text) => stringify(parse(text, { merge: true }), { collectionStyle: 'flow', compat: 'yaml-1.1' }),
        (text) => JSON.stringify(parse(text, { merge: true }), undefined, 2),
      ],
      { maxLength: 1 },
    ),
    fc.subarray<(text: string) => string>([
      (text) => text.trimEnd(),
      (text) => text.replaceAll('\n', '\r\n'),
    ]),
    fc.constantFrom<(text: string) => Buffer>(
      (text) => Buffer.from(text),
      (text) => Buffer.from(text, 'latin1'),
      (text) => Buffer.from(`\uFEFF${text}`),
      (text) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
      (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
    ),
  )
  .map(([primary, paused, style, endings, encode]) =>
    encode([...style, ...endings].reduce((text, form) => form(text), groupText(primary, paused))),
  );

const edits = fc.array(
  fc.constantFrom<SpecEdit>({ paused: true }, { paused: false }, { primary: 'no' }, { primary: 'a' }),
  { minLength: 1, maxLength: 4 },
);

test('edits that lead back to the first values restore the bytes, in any form and encoding', async (t) => {
  const stateDir = temporaryFolder(t);
  const file = join(stateDir, 'group.yaml');
  const property = fc.property(savedFile, edits, async (bytes, chosen) => {
    await writeFile(file, bytes);
    await usingGroup({ file, stateDir }, async (access) => {
      let { spec } = access.group;
      for (const edit of [...chosen, { primary: spec.primary }, { paused: spec.paused }]) {
        await access.editSpec(edit);
        spec = { ...spec, ...edit };
        assert.deepEqual((await access.read()).spec, spec);
      }
    });
    assert.deepEqual(await readFile(file), bytes);
    assert.deepEqual(await readdir(stateDir), ['group.yaml']);
  });
  await fc.assert(property, { seed: 50, numRuns: 60 });
});

test('resume removes its line and keeps what a pull has changed meanwhile', () => {
  const pulled = (text: string): string => text.replace('port: 2', 'port: 3');
  const { original, edited } = editFromOriginal(groupText(), undefined, { paused: true });
  assert.equal(editFromOriginal(pulled(edited), original, { paused: false }).edited, pulled(groupText()));
});

test('a damaged or unrelated original changes nothing else in the file', () => {
  for (const saved of ['', '{', groupText('a', 'paused: FALSE # old').replace('port: 2', 'port: 3')])
    assert.equal(
      editFromOriginal(groupText('a', 'paused: true'), saved, { paused: false }).edited,
      groupText('a', 'paused: false'),
    );
});
