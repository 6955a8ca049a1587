import assert from 'node:assert/strict';
import { test } from 'node:test';
import { surveyInfo } from '../../../../controller/adapters/redis/survey-info.ts';

test('a primary, and a replica of Valkey, as their INFO has them', () => {
  const primary = [
    'redis_version:7.0.15',
    'redis_mode:standalone',
    'role:master',
    'db0:keys=12,expires=0',
    'db3:keys=1',
  ];
  assert.deepEqual(surveyInfo(primary), { version: 'Redis 7.0.15', mode: 'standalone', keys: 13 });
  const replica = [
    'redis_version:7.2.4',
    'valkey_version:8.1.1',
    'server_mode:cluster',
    'role:slave',
    'master_host:10.0.0.1',
  ];
  assert.deepEqual(surveyInfo(replica), {
    version: 'Valkey 8.1.1',
    mode: 'cluster',
    keys: 0,
    follows: '10.0.0.1',
  });
});
