import assert from 'node:assert/strict';
import { test } from 'node:test';
import { remoteText } from '../../../../controller/adapters/hosts/ssh/remote-text.ts';
import { messageOf } from '../../../../controller/adapters/notify/message.ts';
import type { Notice } from '../../../../crd/status/notice-status.ts';

test("the colours and links of a program's log reach no sink", () => {
  const log = '\x1b[1;31mERROR\x1b[0m\x1b[K: \x1b]8;;file:///bot.py\x07bot.py\x1b]8;;\x07 [3m]';
  const { title, text } = messageOf('g', { title: log, text: `${log}\r\n\x07` } as Notice);
  const plain = 'ERROR: bot.py [3m]';
  assert.deepEqual([remoteText(log), title, text], [plain, plain, `${plain}\n\\x07`]);
});
