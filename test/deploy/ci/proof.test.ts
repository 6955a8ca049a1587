import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scratchCheckout } from './scratch-checkout.ts';

const rows = ['lab real 1 echo lab >>$RAN', 'model simulated 1 sleep 0.3; echo model >>$RAN'];

test('simulated stages have ended before a stage on real servers starts', (t) => {
  const { status, ran } = scratchCheckout(t, 'proof', rows).run();
  assert.deepEqual([status, ran], [0, ['model', 'lab']]);
});

test('a change of prose repeats nothing, of a block that tests run the real stages, and of source all', (t) => {
  const { run, append } = scratchCheckout(t, 'proof', rows);
  run();
  append('docs/guide.md', 'More.\n```sh\nunderstudy status\n```\n');
  append('README.md', 'More.\n');
  const { status, ran } = run();
  assert.deepEqual([status, ran], [0, []]);
  append('docs/guide.md', '```sh\n# on the controller\nunderstudy setup\n```\n');
  assert.deepEqual(run().ran, ['lab']);
  append('controller/main.ts', '\n');
  assert.deepEqual(run().ran, ['model', 'lab']);
});

test('a failed stage turns the gate red, stops no other, and is the only one to be repeated', (t) => {
  const { run } = scratchCheckout(t, 'proof', ['bad simulated 1 echo bad >>$RAN; false; true', ...rows]);
  const first = run();
  assert.deepEqual([first.status, first.ran.sort()], [1, ['bad', 'lab', 'model']]);
  assert.match(first.stdout, /FAILED bad: see \.cache\/proof\/\w+\/bad\.log/);
  assert.deepEqual(run().ran, ['bad']);
});

test('with --fail-fast the first failure stops the running stages and starts no more', (t) => {
  const slow = 'slow simulated 1 sleep 60; echo slow >>$RAN';
  const { status, ran, stdout } = scratchCheckout(t, 'proof', ['bad simulated 1 false', slow, ...rows]).run(
    '--fail-fast',
  );
  assert.deepEqual([status, ran], [1, []]);
  assert.match(stdout, /not run slow/);
});

test('a stage does not count if the source changed while it ran', (t) => {
  const { status, stdout } = scratchCheckout(t, 'proof', ['edits simulated 1 echo >>main.ts']).run();
  assert.equal(status, 1);
  assert.match(stdout, /the source changed/);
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
