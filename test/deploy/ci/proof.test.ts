import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { scratchCheckout } from './scratch-checkout.ts';

const rows = ['lab real 1 echo lab >>$RAN', 'model simulated 1 echo model >>$RAN'];

/** A command that logs `own`, and fails unless another stage logs `other` while it runs. */
const meeting = (own: string, other: string): string =>
  `echo ${own} >>$RAN; timeout 120 sh -c 'until grep -q ${other} $RAN; do sleep 0.1; done'`;

test('a simulated stage runs beside a real one at idle priority, and a benchmark after both', (t) => {
  const { status, ran } = scratchCheckout(t, 'proof', [
    'rest bench 1 echo rest >>$RAN',
    `lab real 1 ${meeting('lab', 'model')}`,
    `model simulated 1 ${meeting('model', 'lab')}; sleep 0.5; chrt -p $$ | grep -o SCHED_IDLE >>$RAN`,
  ]).run();
  assert.deepEqual([status, ran.slice(2)], [0, ['SCHED_IDLE', 'rest']]);
});

test('a third real stage waits until one of two has ended', (t) => {
  const { status, ran } = scratchCheckout(t, 'proof', [
    `one real 1 ${meeting('one', 'two')}; sleep 0.5; echo ended >>$RAN`,
    `two real 1 ${meeting('two', 'three')}`,
    'three real 1 echo three >>$RAN',
  ]).run();
  assert.deepEqual([status, ran.slice(2)], [0, ['ended', 'three']]);
});

test('a benchmark waits until the one before it has ended', (t) => {
  const { status, ran } = scratchCheckout(t, 'proof', [
    'one bench 1 sleep 0.5; echo one >>$RAN',
    'two bench 1 echo two >>$RAN',
  ]).run();
  assert.deepEqual([status, ran], [0, ['one', 'two']]);
});

test('a failed stage turns the gate red, stops no other, and is the only one to be repeated', (t) => {
  const { run } = scratchCheckout(t, 'proof', ['bad simulated 1 echo bad >>$RAN; false; true', ...rows]);
  const first = run();
  assert.deepEqual([first.status, first.ran.sort()], [1, ['bad', 'lab', 'model']]);
  assert.match(first.stdout, /FAILED bad: see \.cache\/proof\/bad\.log/);
  assert.deepEqual(run().ran, ['bad']);
});

test('with --fail-fast the first failure stops the running stages and starts no more', (t) => {
  const slow = 'slow simulated 1 sleep 60; echo slow >>$RAN';
  const later = ['model simulated 1 echo model >>$RAN', 'rest bench 1 echo rest >>$RAN'];
  const { run } = scratchCheckout(t, 'proof', ['bad simulated 1 false', slow, ...later]);
  const { status, ran, stdout } = run('--fail-fast');
  assert.deepEqual([status, ran], [1, []]);
  assert.match(stdout, /not run slow/);
});

for (const [file, counts] of [
  ['main.ts', false],
  ['test/own.ts', false],
  ['test/other.ts', true],
] as const)
  test(`a stage ${counts ? 'counts' : 'does not count'} if ${file} changed while it ran`, (t) => {
    const { append, run } = scratchCheckout(t, 'proof', [`edits simulated 1 echo >>${file} # test/own.ts`]);
    append('test/own.ts', '\n');
    const { status, stdout } = run();
    assert.deepEqual([status, /changed while it ran/.test(stdout)], counts ? [0, false] : [1, true]);
  });

test('the wall time counts stages that ran side by side once, and leaves out the time between two runs', (t) => {
  const { root, run } = scratchCheckout(t, 'proof', [...rows, 'rest bench 1 true']);
  run();
  const results = join(root, '.cache/proof');
  for (const [name, secondsAndEnd] of [
    ['lab', '600 1600'],
    ['model', '300 1700'],
    ['rest', '50 9000'],
  ]) {
    const [file = ''] = globSync(join(results, `${name}.????????????????`));
    writeFileSync(file, readFileSync(file, 'utf8').replace(/\d+ \d+\n/, `${secondsAndEnd}\n`));
  }
  assert.match(run('--all').stdout, /Ran 0 of 3 stages .* took 750 s of wall time/);
});

test('an empty result, as a full disk leaves it, counts as none', (t) => {
  const { root, run } = scratchCheckout(t, 'proof', rows);
  run();
  for (const file of globSync(join(root, '.cache/proof/lab.*'))) writeFileSync(file, '');
  assert.deepEqual(run('--all').ran, ['lab']);
});

test('stages are chosen by name or kind, and an unknown name runs nothing', (t) => {
  const { run } = scratchCheckout(t, 'proof', rows);
  const wrong = run('lab', 'labs');
  assert.deepEqual([wrong.status, wrong.ran], [2, []]);
  assert.match(wrong.stderr, /no stage labs. Choose from: lab model/);
  assert.deepEqual([run('lab').ran, run('simulated').ran], [['lab'], ['model']]);
});

for (const [signal, code] of [
  ['HUP', 129],
  ['TERM', 143],
] as const)
  test(`SIG${signal} stops the running stage, and says so`, (t) => {
    // The stage's parent is `timeout`, and the gate is the parent of that.
    const stage = `long real 1 echo $$ >>$RAN; kill -${signal} $(cut -d ' ' -f 4 /proc/$PPID/stat); exec sleep 20`;
    const { status, ran, stderr } = scratchCheckout(t, 'proof', [stage]).run();
    assert.equal(status, code);
    assert.match(stderr, /Stopping long/);
    assert.throws(() => process.kill(Number(ran[0]), 0), { code: 'ESRCH' });
  });
