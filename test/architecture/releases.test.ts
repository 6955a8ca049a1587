/** Only a few modules know the past. All other source describes today's product (docs/upgrading.md#compatibility). */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { releases } from '../compat/releases.ts';

const root = join(import.meta.dirname, '..', '..');

/** The doors: each file that may name a release, and what it knows of one. */
const doors: Readonly<Record<string, string>> = {
  'crd/migrate-status.ts': 'every stored shape of status',
  'controller/adapters/hosts/ssh/supported-scripts.ts': "the hash of the previous release's node script",
  'controller/adapters/stores/file/find-state.ts': 'a status without a revision',
  'controller/adapters/hosts/local/kept-copies.ts': 'snapshots without an index',
  'controller/adapters/hosts/local/redis/start-record.ts': 'a start record without an epoch',
  'controller/adapters/hosts/local/unit-record.ts': 'a unit record without its last run',
  'deploy/local-redis.sh': 'a start record without a file state',
  'deploy/node/start/config.sh': 'a tcp-keepalive that was saved in redis.conf',
  'crd/parse.ts': 'specs that were once accepted',
  'crd/spec/drill-spec.ts': 'a stored drill that can run nowhere',
  'controller/commands/cli/validate/validate-command.ts': 'stored specs with identical fences',
  'controller/adapters/stores/kubernetes/password-store.ts': 'shared entries of the password Secret',
};

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };

/** "An older controller" is not among these: it means one with an older epoch. */
const mentions = [
  // Manifests name the current version. An IP address has a fourth number.
  new RegExp(String.raw`(?<![\w.])(?!${RegExp.escape(version)})0\.[1-9]\d*\.\d+(?!\.?\d)`),
  new RegExp(String.raw`\b(${releases.join('|')})`),
  /\b(old|older|earlier|previous|former) (understudy |node |installed )?(releases?|scripts?)\b/i,
  /\b(older|earlier) (versions?(?! of (git|ioredis))|understudy)\b/i,
  /\bscript (on \S+ )?is too old\b/i,
];

/** Joins the lines of a comment, so that a line break hides no phrase. */
const mentionsIn = (text: string): string[] =>
  mentions.flatMap((pattern) => pattern.exec(text.replace(/\s*\n\s*(\*|\/\/|#)?\s*/g, ' '))?.[0] ?? []);

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

const sources = ['crd', 'reconcilers', 'controller', 'deploy'].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /^[^.]+$|\.(ts|js|sh|awk|lua|ya?ml|tpl)$/.test(entry.name))
    .map((entry) => relative(root, join(entry.parentPath, entry.name))),
);

test('no source outside the doors names a release', () => {
  const found = sources
    .filter((path) => !Object.hasOwn(doors, path))
    .flatMap((path) => mentionsIn(read(path)).map((mention) => `${path}: ${mention}`));
  assert.deepEqual(found, []);
});

test('a door that names no release any more leaves the list', () => {
  assert.deepEqual(
    Object.keys(doors).filter((path) => mentionsIn(read(path)).length === 0),
    [],
  );
});

test('a version, a commit and a phrase are mentions, but an address and an older epoch are not', () => {
  for (const text of ['Up to 0.4.0.', 'the script of c86ff7c', 'An older\n  // node script omits it'])
    assert.equal(mentionsIn(text).length, 1, text);
  assert.deepEqual(mentionsIn('10.0.2.1, 0.0.0.0:15 and an older controller'), []);
});
