import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { NodeStage } from './node-stage.ts';

test("a password in root's environment does not make Redis look open to everyone", async (t) => {
  const password = 'from-a-profile';
  const redis = await RedisServer.start({ password });
  t.after(() => redis.stop());
  const stage = await NodeStage.set(['dash']);
  t.after(() => stage.strike());
  const listener = `LISTEN 0 1 127.0.0.1:${redis.port} *:* users:(("redis-server",pid=${redis.pid},fd=6))`;
  await stage.command('ss', `#!/bin/sh\necho '${listener}'`);
  await stage.command('systemctl', '#!/bin/sh\n');
  await stage.useReal('redis-cli');
  const { stdout } = await stage.survey(['redis', `${redis.port}`, 'salt'], { REDISCLI_AUTH: password });
  assert.doesNotMatch(stdout, /^requirepass ignored/m);
  assert.match(stdout, /^answer NOAUTH/m);
});
