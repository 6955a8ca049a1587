import assert from 'node:assert/strict';
import { test } from 'node:test';
import { installationOf } from '../../../../controller/commands/cli/node/installation.ts';
import { simAddress } from '../../../support/node/held-address.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

test('the installer is told that a removed primary may still have the virtual IP', async () => {
  const { spec, status } = await settledGroup(['a', 'b', 'c'], 5);
  const group = {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup',
    metadata: { name: 'one' },
    spec: { ...spec, primary: 'b', nodes: spec.nodes.slice(1), address: simAddress },
  } as const;
  const secrets = { read: () => assert.fail('an installation reads no secret') };
  const source = { group, secrets, record: async () => ({ generation: 1, status }) };
  const { more } = await installationOf(source, 'install', { node: 'b', user: 'understudy' });
  assert.deepEqual(
    more?.filter((word) => word.startsWith('peer=')),
    ['peer=a', 'peer=c'],
  );
});
