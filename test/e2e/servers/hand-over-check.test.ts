import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RealGroup } from './real-group.ts';

putRedisOnPath();

/** Writes that reach the standby's offset but not its data. */
const lastWrites: Readonly<Record<string, (group: RealGroup) => string>> = {
  'rejects the last write': ({ a }) => `redis-cli -p ${a.port} APPEND key:0 +`,
  'lacks the last key': ({ a }) =>
    `redis-cli -p ${a.port} EVAL "redis.set_repl(redis.REPL_NONE) redis.call('SET', 'last', 1)" 0`,
  'evicts the last key': ({ a, b }) =>
    [
      `printf '%s\\n' 'SET last 1 EX 86400' 'WAIT 1 0' | redis-cli -p ${a.port}`,
      `printf '%s\\n' 'CONFIG SET maxmemory 1' PING 'CONFIG SET maxmemory 0' | redis-cli -p ${b.port}`,
    ].join('; '),
};

for (const [what, write] of Object.entries(lastWrites))
  test(`a switchover is rolled back when the standby ${what} of a program that stops`, async (t) => {
    const spec = { units: [{ name: 'bot.service' }] };
    const config = {
      all: ['maxmemory-policy volatile-lru', 'replica-ignore-maxmemory no'],
      b: ['rename-command APPEND ""'],
    };
    const group = await RealGroup.withoutController(t, { hosts: true, config, spec });
    const script = join(group.folder, 'bot.sh');
    // Programs outlive their controller, so this one exits when the folder is removed.
    const lines = [
      `save() { ${write(group)}; exit 0; }`,
      'trap save TERM',
      ': >"$0.ready"',
      'while [ -f "$0" ]; do sleep 0.2; done',
    ];
    await writeFile(script, lines.join('\n'));
    const unit = `[Service]\nEnvironment=PATH=${process.env.PATH}\nExecStart=/bin/sh ${script}\n`;
    for (const name of ['a', 'b']) await writeFile(join(group.hostDirectory(name), 'bot.service'), unit);
    group.startController();
    await group.untilReady();
    await group.until('the program to handle SIGTERM', () => existsSync(`${script}.ready`) || undefined);
    await group.a.fill(1);
    const { code, err } = await group.command('switchover', 'b');
    assert.notEqual(code, 0);
    // A probe may find it before the handover does, and each has its own message.
    assert.match(err, /Rolled back, a is primary again \(CandidateDataIncomplete\): .* a full resync/);
    assert.equal(await group.a.info('role'), 'master');
    // The condition lasts only until the resync that mends it, which may begin before the command has ended.
    await group.until(
      'the standby to be reported as incomplete, or resynced for that',
      ({ conditions = [], repairs = [] }) =>
        conditions.some(
          ({ type, reason }) => type === 'FailoverReady' && reason === 'CandidateDataIncomplete',
        ) || repairs.some(({ kind, node }) => kind === 'incompleteData' && node === 'b'),
    );
  });
