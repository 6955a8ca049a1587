import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Machine } from '../../../../controller/commands/cli/setup/database/machines.ts';
import { nodeServiceChanges } from '../../../../controller/commands/cli/setup/database/node-services.ts';
import { ownVersion } from '../../../../controller/ports/own-version.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const machine = (name: string, version: string): Machine => ({
  name,
  run: async (script) => (script.includes('LoadState') ? `LoadState=loaded\nVersion=${version}\n` : '\n'),
});

function planBeside(t: TestContext, otherVersion: string): Promise<unknown> {
  const database = join(temporaryFolder(t), 'store-url');
  writeFileSync(database, 'postgres://127.0.0.1/understudy\n', { mode: 0o600 });
  return nodeServiceChanges(
    [machine('a', ownVersion()), machine('b', otherVersion)],
    database,
    undefined,
    [],
  );
}

test('setup is refused while the other controller is older, since it could lead with what setup changes', (t) =>
  assert.rejects(
    planBeside(t, '0.8.0'),
    /b has Understudy 0\.8\.0.* Nothing was changed\. Install .* there/,
  ));

test('setup goes on beside the same version, a later one, or a command that it cannot find', async (t) => {
  for (const version of [ownVersion(), '100.0.0', '']) await planBeside(t, version);
});
