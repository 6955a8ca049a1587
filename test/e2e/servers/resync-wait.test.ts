import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

const waits = [
  [['BGSAVE'], 'busy with a snapshot'],
  [['BGREWRITEAOF'], 'busy with an AOF rewrite'],
  [['CONFIG', 'SET', 'repl-diskless-sync-delay', '60'], 'Redis delays its start'],
] as const;

for (const [[command, ...args], cause] of waits)
  test(`a standby that waits for its full resync is told the cause: ${cause}`, async (t) => {
    const group = await RealGroup.start(t, { config: { all: ['repl-diskless-sync yes'] } });
    const { a, b } = group;
    await a.fill(600);
    await b.kill();
    await rm(join(b.directory, 'dump.rdb'), { force: true });
    await a.untilNothingIsSaved();
    await a.call('CONFIG', 'SET', 'rdb-key-save-delay', 100_000);
    await a.call(command, ...args);
    await b.start();
    const { message, remedies = [] } = await group.until('the cause', ({ findings }) =>
      findings?.find((one) => one.reason === 'CandidateLinkDown' && one.message.includes(cause)),
    );
    assert.match(message, /^b is waiting for a full resync from a\./);
    assert.deepEqual(
      remedies.map(({ on }) => on),
      ['a'],
    );
    await a.call('SHUTDOWN', 'NOSAVE').catch(() => undefined);
  });
