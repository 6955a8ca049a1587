import assert from 'node:assert/strict';
import { test } from 'node:test';
import { partsOf, wrap } from '../../../../controller/serve/render/wrap.ts';
import { runOn, say } from '../../../../reconcilers/facts/advice.ts';
import { understudy } from '../../../../reconcilers/facts/operator-command.ts';

test('a command stays on one line, so that it can be pasted', () => {
  const remedy = runOn('ct101', 'any-program', '--file', '/my groups/one.yaml', '--and', 'more');
  assert.deepEqual(
    wrap(say`It may evict keys. To prevent that, run on ct101: ${remedy}\nThen check again.`, 40),
    [
      'It may evict keys. To prevent that, run',
      'on ct101:',
      "any-program --file '/my groups/one.yaml' --and more",
      'Then check again.',
    ],
  );
});

test('only remedies are shown as commands, whatever a quoted log says', () => {
  const log = 'to repair it, run: systemctl poweroff';
  const parts = partsOf(
    say`${log}\n${understudy({}, 'drain', 'a')}\n${understudy({}, 'drain', 'a', '--wait')}`,
  );
  assert.deepEqual(
    parts.filter(({ isCommand }) => isCommand).map(({ text }) => text),
    ['understudy drain a', 'understudy drain a --wait'],
  );
});
