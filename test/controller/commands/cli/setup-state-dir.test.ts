import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choiceOf, type ServiceGroup } from '../../../../controller/commands/cli/setup/service-group.ts';

test('every step of setup opens the group with --state-dir, in a file and in a database', () => {
  const group = { metadata: { name: 'main' } } as ServiceGroup['group'];
  for (const database of [undefined, 'database-url'])
    assert.equal(choiceOf({ file: 'main.yaml', group, database, stateDir: 'state' }).stateDir, 'state');
});
