import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

interface Ended {
  readonly code: unknown;
  readonly stdout: string;
  readonly stderr: string;
}

/** More than any of them takes to see that it was asked for nonsense, on a machine that is busy. */
const limitMs = 30_000;

function run(checker: string, args: readonly string[]): Promise<Ended> {
  const program = join(import.meta.dirname, '../../checkers', checker, 'main.ts');
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...args], { timeout: limitMs }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? error?.signal ?? 0, stdout, stderr }),
    );
  });
}

/** The arguments for each checker, and the word that its error must mention. */
const nonsense: readonly (readonly [checker: string, args: readonly string[], expected: string])[] = [
  ['chaos', ['--minutes', 'abc'], 'abc'],
  ['chaos', ['--minutes', '0'], '--minutes'],
  ['chaos', ['--seed', '-1'], '--seed'],
  ['crash-points', ['--scenario', 'nosuch'], 'nosuch'],
  ['crash-points', ['--jobs', '0'], '--jobs'],
  ['fields', ['--from-each', 'abc'], 'abc'],
  ['fields', ['stray'], 'stray'],
  ['model', ['--mutant', 'NOSUCH'], 'NOSUCH'],
  ['model', ['--world', '7'], '--world'],
  ['restarts', ['--case', 'nosuch'], 'nosuch'],
  ['restarts', ['--persistence', 'none', '--primary-files', 'old'], 'no files'],
  ['restarts', ['--seed', '1'], '--random'],
];
const unknown = ['chaos', 'crash-points', 'fields', 'model', 'restarts'].map(
  (checker) => [checker, ['--nosuch', '3'], '--nosuch'] as const,
);

for (const [checker, args, expected] of [...nonsense, ...unknown])
  test(`${checker} ${args.join(' ')} checks nothing, says so, and is not ok`, async () => {
    const { code, stdout, stderr } = await run(checker, [...args, '--json']);
    assert.equal(code, 64, stderr);
    const [line = '', ...more] = stdout.trimEnd().split('\n');
    assert.deepEqual(more, []);
    const { ok, error } = JSON.parse(line) as { ok: unknown; error: unknown };
    assert.equal(ok, false);
    assert.match(String(error), new RegExp(expected));
    assert.match(stderr, /^(npm run|\.ci\/suite) /m);
    assert.doesNotMatch(stderr, /^\s+at /m);
  });

test('a choice that leaves nothing to check is not ok', async () => {
  const { code, stdout } = await run('model', ['--no-mutants', '--mutant', 'fence', '--json']);
  assert.notEqual(code, 0);
  assert.equal((JSON.parse(stdout) as { ok: unknown }).ok, false);
});
