import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';

for (const name of ['understudy-node', 'understudy-node-install', 'understudy-survey']) {
  test(`${name} flushes a file only with sync -d, since uutils otherwise flushes every disk`, async () => {
    assert.equal((await NodeScript.read(name)).text.match(/.*\bsync ["$/].*/g), null);
  });
}
