import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { defaultTimeoutMs } from '../../../../controller/adapters/redis/options.ts';
import { mainFile } from '../../../support/controller/controller-process.ts';

test("a name's second address gets half of the time for a connection, if the first is silent", () => {
  const report = `import net from 'node:net';
    process.on('exit', () => console.log(net.getDefaultAutoSelectFamilyAttemptTimeout()));`;
  const args = ['--import', `data:text/javascript,${encodeURIComponent(report)}`, mainFile, '--help'];
  const printed = execFileSync(process.execPath, args, { encoding: 'utf8' });
  assert.equal(Number(printed.trim().split('\n').at(-1)), defaultTimeoutMs / 2);
});
