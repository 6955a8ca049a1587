import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { temporaryLab } from '../../e2e/lab/temporary-lab.ts';
import { unpackSource } from '../../support/released-source.ts';
import { repository } from '../../support/repository.ts';

/** The first logins are over by then (ms), and no check falls on either end of the measurement. */
const settleMs = 50_000;

/** What the checks of two fences over SSH leave in the hypervisor's journal per day. */
export async function benchFence(seconds: number, commit?: string): Promise<object> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'understudy-source-'));
  cleanup.defer(() => rm(folder, { recursive: true }));
  const lab = temporaryLab('fence');
  cleanup.defer(() => lab.clean());
  await lab.up({ hypervisor: true });
  for (const node of ['n27', 'n28', 'hypervisor']) await lab.disconnect(node);
  const root = commit === undefined ? repository : unpackSource(commit, folder);
  const [program = '', ...args] = lab.enter([
    ...[process.execPath, join(import.meta.dirname, 'fence-checks.ts'), root],
    ...[lab.address('hypervisor'), lab.privateKeyFile, lab.knownHostsFile],
  ]);
  const child = cleanup.adopt(
    spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] }),
    (one) => void one.kill(),
  );
  const journal = async (): Promise<string[]> =>
    (await lab.console('hypervisor', ['journalctl', '-b', '-q', '-o', 'short'])).stdout
      .split('\n')
      .slice(0, -1);
  let answers = '';
  child.stdout.on('data', (text: Buffer) => {
    answers += text;
  });
  await delay(settleMs);
  const { length } = await journal();
  answers = '';
  await delay(seconds * 1_000);
  const lines = (await journal()).slice(length);
  const perDay = (all: readonly string[], part = ''): number =>
    Math.round((all.filter((line) => line.includes(part)).length * 86_400) / seconds);
  return {
    ...{ bench: 'fence', seconds },
    answersPerDay: perDay(answers.split('\n'), 'FenceNotConfirmed'),
    loginsPerDay: perDay(lines, 'Accepted publickey'),
    journalLinesPerDay: perDay(lines),
  };
}
