import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { scratchCheckout } from './scratch-checkout.ts';

const rows = [
  'model simulated 1 echo model >>$RAN # npm run model',
  '  imported',
  'mutants simulated 1 echo mutants >>$RAN # npm run model',
  '  only-if-changed',
  'lab real 1 echo lab >>$RAN; [ ! -e .cache/broken ]',
  '  reconcilers/{plan,fencing}',
  '  docs',
];

function committedCheckout(t: TestContext) {
  const checkout = scratchCheckout(t, 'proof', rows);
  const { append, commit, run } = checkout;
  append(
    'test/model/main.ts',
    "import '../../reconcilers/reconcile.ts';\nnew Worker(beside('worker.ts'));\n",
  );
  append(
    'reconcilers/reconcile.ts',
    "import type { Port } from './port.ts';\nawait import('./plan/plan.ts');\n",
  );
  for (const file of ['plan/plan.ts', 'plan/unused.ts', 'fencing/lease.ts', 'port.ts'])
    append(`reconcilers/${file}`, '\n');
  append('test/model/worker.ts', '\n');
  commit();
  return { ...checkout, ran: (...args: string[]) => run(...args).ran.sort() };
}

test('a change runs the stages that list or import the file, and a change to the checker its mutants too', (t) => {
  const { append, ran } = committedCheckout(t);
  for (const [file, expected] of [
    ['reconcilers/port.ts', []],
    ['reconcilers/plan/plan.ts', ['lab', 'model']],
    ['reconcilers/reconcile.ts', ['model']],
    ['reconcilers/fencing/new.ts', ['lab']],
    ['test/model/worker.ts', ['model', 'mutants']],
    ['package.json', ['lab', 'model', 'mutants']],
  ] as const) {
    append(file, file.endsWith('.ts') ? 'changed();\n' : '\n');
    assert.deepEqual(ran(), expected, file);
  }
});

test('a deleted file, and an edited command, each run their stage', (t) => {
  const { append, git, ran } = committedCheckout(t);
  git('rm', '--quiet', 'reconcilers/plan/unused.ts');
  append('.ci/proof.stages', 'added real 1 echo added >>$RAN\n');
  assert.deepEqual(ran(), ['added', 'lab']);
  git('rm', '--quiet', 'test/model/worker.ts');
  assert.deepEqual(ran(), ['model', 'mutants']);
});

test('prose runs nothing, and a block that tests run only the stages that list its page', (t) => {
  const { append, ran } = committedCheckout(t);
  append('docs/guide.md', 'More.\n```sh\nunderstudy status\n```\n');
  append('README.md', 'More.\n');
  assert.deepEqual(ran(), []);
  append('docs/guide.md', '```sh\n# on the controller\nunderstudy setup\n```\n');
  assert.deepEqual(ran(), ['lab']);
  for (const text of ['```python\napp = Celery()\n```\n', '```sql\nSELECT 1;\n```\n', '### Celery\n']) {
    append('docs/guide.md', text);
    assert.deepEqual(ran(), ['lab'], text);
  }
  append('docs/guide.md', '## Another section\n');
  assert.deepEqual(ran(), ['lab']);
});

test('wording, comments and layout run no stage, although a release repeats them all', (t) => {
  const { root, commit, ran } = committedCheckout(t);
  const write = (text: string) => writeFileSync(join(root, 'reconcilers/plan/plan.ts'), text);
  write("plan('noeviction', 'It has stopped.');\n");
  commit();
  ran('--all');
  write("// Why.\n\nplan(\n  'noeviction',\n  'It is not running any more.',\n);\n");
  assert.deepEqual([ran(), ran('--all')], [[], ['lab', 'model']]);
  write("plan('allkeys-lru', 'It has stopped.');\n");
  assert.deepEqual(ran(), ['lab', 'model']);
});

test('commits count from --since, from the upstream branch, or else from origin', (t) => {
  const { append, git, commit, run, ran } = committedCheckout(t);
  git('branch', 'landed');
  append('reconcilers/fencing/lease.ts', 'changed();\n');
  commit();
  assert.match(
    run('--list', '--since', 'landed').stdout,
    /^lab .*\n {2}due: reconcilers\/fencing\/lease\.ts$/m,
  );
  git('branch', '--quiet', '--set-upstream-to=landed');
  assert.match(run('--list').stdout, /^1 of 3 stages are due/m);
  git('update-ref', 'refs/remotes/origin/HEAD', 'landed');
  git('checkout', '--quiet', '-b', 'unpushed');
  assert.deepEqual(ran(), ['lab']);
});

test('--all takes an earlier result only from the same product', (t) => {
  const { append, ran } = committedCheckout(t);
  assert.deepEqual(ran('--all'), ['lab', 'model']);
  for (const file of ['README.md', 'test/of-ci.test.ts', '.ci/run']) append(file, '\n');
  assert.deepEqual(ran('--all'), []);
  append('controller/unlisted.ts', '\n');
  assert.deepEqual([ran(), ran('--all')], [[], ['lab', 'model']]);
});

test('after a change to test code, --all repeats only the stages that run it', (t) => {
  const { append, commit, ran } = committedCheckout(t);
  append('test/model/main.ts', 'run(`node /opt/understudy/test/on-host.ts`);\n');
  commit();
  ran('--all');
  for (const file of ['test/model/worker.ts', 'test/on-host.ts']) {
    append(file, '\n');
    commit();
    assert.deepEqual(ran('--all'), ['model'], file);
  }
});

test('a stage that is only-if-changed runs by name, and with --all once after a change to its inputs', (t) => {
  const { append, git, commit, ran } = committedCheckout(t);
  assert.deepEqual(ran('mutants'), ['mutants']);
  git('branch', 'released');
  append('test/model/worker.ts', '\n');
  commit();
  assert.deepEqual(ran('--all', '--since', 'released'), ['lab', 'model', 'mutants']);
  append('controller/unlisted.ts', '\n');
  assert.deepEqual(ran('--all', '--since', 'released'), ['lab', 'model']);
});

test('a stage that has failed stays due, although its inputs are unchanged', (t) => {
  const { append, run } = committedCheckout(t);
  append('.cache/broken', '');
  run('lab');
  const { status, ran } = run();
  assert.deepEqual([status, ran], [1, ['lab']]);
});

test('an input that does not exist, or a wrong --since, runs nothing', (t) => {
  const { append, run } = committedCheckout(t);
  const refusal = (...args: string[]): string => {
    const { status, ran, stderr } = run(...args);
    assert.deepEqual([status, ran], [2, []]);
    return stderr;
  };
  assert.match(refusal('--since', 'nowhere'), /needs a commit, not 'nowhere'/);
  assert.match(refusal('--since', 'HEAD', 'lab'), /cannot go with names/);
  append('.ci/proof.stages', '  reconcilers/{plan,moved}\n');
  assert.match(refusal(), /The stage lab lists reconcilers\/moved, which does not exist/);
});
