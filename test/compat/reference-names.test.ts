import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownVersion } from '../../controller/ports/own-version.ts';
import { read } from '../docs/pages.ts';
import { goneUnsaid, namesInReference, namesOfLatestRelease, namesOnPage } from './reference-names.ts';

test('no name of the latest release disappears from the reference without a line in the changelog', () => {
  const released = namesOfLatestRelease();
  for (const name of [
    'understudy status',
    '--watch',
    'spec.primary',
    'PrimaryProcessDead',
    'understudy_epoch',
  ])
    assert.ok(
      released.some((one) => one.name === name),
      `${name} was not read from the release's reference`,
    );
  const changes = read('docs/reference/releases.md')
    .split(/^## /m)
    .find((text) => text.startsWith(ownVersion()));
  assert.deepEqual(goneUnsaid(released, namesInReference(read), changes ?? ''), []);
});

const commands = (...sections: string[]) => namesOnPage('commands', sections.join('\n'));
const status = '### understudy status\n[Cluster flags](#cluster-flags) apply.\n| `-w, --watch` | Follow |';
const cluster = '## Cluster flags\n| `--context <name>` | The context |';

test('a flag that one command loses is missed, although another command still has it', () => {
  const before = commands(status, status.replace('status', 'events'), cluster);
  const now = commands(status, '### understudy events\n| `--watch` | Follow |', cluster);
  assert.deepEqual(goneUnsaid(before, now, ''), [
    'commands, understudy events: -w',
    'commands, understudy events: --context',
  ]);
  assert.deepEqual(goneUnsaid(before, now, '`events` has lost `-w` and `--context`.'), []);
});

test('a flag may move from the table of its command to a shared one', () => {
  const before = commands('### understudy status\n| `--context <context>` | The context |');
  assert.deepEqual(goneUnsaid(before, commands(status, cluster), ''), []);
});
