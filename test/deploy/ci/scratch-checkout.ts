import { execFileSync, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';

/** A Git checkout with the scripts of .ci and other stages. A stage logs to `$RAN`, which `run` returns as `ran`. */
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
  append('.gitignore', '.cache/\n');
  execFileSync('git', ['init', '--quiet'], { cwd: root });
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
  return { append, run };
}
