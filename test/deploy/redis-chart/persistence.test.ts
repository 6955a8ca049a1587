import assert from 'node:assert/strict';
import { test } from 'node:test';
import { render } from './helm.ts';

const config = (settings: object): object => ({ spec: { redis: { config: settings } } });
const aofOf = (values: object): unknown => render(values).FailoverGroup.spec.redis.config.appendonly;

test('a group has an AOF, unless its values refuse one or make it a cache', () => {
  for (const [values, appendonly] of [
    [{}, 'yes'],
    [{ appendonly: null }, 'yes'],
    [config({ save: null }), 'yes'],
    [config({ 'maxmemory-policy': 'allkeys-lru' }), 'yes'],
    [{ appendonly: false }, 'no'],
    [{ appendonly: 'no' }, 'no'],
    [config({ appendonly: 'no' }), 'no'],
    [{ appendonly: true, ...config({ appendonly: false }) }, 'no'],
    [config({ save: '' }), 'no'],
    [{ appendonly: true, ...config({ save: '' }) }, 'yes'],
  ] as const)
    assert.equal(aofOf(values), appendonly, JSON.stringify(values));
});

test('without a cluster, a larger maxmemory never turns the AOF off, since the claims may have been expanded', () => {
  assert.equal(aofOf({ maxmemory: '3gb', storage: { size: '2Gi' } }), 'yes');
});
