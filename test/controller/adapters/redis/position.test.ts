import assert from 'node:assert/strict';
import { test } from 'node:test';
import { positionCommands, positionIn } from '../../../../controller/adapters/redis/position.ts';
import { parseInfo, viewOfInfo } from '../../../../controller/adapters/redis/probe/info.ts';

/** Redis 8 after a restart from its AOF, as a replica that has not connected yet. */
const sections: Record<string, string[]> = {
  server: [`run_id:${'b'.repeat(40)}`],
  persistence: ['loading:0'],
  replication: [
    'role:slave',
    'master_link_status:down',
    'slave_repl_offset:1',
    `master_replid:${'a'.repeat(40)}`,
    'master_repl_offset:7003',
    'repl_backlog_active:0',
  ],
  keyspace: ['db0:keys=200,expires=0'],
};
const info = (name: string) => [`# ${name}`, ...(sections[name] ?? []), ''].join('\r\n');
const answersTo = (names: readonly string[]) => names.map((name) => ({ value: info(name) }));

test('an action reads the same offset as a probe from a replica that has data but no link', () => {
  const all = parseInfo(Object.keys(sections).map(info).join(''));
  const probed = viewOfInfo(all, { config: {}, otherAgent: false, priority: 100 });
  const read = positionIn(answersTo(positionCommands.map(([, name]) => String(name))));
  assert.ok(probed.state === 'answers' && read.kind === 'done');
  assert.deepEqual([probed.offset, read.value.offset], [7003, 7003]);
});
