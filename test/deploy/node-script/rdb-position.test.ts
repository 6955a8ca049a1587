import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { shells } from './node-stage.ts';

const journal = join(import.meta.dirname, '../../../deploy/node/start/journal.sh');
const id = 'ab'.repeat(20);
const rdb = Buffer.from(`VALKEY080\xfa\x07repl-id\x28${id}\xfa\x0brepl-offset\xc1\x39\x30\xff`, 'latin1');
const envelope = (codec: number): Buffer => Buffer.from([...Buffer.from('VCS'), 1, codec, 0, 1]);

function positionIn(content: Buffer, [shell = 'sh', ...flags]: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-rdb-'));
  try {
    writeFileSync(join(folder, 'dump.rdb'), content);
    const script = 'limiter=timeout; . "$0"; rdb_position dump.rdb';
    const { stdout, stderr } = spawnSync(shell, [...flags, '-c', script, journal], { cwd: folder });
    return `${stdout}${stderr}`;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test('the journal reads the position of a plain RDB, and none from an unknown compression', () => {
  for (const shell of shells) {
    assert.equal(positionIn(rdb, shell), `${id} 12345\n`);
    assert.equal(positionIn(Buffer.concat([envelope(9), rdb]), shell), '');
  }
});

for (const [codec, program] of [
  [1, 'lz4'],
  [2, 'zstd'],
] as const)
  test(`the journal reads the position of an RDB that Valkey has compressed with ${program}`, (t) => {
    const { error, stdout } = spawnSync(program, ['-c'], { input: rdb });
    if (error !== undefined) return t.skip(`${program} is not installed`);
    for (const shell of shells)
      assert.equal(positionIn(Buffer.concat([envelope(codec), stdout]), shell), `${id} 12345\n`);
  });
