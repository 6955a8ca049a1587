import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { startUnit } from '../../../controller/adapters/hosts/local/unit-start.ts';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { stopUnit } from '../../support/redis/stop-unit.ts';
import { until } from '../../support/redis/until.ts';
import { Deployment } from '../deployment.ts';
import { installFiles } from '../recording.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { advanceOffset } from '../sample-data.ts';
import { redisUnit } from './record-repair.ts';
import { assertStatusIsPrinted, assertStatusOpensWhole } from './whole-status.ts';

for (const release of releasesWith('after-repair'))
  describe(`after a failover and a repair by ${release}`, { concurrency: 2 }, () => {
    const recording = releaseFile(release, 'after-repair');

    test('the ledger, the repairs and the events open whole, and the controller keeps them', async () => {
      await using group = await Deployment.start(repository, { redisUnit });
      const { a, b } = group.servers;
      await advanceOffset(await a.admin());
      await b.call('REPLICAOF', 'NO', 'ONE');
      await a.call('REPLICAOF', b.host, b.port);
      await a.untilLinked();
      await installFiles(group, recording);
      const stored = await group.stage.status();
      await assertStatusOpensWhole(group);
      await assertStatusIsPrinted(group, stored);

      group.startController();
      await group.untilObservedAfter(stored);
      const status = await group.untilPrimary('b');
      assert.equal(status.epoch, stored.epoch);
      for (const field of ['lineage', 'repairs', 'events'] as const) {
        const entries: readonly object[] = stored[field] ?? [];
        assert.ok(entries.length > 0, `the recording has no ${field}`);
        const lost = entries.filter(
          (entry) => !status[field]?.some((kept) => isDeepStrictEqual(entry, kept)),
        );
        assert.deepEqual(lost, [], JSON.stringify({ lost, kept: status[field] }));
      }
    });

    test('local hosts start Redis by their start records, though the config files have the roles reversed', async () => {
      await using group = await Deployment.start(repository, { redisUnit });
      const { a, b } = group.servers;
      await installFiles(group, recording);
      for (const server of [a, b]) {
        const host = group.stage.hostDirectory(server.name);
        const record = JSON.parse(
          await readFile(`${host}/.understudy/start-records/${redisUnit.name}`, 'utf8'),
        );
        await stopUnit(host, redisUnit.name);
        await startUnit(host, redisUnit.name);
        await until('Redis to start', () => server.call('PING').catch(() => undefined));
        for (const setting of Object.entries({
          masteruser: `understudy-replica-${server.name}`,
          replicaof: server === a ? `${b.host} ${b.port}` : '',
          'min-replicas-to-write': String(record.minReplicas),
        }))
          assert.deepEqual(await server.call('CONFIG', 'GET', setting[0]), setting);
      }
    });
  });
