import assert from 'node:assert/strict';
import { test } from 'node:test';
import { controllersIn } from '../../../controller/redis/claims.ts';

test('the connection of a frozen controller does not count as a controller', () => {
  const clients = [
    'id=3 addr=10.0.0.1:1 name=understudy:cache:7 idle=35',
    'id=4 addr=10.0.0.2:1 name=understudy:cache idle=3',
    'id=5 addr=10.0.0.3:1 name=understudy:other:7 idle=0',
  ];
  assert.deepEqual(controllersIn(clients.join('\n'), 'understudy:cache'), ['10.0.0.2:1']);
});
