import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { read } from '../docs/pages.ts';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { isRelaxed } from './bounds.ts';
import { declaredSurface } from './declared-surface.ts';
import { releaseFile, releases, surfaceDigest } from './releases.ts';
import { isSuperseded, superseded } from './superseded.ts';
import { isObserved, readSurfaceList, unreleased } from './surface-list.ts';
import { upgradeGuides } from './upgrade-guides.ts';

const list = await readSurfaceList();
const declared = new Set(await declaredSurface(repository));

test('nothing in the public surface was renamed, changed or removed', () => {
  const lost = [...list]
    .filter(
      ([entry]) =>
        !declared.has(entry) && !isObserved(entry) && !isSuperseded(entry) && !isRelaxed(entry, declared),
    )
    .map(([entry, release]) => `${release} ${entry}`);
  assert.ok(lost.length === 0, `Restore these; a new name can stand beside the old one:\n${lost.join('\n')}`);
});

test('the range of a field may widen, but not narrow', () => {
  const present = new Set(['field spec.x minimum 2', 'field spec.x maximum 20']);
  const listed = ['minimum 1', 'minimum 3', 'maximum 3', 'maximum 30', 'default 3'];
  assert.deepEqual(
    listed.filter((bound) => isRelaxed(`field spec.x ${bound}`, present)),
    ['minimum 3', 'maximum 3'],
  );
});

test('a field of the spec may become optional, but not required', () => {
  const present = new Set(['field spec.x requires a', 'field status.x requires a']);
  const listed = [
    'spec.x requires a, b',
    'spec.x requires b',
    'spec.x requires nothing',
    'spec.y requires a',
  ];
  assert.deepEqual(
    [...listed, 'status.x requires a, b'].filter((entry) => isRelaxed(`field ${entry}`, present)),
    ['spec.x requires a, b'],
  );
});

test('every addition to the public surface is listed', () => {
  const unlisted = [...declared].filter((entry) => !list.has(entry));
  assert.ok(unlisted.length === 0, `To list these, run: npm run generate\n${unlisted.join('\n')}`);
});

/** The status paths among these entries that no release has, and that have no row in the reference. */
function undescribedPaths(entries: Iterable<string>): string[] {
  const pathIn = (entry: string) => /^field (status\S*?)(?:\[\]|\.\*)*:/.exec(entry)?.[1] ?? [];
  const rows = read('docs/reference/spec.md').matchAll(/^\| `(status\S+)` \|[^|]+\| *[^|\s]/gm);
  const known = new Set([
    ...[...list].flatMap(([entry, release]) => (release === unreleased ? [] : pathIn(entry))),
    ...[...rows].map(([, path]) => path),
  ]);
  return [...new Set([...entries].flatMap(pathIn))].filter((path) => !known.has(path));
}

test('a new status path is described for users, or is under status.internal', () => {
  const paths = undescribedPaths(declared);
  assert.ok(
    paths.length === 0,
    `Move these under status.internal, and delete their "next" lines in test/compat/surface.txt. If users need one, list it in test/docs/reference/pages/status-fields.ts:\n${paths.join('\n')}`,
  );
});

test('the description of a status path does not cover its new children', () => {
  const entries = [
    'status.outage.cause: string',
    'status.outage.seen[]: string',
    'status.notices.last: integer',
  ];
  assert.deepEqual(undescribedPaths(entries.map((entry) => `field ${entry}`)), ['status.outage.seen']);
});

for (const release of releases)
  test(`the list has the entries of ${release} as they were recorded`, async () => {
    assert.equal(
      surfaceDigest(list, release),
      await readFile(releaseFile(release, 'surface.sha256'), 'utf8'),
    );
  });

test('the upgrade guides name everything that a later release superseded', () => {
  assert.deepEqual(
    Object.values(superseded).filter((name) => !upgradeGuides.includes(name)),
    [],
  );
});
