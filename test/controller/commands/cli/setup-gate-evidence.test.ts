import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { withGateEvidence } from '../../../../controller/commands/cli/setup/gate-evidence.ts';
import type { NodeState } from '../../../../controller/commands/cli/setup/node-changes.ts';

/** A node with these files. Each of its units runs /opt/start, process 7 is Python, and 9 is a shell. */
function nodeWith(t: TestContext, files: Readonly<Record<string, string>>): NodeState {
  const root = mkdtempSync(join(tmpdir(), 'understudy-marks-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries({
    'proc/7/comm': 'python3\n',
    'proc/9/comm': 'sh\n',
    ...files,
  })) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  symlinkSync('/usr/bin/python3', join(root, 'proc/7/exe'));
  symlinkSync('/usr/bin/dash', join(root, 'proc/9/exe'));
  const run = async ({ stdin }: { stdin: string }) => {
    const stubs = `timeout() { for id; do :; done; printf 'Id=%s\\nExecStart=/opt/start\\n' "$id"; }`;
    const input = `${stubs}\n${stdin.replace("root=''", `root=${root}`)}`;
    return { kind: 'ended', code: 0, stdout: execFileSync('sh', ['-e'], { input, encoding: 'utf8' }) };
  };
  return { login: { user: 'root', run } } as unknown as NodeState;
}

test('each node learns which units have ignored their gate on any node', async (t) => {
  const nodes = await withGateEvidence([
    nodeWith(t, {}),
    nodeWith(t, {
      'var/lib/understudy/bots/ignored-gates/o\\ne.service': '',
      'run/understudy/other/ignored-gate-two@a.service': '',
      'run/understudy/bots/gateless-three.service': '',
    }),
  ]);
  const words = ['ignores=o\\ne.service', 'ignores=two@a.service', 'ignores=three.service'];
  assert.deepEqual(
    nodes.map(({ gateEvidence }) => gateEvidence),
    [words, words],
  );
});

test('each node learns which of them run only a plain program on some node', async (t) => {
  const evidenceWith = async (script: string, pids: string) => {
    const primary = nodeWith(t, {
      'usr/local/lib/understudy/understudy-node': '# 0.7.0\n',
      'etc/understudy/bots.conf': 'warm bot.service\n',
      'opt/start': `#!/bin/sh\n${script}\n`,
      'sys/fs/cgroup/system.slice/bot.service/cgroup.procs': pids,
      'proc/8/comm': 'docker\n',
    });
    const standby = nodeWith(t, { 'var/lib/understudy/bots/ignored-gates/bot.service': '' });
    const nodes = await withGateEvidence([primary, standby]);
    return nodes[1]?.gateEvidence?.filter((word) => word !== 'ignores=bot.service');
  };
  const unclear = './bot; docker run cleanup';
  assert.deepEqual(await evidenceWith(unclear, '7\n'), ['plain=bot.service']);
  assert.deepEqual(await evidenceWith(unclear, '7\n8\n'), []);
  assert.deepEqual(await evidenceWith(unclear, ''), []);
  assert.deepEqual(await evidenceWith(unclear, '9\n'), [], 'it may wait between two containers');
  const inShell = 'docker run prepare; cat "$UNDERSTUDY_GATE"; sleep 9; docker run cleanup';
  assert.deepEqual(await evidenceWith(inShell, '9\n'), ['plain=bot.service']);
  assert.deepEqual(await evidenceWith('./bot', '7\n'), [], "the other node's script may be a newer one");
});
