import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstError } from '../../../controller/ports/error-code.ts';

test('an attempt over several addresses is explained by its first error', () => {
  const [first, second] = [new Error('first'), new Error('second')];
  assert.equal(firstError(new AggregateError([first, second])), first);
  assert.equal(firstError(new AggregateError([new AggregateError([first]), second])), first);
});

test('any other error, and an aggregate of none, stays as it is', () => {
  for (const cause of [new Error('plain'), new AggregateError([], 'empty'), 'text', undefined])
    assert.equal(firstError(cause), cause);
});
