import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setupArguments } from '../../../../controller/commands/cli/setup/new-group.ts';

test('a remedy that repeats setup keeps the flags that were given', () => {
  const flags = {
    name: 'shop',
    paused: true,
    dryRun: true,
    databaseFrom: '/etc/url',
    git: 'https://example.org/redis.git',
    gitInterval: 5,
    newHostKey: ['SHA256:a', 'SHA256:b'],
  };
  assert.deepEqual(
    setupArguments(flags)
      .join(' ')
      .split(/ (?=--)/)
      .sort(),
    [
      '--database-from /etc/url',
      '--dry-run',
      '--git https://example.org/redis.git',
      '--git-interval 5',
      '--name shop',
      '--new-host-key SHA256:a',
      '--new-host-key SHA256:b',
      '--paused',
    ],
  );
  assert.deepEqual(setupArguments({ git: false }), ['--no-git']);
});

test('a remedy that repeats setup asks before it acts on a guessed port or host', () => {
  assert.deepEqual(setupArguments({ yes: true }), []);
});
