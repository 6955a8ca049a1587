import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeScriptCounts, nodeScriptProblems } from './node-script.ts';

test('a lab run fails for each part of the node script that left no trace in the journals', () => {
  const journal = [
    'n27 sshd[80]: Accepted publickey for root from 10.92.3.1 port 40000 ssh2',
    'n27 systemd[1]: Started redis-server.service - Advanced key-value store.',
    'n27 systemd[1]: Started equity-bot.service.',
    "n27 systemd[1]: Started understudy-lease-chaos.service - Understudy's dead-man watch of chaos.",
  ].join('\n');
  assert.deepEqual(nodeScriptProblems(nodeScriptCounts(journal)), [
    "the hosts' journals show no logins of the node script",
    "the hosts' journals show no watchdogStops of the node script",
  ]);
});
