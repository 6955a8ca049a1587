import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { NodeScript } from '../../../../../controller/adapters/hosts/ssh/node-script.ts';

test('the installer fits into one argument of a Linux command, with room to spare', async () => {
  assert.ok(Buffer.byteLength((await NodeScript.read('understudy-node-install')).text) < 120_000);
});

test('a piped script may be longer than one argument, and gets its words, its input and its own text', () => {
  const text = `${'# A line of padding.\n'.repeat(10_000)}cat; echo "$0 $* \${#UNDERSTUDY_NODE_TEXT}"; exit 7`;
  const call = { verb: 'start', args: ['a b', "'"], input: 'input\n', limitSeconds: 60 };
  const { command, stdin } = new NodeScript(text).command('piped', 'root', call);
  const { stdout, status } = spawnSync('sh', ['-c', command], { input: stdin, encoding: 'utf8' });
  assert.deepEqual([stdout, status], [`input\nunderstudy-node start a b ' ${text.length}\n`, 7]);
});

test('the files that a script writes keep their comments', async () => {
  const { text } = await NodeScript.read('understudy-node-install');
  assert.match(text, /<<END\n# Made by understudy-node-install/);
  assert.match(text, /^# A systemd generator/m);
});
