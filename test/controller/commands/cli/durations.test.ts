import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InvalidArgumentError } from 'commander';
import { describeProgram } from '../../../../controller/commands/cli/program.ts';
import { optionsIn } from '../../../../controller/commands/cli/setup/git/service-source.ts';
import type { Terminal } from '../../../../controller/commands/cli/terminal.ts';

const options = describeProgram({} as Terminal, () => {}).commands.flatMap((command) => command.options);
/** Turns the value of each flag into ms, with the clock at 0. */
const factors = {
  timeout: 1000,
  'git-interval': 1000,
  'target-seconds': 1000,
  'probe-ms': 1,
  for: 1,
  since: -1,
};

/** The distinct values that the commands with this flag read. */
const read = (flag: string, text: string): unknown[] => [
  ...new Set(options.filter((one) => one.name() === flag).map((one) => one.parseArg?.(text, undefined))),
];

test('every flag that takes a duration accepts and refuses the same forms', (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 0 });
  const forms = {
    '45s': 45_000,
    '1m': 60_000,
    '1500ms': 1500,
    '0.01h': 36_000,
    '0d0h1m': 60_000,
    '0min 1.1s': 1100,
  };
  for (const [flag, factor] of Object.entries(factors)) {
    for (const [text, ms] of Object.entries(forms))
      assert.deepEqual(read(flag, text), [ms / factor], `${flag} ${text}`);
    assert.deepEqual(read(flag, '30'), [flag === 'probe-ms' ? 30 : 30_000 / factor]);
    for (const text of [
      '',
      ' ',
      's',
      '-5',
      '-5s',
      '1M',
      '0h30',
      '1 30s',
      '1,5s',
      'infinity',
      'Infinity',
      '20261224000',
    ])
      assert.throws(() => read(flag, text), InvalidArgumentError, `${flag} ${text}`);
  }
});

test('each flag keeps its released forms and its upper limit', (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 0 });
  for (const text of ['0', '.5', '0.0001', '1e2', '0x10', '+5', ' 5 ', '86400'])
    assert.deepEqual(read('timeout', text), [Number(text)]);
  assert.deepEqual(read('for', '9999d'), [9999 * 86_400_000]);
  assert.deepEqual(read('since', '1s999999d1s'), [-999_999 * 86_400_000 - 2000]);
  assert.deepEqual(read('since', '1970-01-01T00:01Z'), [60_000]);
  for (const [flag, text] of [
    ['timeout', '25h'],
    ['for', '10000d'],
    ['for', '0m'],
    ['probe-ms', '61s'],
    ['probe-ms', '9'],
  ] as const)
    assert.throws(() => read(flag, text), InvalidArgumentError);
});

test('setup reads the Git interval of the service as the service does', () => {
  assert.deepEqual(optionsIn('UNDERSTUDY_GIT_INTERVAL=5m'), { gitInterval: 300 });
  assert.deepEqual(optionsIn('UNDERSTUDY_GIT_INTERVAL=soon'), {});
});
