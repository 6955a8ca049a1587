/** Runs advice as an operator does: the printed line, in a shell. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import type { Remedy } from '../../../crd/status/finding-status.ts';
import type { Status } from '../../../crd/status.ts';
import { printed } from '../../../reconcilers/facts/advice.ts';

const root = join(import.meta.dirname, '../../..');

export const advising = (reason: string, { findings = [] }: Status) =>
  findings.find((one) => one.reason === reason && one.remedies !== undefined);

/** The command must succeed. Returns its output. */
export async function paste(
  line: string,
  env: NodeJS.ProcessEnv = {},
  cwd = root,
  input = '',
): Promise<string> {
  const PATH = [join(root, 'deploy'), process.env.PATH, join(root, '.cache/bin')].join(delimiter);
  const pasted = promisify(execFile)('sh', ['-c', line], {
    cwd,
    env: { ...process.env, ...env, PATH },
  });
  pasted.child.stdin?.on('error', () => undefined).end(input);
  const { stdout, stderr } = await pasted;
  // redis-cli exits with 0 after an error reply.
  assert.doesNotMatch(stdout, /^(ERR|NOPERM|NOAUTH|READONLY|EXECABORT) /m, line);
  return stdout + stderr;
}

/** Types the password at a prompt, or else puts it into the variable, as the messages ask. */
export const pasteWithPassword = (line: string, password: string): Promise<string> =>
  line.includes('--askpass') || password === ''
    ? paste(line, {}, root, `${password}\n`)
    : paste(line, { REDISCLI_AUTH: password });

/** For a situation that needs a stage of its own. catalogue.test.ts looks for these calls. */
export async function followAdviceOf(
  reason: string,
  status: Status,
  run = (remedy: Remedy): Promise<unknown> => paste(printed(remedy)),
): Promise<void> {
  const { remedies = [] } = advising(reason, status) ?? assert.fail(`${reason} advises no command`);
  for (const remedy of remedies) await run(remedy);
}
