import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { installNode } from '../../../reconcilers/facts/operator-command.ts';

function remedy(file: string, ...commandOptions: string[]): string {
  const nodes = [
    { name: 'a', redis: { host: 'a', port: 6379 }, ssh: { host: 'a', port: 22, user: 'understudy' } },
  ];
  const ssh = { privateKeyFrom: { file }, knownHostsFrom: { file: 'known-hosts' } };
  return printed(installNode({ commandOptions, spec: { nodes, ssh } }, 'a'));
}

test('a node of the service is updated by setup, and any other by node install', () => {
  const key = '/etc/understudy/ssh-key';
  assert.equal(remedy(key), 'understudy setup');
  assert.equal(remedy(key, '--group', 'g'), 'understudy setup --group g');
  assert.equal(remedy(key, '--file', 'g.yaml'), 'understudy node install --node a --file g.yaml');
  assert.equal(remedy('ssh-key'), 'understudy node install --node a');
});
