import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openGroup } from '../../../../../controller/commands/access/open-group.ts';
import type { Status } from '../../../../../crd/status.ts';
import { RealGroup } from '../../../../e2e/servers/real-group.ts';
import { runCommand } from '../../../../support/controller/controller-process.ts';
import { isReady } from '../../../../support/redis/redis-stage.ts';
import { until } from '../../../../support/redis/until.ts';
import { DatabaseStage, postgresForFile } from './database-stage.ts';

const servers = postgresForFile('directly');

test('a group without hosts preserves diverged data in its database, where the next leader finds it', async (t) => {
  const stage = await DatabaseStage.raise(servers());
  t.after(() => stage.dispose());
  const { a, b, nodeSpecs: nodes } = await RealGroup.withoutController(t);
  await stage.apply('pair', { primary: 'a', nodes, redis: { config: { 'repl-diskless-sync-delay': '0' } } });
  const first = stage.controller('one');
  const access = await openGroup({ file: '', databaseFrom: stage.file });
  t.after(() => access.close());
  const untilStatus = (what: string, isMet: (status: Status) => unknown) =>
    until(what, async () => isMet((await access.record()).status), { everyMs: 100 });
  const json = async (...args: string[]) => {
    const { code, out, err } = await runCommand(['--database-from', stage.file, ...args, '--json']);
    assert.equal(code, 0, out + err);
    return JSON.parse(out.trim().split('\n').at(-1) ?? '');
  };
  await untilStatus('a ready group', isReady);
  await b.withClient((client) => client.pipeline().replicaof('NO', 'ONE').set('order:1', 'filled').exec());
  await untilStatus('a compared snapshot', (status) => isReady(status) && status.preserved?.[0]?.comparison);
  await first.stop();
  await stage.controller('two').line('leading', ({ msg }) => msg === 'leading');

  const [{ id }] = (await json('backups')).kept;
  assert.deepEqual((await json('diff', id)).missing, ['order:1']);
  await json('restore', id, '--keys', '*');
  assert.equal(await a.call('GET', 'order:1'), 'filled');
  await json('dismiss', id, '--yes');
  await untilStatus('status to drop it', ({ preserved }) => preserved === undefined);
  assert.deepEqual(await stage.sql('TABLE understudy_snapshots'), []);
});
