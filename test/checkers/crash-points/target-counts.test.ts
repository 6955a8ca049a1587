import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisCounts } from './target-counts.ts';

const start = '7:C # oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo';
const exit = '7:M # Redis is now ready to exit, bye bye...';

test('a restart of Redis counts as one stop, whether it exited in time or was killed', () => {
  const { starts, stops } = redisCounts([start, exit, start].join('\n'));
  assert.deepEqual({ starts, stops }, { starts: 2, stops: 1 });
  assert.deepEqual(redisCounts([start, start].join('\n')), redisCounts([start, exit, start].join('\n')));
  assert.equal(redisCounts(start).stops, 0);
});
