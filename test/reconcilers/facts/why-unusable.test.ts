import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostView } from '../../../reconcilers/facts/observation.ts';
import { hostProblem, redisProblem } from '../../../reconcilers/facts/why-unusable.ts';
import { groupView, machine, replicaOf } from '../../controller/commands/cli/view-fixture.ts';

const refusing: HostView = { state: 'unusable', detail: 'root@10.92.3.27 does not take the key.' };
const lost = { ...replicaOf('10.92.3.27'), link: 'down' as const, lastIoSeconds: 43, linkDownSeconds: 40 };

function messagesWith(host: HostView): string {
  const { decision } = groupView({
    nodes: [
      { name: 'ct100', redis: { state: 'silent' }, host },
      { name: 'ct101', redis: lost, host: machine('stopped') },
    ],
  });
  return (decision.status.conditions ?? []).map(({ message }) => message).join('\n');
}

test('a host that answers and refuses the login is not called silent', () => {
  assert.match(messagesWith(refusing), /Its host answers, but cannot be used \(see HostUnusable/);
  assert.match(messagesWith(refusing), /The reason: root@10\.92\.3\.27 does not take/);
  assert.doesNotMatch(messagesWith(refusing), /nor its host answers/);
  assert.match(messagesWith({ state: 'silent' }), /nor its host answers/);
  assert.match(hostProblem('ct100', refusing), /answers, but cannot be used \(see HostUnusable in status\)$/);
  assert.doesNotMatch(hostProblem('ct100', { state: 'silent' }), /answers/);
});

test('a Redis that answers and refuses the password is not called silent', () => {
  assert.equal(
    redisProblem({ state: 'unauthorised', detail: 'it refuses the password or the user' }),
    "refuses the group's password (it refuses the password or the user)",
  );
  assert.equal(redisProblem({ state: 'silent' }), 'does not answer');
});
