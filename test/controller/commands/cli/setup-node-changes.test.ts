import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Installation } from '../../../../controller/adapters/hosts/ssh/node-installation.ts';
import {
  inspectNodes,
  installedParts,
  type NodeState,
  nodeChanges,
  removalsOn,
} from '../../../../controller/commands/cli/setup/node-changes.ts';
import { emptyRecord, joinedRecord } from '../../../../controller/commands/cli/setup/setup-record.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { groupOf } from '../../../reconcilers/group-of.ts';

const spec = { ...groupOf({}).spec, address: { ip: '10.92.3.50/32' } };
const group = { metadata: { name: 'bots' }, spec } as FailoverGroup;
const node = {
  user: 'understudy',
  ssh: { user: 'understudy' },
  enabledUnits: [],
  missingUnits: [],
  otherGroups: [],
} as unknown as NodeState;

test('setup lists the soft-reboot unit and the sysctl file, and teardown only what it removes', () => {
  const found = { group } as Parameters<typeof nodeChanges>[0];
  const listed = nodeChanges(found, node, true).flatMap(({ details = [] }) => details);
  for (const part of ['understudy-reset-bots.service', 'soft-reboot.target.d/understudy-bots.conf'])
    assert.ok(listed.includes(`/etc/systemd/system/${part}`), part);
  const kept = listed.filter((part) => !installedParts(group, node).includes(part));
  assert.deepEqual(kept, ['/etc/sysctl.d/60-understudy-bots.conf']);
});

const renamed = (isInstalled: boolean): NodeState => ({ ...node, isInstalled, otherGroups: ['old'] });

test('setup plans nothing for a Redis unit that has another group, and names the teardown that helps', () => {
  const found = { file: '', group, stateDir: undefined };
  assert.throws(() => nodeChanges(found, renamed(false), true), /name to old: .* teardown --group old$/);
  assert.throws(() => nodeChanges(found, renamed(true), true), /Remove both .* teardown --group bots$/);
});

test('every name of a group is removed, and an outdated one does not touch Redis', () => {
  const own = { group: 'bots', redis: { redisPort: 6379 } } as Installation;
  assert.deepEqual(removalsOn(renamed(true), own), [own, { group: 'old' }]);
  assert.deepEqual(removalsOn(renamed(false), own), [{ ...own, group: 'old' }, own]);
});

test('teardown restores what the setup under the previous name found', () => {
  const first = { ...emptyRecord, enabled: ['bot'], disabled: ['spare'], settings: { a: { hz: '10' } } };
  const second = { ...emptyRecord, disabled: ['bot', 'spare', 'added'], settings: { a: { hz: '1' } } };
  assert.deepEqual(joinedRecord([second, first]), first);
  assert.deepEqual(joinedRecord([undefined, first]), first);
});

/** A node with these files. Each of its units runs /opt/start, and process 7 is Python. */
function loginWith(t: TestContext, files: Readonly<Record<string, string>>): NodeState['login'] {
  const root = mkdtempSync(join(tmpdir(), 'understudy-marks-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries({ 'proc/7/comm': 'python3\n', ...files })) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  symlinkSync('/usr/bin/python3', join(root, 'proc/7/exe'));
  const run = async ({ stdin }: { stdin: string }) => {
    const stubs = `systemctl() { :; }; timeout() { for id; do :; done; printf 'Id=%s\\nExecStart=/opt/start\\n' "$id"; }`;
    const input = `${stubs}\n${stdin.replaceAll(' /etc/', ` ${root}/etc/`).replace("root=''", `root=${root}`)}`;
    return { kind: 'ended', code: 0, stdout: execFileSync('sh', ['-e'], { input, encoding: 'utf8' }) };
  };
  return { user: 'root', hostKeys: {}, run } as unknown as NodeState['login'];
}

test('each node learns which units have ignored their gate on any node', async (t) => {
  const nodes = await inspectNodes(group, [
    loginWith(t, {}),
    loginWith(t, {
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

test('each node learns which unclear scripts run only a plain program on some node', async (t) => {
  const evidenceWith = async (script: string, pids: string) => {
    const primary = loginWith(t, {
      'usr/local/lib/understudy/understudy-node': '# 0.7.0\n',
      'etc/understudy/bots.conf': 'warm bot.service\n',
      'opt/start': `#!/bin/sh\n${script}\n`,
      'sys/fs/cgroup/system.slice/bot.service/cgroup.procs': pids,
      'proc/8/comm': 'docker\n',
    });
    return (await inspectNodes(group, [primary, loginWith(t, {})]))[1]?.gateEvidence;
  };
  const unclear = './bot; docker run cleanup';
  assert.deepEqual(await evidenceWith(unclear, '7\n'), ['plain=bot.service']);
  assert.deepEqual(await evidenceWith(unclear, '7\n8\n'), []);
  assert.deepEqual(await evidenceWith(unclear, ''), []);
  assert.deepEqual(await evidenceWith('./bot', '7\n'), [], "the other node's script may be a newer one");
});
