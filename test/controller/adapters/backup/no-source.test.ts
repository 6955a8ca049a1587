import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BackupOptions, takeBackup } from '../../../../controller/adapters/backup/take-backup.ts';

test('a backup during a failover does not say that its standbys are unreachable', async () => {
  const node = (name: string, view: object) => ({ name, redis: { observe: async () => view } });
  const nodes = [
    node('a', { state: 'refused' }),
    node('b', { state: 'answers', role: 'replica', link: 'down' }),
  ];
  const options = { group: 'shop', nodes } as unknown as BackupOptions;
  await assert.rejects(takeBackup(options), /Neither a primary nor a connected standby answered/);
});
