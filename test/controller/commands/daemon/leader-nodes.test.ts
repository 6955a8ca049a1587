import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reuseSshLogins } from '../../../../controller/commands/daemon/database/leader-nodes.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { NodeObservation } from '../../../../reconcilers/facts/observation.ts';

/** A follower that reached a, but not b, begins to lead. */
function newTerm(fits: boolean) {
  const open = new Map<unknown, string>();
  const port = (label: string) => {
    const made = { close: () => void open.delete(made) };
    open.set(made, label);
    return made;
  };
  const nodesOf = (who: string) =>
    ['a', 'b'].map((name) => ({ name, redis: port(who), host: port(who) }) as unknown as GroupNode);
  const seen = Object.entries({ a: 'answers', b: 'silent' }).map(
    ([name, state]) => ({ name, redis: { state }, host: { state } }) as NodeObservation,
  );
  const follower = { nodes: nodesOf('follower'), fit: () => fits };
  const { connect, close } = reuseSshLogins(async () => nodesOf('leader'), follower, seen);
  const hosts = async () => (await connect({} as FailoverGroup, {})).map(({ host }) => open.get(host));
  return { hosts, close, open };
}

test('a new leader keeps its login to a node that answered, until it reconnects', async () => {
  const { hosts, open } = newTerm(true);
  assert.deepEqual(await hosts(), ['follower', 'leader']);
  assert.equal(open.size, 4);
  assert.deepEqual(await hosts(), ['leader', 'leader']);
});

test('a login for another spec or other secrets is closed', async () => {
  const { hosts, open } = newTerm(false);
  assert.deepEqual(await hosts(), ['leader', 'leader']);
  assert.equal(open.size, 4);
});

test('a term that never connects leaves nothing open', () => {
  const { close, open } = newTerm(true);
  close();
  assert.equal(open.size, 0);
});
