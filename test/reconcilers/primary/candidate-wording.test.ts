import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import { crashed, groupOf, type NodeOptions } from '../group-of.ts';

function refusalOf(ct101: NodeOptions): string {
  const group = groupOf({ nodes: { ct101 } });
  const [from, node] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
  return whyNotTakeOver({ group, node, from, planned: true })?.message ?? '';
}

test('a standby with a closed port is said to have no Redis, unless its host reports that Redis runs', () => {
  assert.match(refusalOf(crashed), /^ct101 has no running Redis/);
  assert.match(
    refusalOf({ redis: { state: 'refused' } }),
    /^ct101 refuses connections to its port\. .*is active there\..*the firewall\.$/,
  );
});
