import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aofProposal } from '../../../../controller/commands/cli/setup/aof-proposal.ts';
import { UnderstudyError } from '../../../../controller/ports/understudy-error.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const snapshots = { save: '3600 1', appendonly: 'no' };

interface Case {
  readonly config?: Record<string, string>;
  readonly shown?: Record<string, string>;
  readonly followsGit?: boolean;
  readonly isNew?: boolean;
  readonly isReadOnly?: boolean;
}

async function outcome({
  config = {},
  shown = snapshots,
  followsGit = false,
  isNew = false,
  isReadOnly = false,
}: Case) {
  const spec = simSpec(['a', 'b'], 0);
  const proposal = await aofProposal(
    { ...spec, redis: { ...spec.redis, config } },
    { followsGit, isNew },
    async () => shown,
  );
  let text = 'spec: {redis: {config: {}}}';
  const advice = await proposal.apply({
    editDocument: async (edit) => {
      if (isReadOnly) throw new UnderstudyError('EditFailed', 'It was not changed.');
      text = edit(text);
      return true;
    },
  });
  return { listed: proposal.effects.length, isEdited: text.includes('appendonly: "yes"'), advice };
}

test('setup lists and makes the edit for a group that has only snapshots', async () => {
  assert.deepEqual(await outcome({}), { listed: 1, isEdited: true, advice: undefined });
});

test("setup lists a new group's AOF, unless every Redis has one already", async () => {
  const drafted = { config: { appendonly: 'yes' }, isNew: true };
  assert.deepEqual(await outcome(drafted), { listed: 1, isEdited: false, advice: undefined });
  assert.equal((await outcome({ ...drafted, shown: { ...snapshots, appendonly: 'yes' } })).listed, 0);
  assert.equal((await outcome({ ...drafted, isNew: false })).listed, 0);
});

test('setup leaves an explicit no, and a cache, alone', async () => {
  const cases = [
    { config: { appendonly: 'no' } },
    { config: { save: '' } },
    { shown: { ...snapshots, save: '' } },
  ];
  for (const one of cases)
    assert.deepEqual(await outcome(one), { listed: 0, isEdited: false, advice: undefined });
});

test('setup names the field to set if it cannot make the edit, or cannot tell whether Redis is a cache', async () => {
  for (const one of [{ followsGit: true }, { isReadOnly: true }, { shown: {} }]) {
    const { isEdited, advice } = await outcome(one);
    assert.equal(isEdited, false);
    assert.match(advice ?? '', /Set spec\.redis\.config\.appendonly to "yes"/);
  }
});
