import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeScript } from '../../../../controller/adapters/hosts/ssh/node-script.ts';

test('every script fits into one argument of a Linux command, with room to spare', async () => {
  for (const name of ['understudy-node', 'understudy-node-install', 'understudy-survey'])
    assert.ok(Buffer.byteLength((await NodeScript.read(name)).text) < 120_000, name);
});

test('the files that a script writes keep their comments', async () => {
  const { text } = await NodeScript.read('understudy-node-install');
  assert.match(text, /<<END\n# Made by understudy-node-install/);
  assert.match(text, /^# A systemd generator/m);
});
