import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scratchCheckout } from './scratch-checkout.ts';

test('a stage that takes a seed is repeated with new ones, and a failure names the command that repeats it', (t) => {
  const rows = ['fixed real 1 echo fixed >>$RAN', 'search simulated 1 echo $SEED >>$RAN; [ $SEED != 2007 ]'];
  const { status, ran, stdout } = scratchCheckout(t, 'soak', rows).run('--minutes', '5', '--seed', '7');
  assert.deepEqual([status, ran.sort()], [1, ['1007', '2007', '7', 'fixed']]);
  assert.match(stdout, /FAILED search.*\.ci\/soak --minutes \d+ --seed 2007 search/s);
});

test('each run prints a fresh seed', (t) => {
  const { run } = scratchCheckout(t, 'soak', ['fixed real 1 printenv SEED >>$RAN']);
  const [one, other] = [run('--minutes', '5'), run('--minutes', '5')];
  assert.equal(one.status, 0);
  assert.match(one.stdout, new RegExp(`Seed ${one.ran[0]},`));
  assert.notDeepEqual(one.ran, other.ran);
});

test('a stage that does not fit into the time is named, and a soak that ran nothing is not green', (t) => {
  const { run } = scratchCheckout(t, 'soak', ['short real 1 true', 'long real 60 echo long >>$RAN']);
  const { status, ran, stdout } = run('--minutes', '5');
  assert.deepEqual([status, ran], [0, []]);
  assert.match(stdout, /passed short\nno time for long/);
  assert.equal(run('--minutes', '5', 'long').status, 2);
});

test('a missing or malformed time is refused before anything runs', (t) => {
  const { run } = scratchCheckout(t, 'soak', ['short real 1 echo short >>$RAN']);
  for (const args of [[], ['--minutes'], ['--minutes', '1h'], ['--minutes', '0']]) {
    const { status, ran, stderr } = run(...args);
    assert.deepEqual([status, ran], [2, []]);
    assert.match(stderr, /^--minutes/);
  }
});
