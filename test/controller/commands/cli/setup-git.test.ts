import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestedSource } from '../../../../controller/commands/cli/setup/git/requested-source.ts';
import {
  noSource,
  optionsIn,
  withOptions,
} from '../../../../controller/commands/cli/setup/git/service-source.ts';

const options = {
  git: 'https://example.org/redis.git',
  gitPath: 'my $groups #1',
  gitInterval: 5,
  gitTokenFrom: '/etc/understudy/git-token',
  gitSignersFrom: '/etc/understudy/git-signers',
};
const current = { ...noSource, options };

test('the Git options are replaced and removed without touching other lines', () => {
  const others = '#UNDERSTUDY_GIT=example\nUNDERSTUDY_HTTP=8080';
  const text = withOptions(` UNDERSTUDY_GIT_BRANCH="old"\n${others}`, options);
  assert.deepEqual(optionsIn(text), options);
  assert.equal(withOptions(text, {}), `${others}\n`);
});

test('a flag changes only its own option, and an empty one removes it', async () => {
  const changed = await requestedSource(current, { gitBranch: 'next', gitPath: '' });
  assert.deepEqual(changed.options, { ...options, gitBranch: 'next', gitPath: undefined });
});

test('another server does not get the token, and still needs signatures', async () => {
  const moved = (await requestedSource(current, { git: 'https://example.net/redis.git' })).options;
  assert.deepEqual([moved.gitTokenFrom, moved.gitSignersFrom], [undefined, options.gitSignersFrom]);
});

test('a flag that cannot be used is reported by name', async () => {
  await assert.rejects(requestedSource(noSource, { gitBranch: 'main' }), /--git-branch needs a repository/);
  await assert.rejects(requestedSource(current, { gitTokenFrom: '/dev/null' }), /--git-token-from: .* empty/);
  assert.throws(() => withOptions('', { gitPath: 'a\nb' }), /--git-path must have no/);
});
