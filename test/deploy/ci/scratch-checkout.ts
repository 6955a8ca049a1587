import { execFileSync, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';

/** A Git checkout without commits, with the scripts of .ci and other stages. A stage logs to `$RAN`, which `run` returns as `ran`. */
export function scratchCheckout(t: TestContext, script: 'proof' | 'soak', rows: readonly string[]) {
  const root = mkdtempSync(join(tmpdir(), 'understudy-ci-'));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const append = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    appendFileSync(join(root, path), text);
  };
  cpSync(join(import.meta.dirname, '../../../.ci'), join(root, '.ci'), { recursive: true });
  writeFileSync(join(root, `.ci/${script}.stages`), `# NAME KIND MINUTES COMMAND\n\n${rows.join('\n')}\n`);
  append('deploy/bootstrap.sh', '');
  append('docs/guide.md', '# Guide\n');
  append('package.json', '{ "scripts": { "model": "node test/model/main.ts" } }\n');
  mkdirSync(join(root, 'test/support'), { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../support/gate'), join(root, 'test/support/gate'));
  append('.gitignore', '.cache/\n');
  const git = (...args: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.org', ...args], {
      cwd: root,
    });
  const commit = (): void => {
    git('add', '--all');
    git('commit', '--quiet', '--message=Change');
  };
  git('init', '--quiet');
  const log = join(root, '.cache/ran');
  const run = (...args: string[]) => {
    rmSync(log, { force: true });
    const env = { ...process.env, RAN: log };
    const { status, stdout, stderr } = spawnSync(join(root, '.ci', script), args, { env, encoding: 'utf8' });
    return {
      status,
      stdout,
      stderr,
      ran: existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : [],
    };
  };
  return { root, append, git, commit, run };
}
