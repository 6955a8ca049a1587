import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { HookedNode } from '../../e2e/servers/hooked-node.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { lostLeaves } from '../json-leaves.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { journalServer } from './record-journal.ts';
import { startFolder } from './record-start.ts';

for (const release of releasesWith('journal'))
  test(`the assignment and the journal of ${release} open whole, keep a replaced primary closed, and are continued`, async (context) => {
    const redis = await RedisServer.start(journalServer);
    context.after(() => redis.stop());
    const node = await HookedNode.around(context, redis);
    const folder = join(node.host.root, startFolder);
    await cp(releaseFile(release, 'journal', 'start'), folder, { recursive: true });
    // Only the ports are replaced. The peer is this server too, so that no other process is asked.
    const [user, primary, fence] = (await readFile(join(folder, 'record'), 'utf8')).split(' ');
    await writeFile(
      join(folder, 'record'),
      `${user} ${primary} ${fence} ${redis.port} a=${redis.host}:${redis.port}\n`,
    );
    const recorded = JSON.parse(await readFile(releaseFile(release, 'journal', 'probe.json'), 'utf8'));
    assert.deepEqual(recorded.assignment, { role: 'standby', epoch: 5 });
    assert.deepEqual(lostLeaves(recorded, await node.probe()), []);

    await redis.kill();
    await node.start();
    await node.runFor(4);
    await assert.rejects(redis.call('SET', 'stray', 1), /NOREPLICAS/);
    const after = await node.probe();
    assert.deepEqual(lostLeaves(recorded, after), []);
    assert.partialDeepStrictEqual(after.journal?.at(-1), {
      event: 'start',
      runId: await redis.info('run_id'),
    });
  });
