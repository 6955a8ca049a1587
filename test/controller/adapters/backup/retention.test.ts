import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Backup } from '../../../../controller/adapters/backup/manifest.ts';
import { expiredBackups } from '../../../../controller/adapters/backup/retention.ts';

const full = { keys: 5_000, rdbBytes: 500_000 };
const kinds: Readonly<Record<string, Partial<Backup>>> = {
  good: full,
  empty: { keys: 0, rdbBytes: 200 },
  few: { keys: 30, rdbBytes: 3_000 },
  hollow: { ...full, rdbBytes: 50_000 },
  unverified: { rdbBytes: 500_000, problem: 'This machine has no redis-server to load it with.' },
  damaged: { ...full, problem: 'Wrong checksum.', damaged: true },
  undo: { ...full, before: 'another', canUndo: true },
  unused: { ...full, before: 'another' },
  part: { ...full, before: 'another', isFirstPart: true },
  broken: { ...full, before: 'another', problem: 'Wrong checksum.', damaged: true },
};

/** The backups in the order in which they are made, and the positions of those that remain with `keep: 2`. */
const cases: readonly (readonly [name: string, made: string, left: readonly number[]])[] = [
  ['the newest backups are retained', 'good good good good', [2, 3]],
  ['empty backups do not displace the last one with data', 'good good empty empty empty', [1, 3, 4]],
  ['a few new keys do not displace the last full backup', 'good empty few few few', [0, 3, 4]],
  ['the same keys with little in them do not displace it either', 'good hollow hollow hollow', [0, 2, 3]],
  ['each sharp drop retains a backup', 'good few few empty empty', [0, 2, 3, 4]],
  ['the extra backup goes once the data has grown back', 'good empty empty good', [2, 3]],
  [
    'unverified backups are bounded, and displace no verified one',
    'good unverified unverified unverified',
    [0, 2, 3],
  ],
  [
    'damaged backups are bounded, and displace no usable one',
    'unverified damaged damaged damaged',
    [0, 2, 3],
  ],
  ['a backup made before a restore does not count', 'good undo good', [0, 1, 2]],
  ['first parts are bounded, and displace no whole backup', 'good unused part part part', [0, 1, 3, 4]],
  ['damaged backups from before a restore displace no usable one', 'unused broken broken', [0, 1, 2]],
  ['other kinds age out with the verified ones', 'undo damaged unverified good good', [3, 4]],
];

for (const [name, made, left] of cases)
  test(name, () => {
    let stored: Backup[] = [];
    for (const [position, kind] of made.split(' ').entries()) {
      stored.unshift({ ...kinds[kind], id: String(position) } as Backup);
      const old = expiredBackups(stored, 2);
      stored = stored.filter((backup) => !old.includes(backup));
    }
    assert.deepEqual(stored.map(({ id }) => Number(id)).reverse(), left);
  });
