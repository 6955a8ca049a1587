import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../temporary-folder.ts';
import { acted } from './controller-log.ts';
import { ControllerProcess, runCommand, shippedCommand } from './controller-process.ts';

const script = (text: string) => ({ command: ['sh', '-c', text] });

test('a command runs behind its wrapper and with its environment', async () => {
  const wrap = (argv: readonly string[]) => ['sh', '-c', 'echo "$NOTE" >&2; exec "$@"', 'sh', ...argv];
  const ended = await runCommand(['--version'], { command: [shippedCommand], wrap, env: { NOTE: 'hello' } });
  assert.deepEqual([ended.code, ended.err], [0, 'hello\n']);
  assert.match(ended.out, /\d+\.\d+\.\d+/);
});

test('the log is parsed and written to its file, and a frozen process can be stopped', async (t) => {
  const folder = temporaryFolder(t);
  const logFile = join(folder, 'log');
  const line = '{"msg":"acted","action":"promote","outcome":"done"}';
  const controller = new ControllerProcess([], { ...script(`echo '${line}' >&2; exec sleep 100`), logFile });
  await controller.line('the promotion', acted('promote'));
  controller.freeze();
  assert.equal((await controller.stop()).signal, 'SIGTERM');
  assert.equal(readFileSync(logFile, 'utf8'), `${line}\n`);
});

test('waiting for a line fails with the log when the process exits', async () => {
  const controller = new ControllerProcess([], script('echo out of memory >&2'));
  await assert.rejects(controller.line('the promotion', acted('promote')), /the promotion\nout of memory/);
});

test('a command is interrupted when it prints the expected text', async () => {
  const ended = await runCommand([], {
    ...script('echo waiting >&2; exec sleep 100'),
    interruptAt: /waiting/,
  });
  assert.equal(ended.signal, 'SIGINT');
});
