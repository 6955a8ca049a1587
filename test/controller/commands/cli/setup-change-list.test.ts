import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Change, makeChanges } from '../../../../controller/commands/cli/setup/changes.ts';
import { processTerminal, type Terminal } from '../../../../controller/commands/cli/terminal.ts';

const install = (on: string): Change => ({
  on,
  summary: 'Install the script',
  details: ['/usr/local/lib/script'],
  brief: ['Install it'],
  apply: async (report) => {
    report('wrote the script', true);
    if (on === 'b') report('warning: check SELinux');
  },
});

const changes: readonly Change[] = [
  { on: 'here', summary: 'Keep a record', brief: [], apply: async () => undefined },
  install('a'),
  install('b'),
  { on: 'a', summary: 'Stop', details: ['bot.service'], isDisruptive: true, apply: async () => undefined },
];

async function outputOf(verbose: boolean): Promise<string> {
  let text = '';
  const write = (more: string): void => {
    text += more;
  };
  const terminal: Terminal = { ...processTerminal(), out: write, err: write, showsProgress: false };
  assert.equal(await makeChanges({ terminal, flags: { yes: true, verbose } }, changes), undefined);
  return text;
}

test('setup lists a change once for all its machines, and keeps costs and warnings', async () => {
  assert.deepEqual(
    (await outputOf(false))
      .replaceAll(/^ +[\d.]+ s {2}/gm, '')
      .trim()
      .split('\n'),
    [
      'On a, b:',
      '  - Install it',
      'On a:',
      '  - Stop',
      '      bot.service',
      'These changes may move the primary or stop a program. For details, add --verbose.',
      'Making 4 changes.',
      'b: warning: check SELinux',
    ],
  );
});

test('setup --verbose lists every change, detail and step', async () => {
  const text = await outputOf(true);
  assert.match(text, /On here:\n {2}- Keep a record.*On a:.*\/usr\/local\/lib\/script.*On b:/s);
  assert.match(text, /\[2\/4\] a: Install the script\n +wrote the script\n/);
});
