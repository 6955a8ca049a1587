import { spawn } from 'node:child_process';
import { setPriority } from 'node:os';
import { attempt, codeOf } from '../../ports/error-code.ts';
import { redactReply } from '../../ports/secret.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

export interface ToolOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal | undefined;
  /** The secrets that the program sends, and that a server may quote. */
  readonly sent?: readonly string[] | undefined;
  /** The program is killed after this long (ms) without output on stderr. */
  readonly idleMs?: number | undefined;
}

export interface Exit {
  readonly code: number;
  readonly out: Buffer;
  /** The end of stderr, as one line of plain text. */
  readonly complaint: string;
}

/** A large fetch may take any time, as long as it reports progress this often (ms). */
const fetchIdleMs = 30_000;
const maxErrorLength = 32_768;
const maxOutputBytes = 8 * 2 ** 20;
const noise =
  /^(remote: )?(\w+ (objects|deltas):|Total \d)|^(@+|From .*|)$|^Please make sure|^and the repository exists|Could not read from remote/;

function errorSummary(stderr: string): string {
  const lines = stderr.split(/[\r\n]/).map((line) => line.trim().replace(/^(fatal|error): /, ''));
  const last = lines.filter((line) => !noise.test(line)).slice(-3);
  return terminalText(last.join(' ').slice(0, 400)).replace(/\.$/, '');
}

/** Runs git or gpg at a low priority and without a terminal. Rejects with UnderstudyError unless it exits by itself. */
export function runTool(
  program: string,
  args: readonly string[],
  { cwd, env, signal, sent = [], idleMs = fetchIdleMs }: ToolOptions,
): Promise<Exit> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    // In a process group of its own, so that its ssh is killed with it.
    const child = spawn(program, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    const { pid } = child;
    if (pid !== undefined) attempt(() => setPriority(pid, 5));
    const chunks: Buffer[] = [];
    let [bytes, stderr] = [0, ''];
    const fail = (why: string): void => {
      if (pid !== undefined) attempt(() => process.kill(-pid, 'SIGKILL'));
      reject(new UnderstudyError('StoreUnavailable', `${program} ${why}`));
    };
    const cancel = (): void => fail('was cancelled.');
    const timer = setTimeout(fail, idleMs, `timed out after ${idleMs / 1000} s without an answer.`);
    signal?.addEventListener('abort', cancel);
    child.on('error', (error) =>
      fail(
        codeOf(error) === 'ENOENT'
          ? "is not installed. Install it on the controller's machine."
          : `cannot be started (${codeOf(error)}).`,
      ),
    );
    // Without a free file descriptor, there are no pipes.
    child.stdout?.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > maxOutputBytes) fail('printed more than 8 MiB.');
      else chunks.push(chunk);
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr += text;
      if (stderr.length > 2 * maxErrorLength) stderr = redactReply(stderr, sent).slice(-maxErrorLength);
      timer.refresh();
    });
    child.on('close', (code, killedBy) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
      if (code === null) fail(`was killed by ${killedBy}.`);
      else resolve({ code, out: Buffer.concat(chunks), complaint: errorSummary(redactReply(stderr, sent)) });
    });
  });
}
