import assert from 'node:assert/strict';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  AgentFence,
  type AgentFenceOptions,
  agentFenceOf,
} from '../../../../../controller/adapters/hosts/agent/agent-fence.ts';
import { notInstalled } from '../../../../../controller/adapters/hosts/agent/run-agent.ts';
import { livingProcess, processStat } from '../../../../../controller/adapters/hosts/local/process-stat.ts';
import { resolveSecret } from '../../../../../controller/adapters/secrets/resolve-secret.ts';
import type { FailoverGroup, NodeSpec } from '../../../../../crd/failover-group.ts';
import { refused, unknown } from '../../../../../reconcilers/action.ts';
import { until } from '../../../../support/redis/until.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

const isOn = 'echo "Status: ON"';
const poweredOff = 'echo "Success: Powered OFF"';
const hangs = 'sleep 600 & echo $! >pid.new; mv pid.new pid; wait';
const unusable = (message: string) => refused('FenceUnusable', message);

/** An agent that runs these shell commands for each action, in a folder where it records its input. */
function stage(t: TestContext, actions: Record<string, string>, options: Partial<AgentFenceOptions> = {}) {
  const folder = temporaryFolder(t);
  const file = (name: string): string => join(folder, name);
  const cases = Object.entries(actions).map(([action, commands]) => `${action}) ${commands} ;;`);
  const script = `#!/bin/sh
cd ${folder}; cat >stdin; echo "$@" >arguments; cat /proc/$$/environ >environment
action=$(sed -n 's/^action=//p' stdin); echo $action >>actions
case $action in ${cases.join('\n')} esac
`;
  writeFileSync(file('fence_test'), script, { mode: 0o755 });
  writeFileSync(file('password'), 'hunter2\n');
  const fence = new AgentFence({
    agent: {
      name: 'fence_test',
      parameters: { plug: '100', ssl_insecure: '0' },
      parametersFrom: { password: { file: file('password') } },
    },
    field: 'agent',
    readSecret: (source, field) => resolveSecret(source, { field }, { folder, env: {} }),
    limitMs: 60_000,
    folders: [folder],
    ...options,
  });
  t.after(() => fence.close());
  const read = (name: string): string => (existsSync(file(name)) ? readFileSync(file(name), 'utf8') : '');
  const childExits = () =>
    until("the agent's child to exit", async () => {
      const child = processStat(Number(read('pid')));
      return read('pid') !== '' && (child === undefined || livingProcess(child) === undefined);
    });
  return { fence, file, read, childExits };
}

test('an agent gets its parameters on stdin alone, with the secret as it is now', async (t) => {
  const { fence, file, read } = stage(t, { status: isOn });
  await fence.isOff();
  assert.equal(read('stdin'), 'plug=100\npassword=hunter2\naction=status\n');
  assert.equal(read('arguments'), '\n');
  assert.deepEqual(read('environment').match(/\w+(?==)/g), ['PATH', 'LC_ALL', 'PYTHONNOUSERSITE']);
  writeFileSync(file('password'), 'another');
  await fence.isOff();
  assert.match(read('stdin'), /^password=another$/m);
});

test('a secret of two lines adds no parameter', async (t) => {
  const { fence, file, read } = stage(t, { status: isOn });
  writeFileSync(file('password'), 'hunter2\npassword_script=true');
  const message = 'agent.parametersFrom.password: its value must be one line without control characters.';
  assert.deepEqual(await fence.powerOff(), unusable(message));
  assert.equal(read('actions'), '');
});

test('only the exit code and the status line together say off or on', async (t) => {
  const answers = [
    ['echo "Status: OFF"; exit 2', { kind: 'done' }],
    [isOn, refused('FenceNotConfirmed', 'fence_test reports that the machine is on.')],
    ['exit 2', unusable('fence_test status: no usable answer (exit code 2).')],
    ['echo Usage', unusable('fence_test status: no usable answer (exit code 0).')],
    ['echo "Status: OFF"; exit 1', unusable('fence_test status: no usable answer (exit code 1).')],
  ] as const;
  for (const [status, outcome] of answers)
    assert.deepEqual(await stage(t, { status }).fence.isOff(), outcome);
});

test("a message has the agent's words, without the secret and without what changes between runs", async (t) => {
  const said = 'hunter2 refused by <Connection at 0x7f3a> after 31 ms';
  const status = `printf '%s\\n' 'ERROR:root:${said}' '2026-01-02 03:04:05,678 ERROR: ${said}' >&2; exit 1`;
  const message = 'fence_test status: [redacted] refused by <Connection>.';
  assert.deepEqual(await stage(t, { status }).fence.isOff(), unusable(message));
});

test('an order runs the agent once, and tells whether it has switched the machine off', async (t) => {
  const answers = [
    [poweredOff, { kind: 'done', switchedOff: true }],
    ['echo "Success: Already OFF"', { kind: 'done', switchedOff: false }],
    [`${poweredOff}; exit 1`, unknown('fence_test off: no usable answer (exit code 1).')],
  ] as const;
  for (const [off, outcome] of answers) {
    const { fence, read } = stage(t, { off });
    assert.deepEqual([await fence.powerOff(), read('actions')], [outcome, 'off\n']);
  }
});

test('a success in unknown words counts only if the status confirms it, and is not our power-off', async (t) => {
  const confirmed = stage(t, { off: 'echo Done', status: 'echo "Status: OFF"; exit 2' });
  assert.deepEqual(await confirmed.fence.powerOff(), { kind: 'done' });
  for (const status of [isOn, 'echo Done'])
    assert.equal((await stage(t, { off: 'echo Done', status }).fence.powerOff()).kind, 'unknown');
});

test('the order of an agent that may log in again after sending it is not taken for refused', async (t) => {
  const said = 'Unable to connect/login to fencing device';
  const { fence } = stage(t, { off: `echo "${said}" >&2; exit 1` });
  assert.deepEqual(await fence.powerOff(), unknown(`fence_test off: ${said}.`));
});

test('an agent that hangs is killed with its children at the timeout', async (t) => {
  const { fence, childExits } = stage(t, { off: hangs }, { limitMs: 2_000 });
  assert.deepEqual(await fence.powerOff(), unknown('fence_test off: not confirmed within 2 s.'));
  await childExits();
});

test('closing the fence kills the agent with its children, and starts no other', {
  timeout: 30_000,
}, async (t) => {
  const { fence, read, childExits } = stage(t, { off: hangs });
  const poweringOff = fence.powerOff();
  await until('the agent to start', async () => read('pid') !== '');
  fence.close();
  assert.equal((await poweringOff).kind, 'unknown');
  await childExits();
  await fence.isOff();
  assert.equal(read('actions'), 'off\n');
});

test('an agent runs for as long as the term is renewed, and no longer', { timeout: 30_000 }, async (t) => {
  const slow = stage(t, { off: `sleep 0.2; ${poweredOff}` });
  assert.deepEqual(await slow.fence.powerOff(() => 50), { kind: 'done', switchedOff: true });
  const deposed = stage(t, { off: hangs });
  assert.equal((await deposed.fence.powerOff(() => (deposed.read('pid') === '' ? 50 : 0))).kind, 'unknown');
  await deposed.childExits();
  const late = stage(t, { off: poweredOff });
  assert.equal((await late.fence.powerOff(() => 0)).kind, 'refused');
  assert.equal(late.read('actions'), '');
});

test('an agent that cannot be started is a refusal', async (t) => {
  const { fence, file } = stage(t, {});
  chmodSync(file('fence_test'), 0o644);
  assert.deepEqual(await fence.powerOff(), unusable('fence_test off: the agent cannot be started (EACCES).'));
});

test('a missing agent does not fail the connection, and its outcome names the package', async () => {
  const agent = { name: 'fence_absent', parametersFrom: { password: { env: 'UNSET' } } };
  const node: NodeSpec = { name: 'a', redis: { host: 'a', port: 6379 }, fence: { agent } };
  const group = { metadata: {}, spec: { nodes: [node] } } as FailoverGroup;
  const outcome = await agentFenceOf(group, node, {
    read: () => assert.fail('a secret was read'),
  })?.powerOff();
  assert.ok(outcome?.kind === 'refused');
  assert.match(outcome.message, /^fence_absent is not installed .* package is fence-agents-absent,/);
});

test('an agent that shares its package is pointed to that one', () => {
  assert.match(notInstalled('fence_idrac'), / package is fence-agents-ipmilan,/);
});

test("in a cluster, an agent that would use the controller's identity or files is not started", async (t) => {
  const isStarted = async (name: string, parameters: Record<string, string>, inCluster = true) => {
    const { fence, file, read } = stage(t, { status: isOn }, { agent: { name, parameters }, inCluster });
    writeFileSync(file(name), read('fence_test'), { mode: 0o755 });
    await fence.isOff();
    return read('actions') !== '';
  };
  const borrowing = {
    fence_gce: {},
    fence_kubevirt: {},
    fence_aws: { access_key: 'id' },
    fence_aliyun: { ram_role: 'role' },
    fence_azure_arm: { msi: '1' },
    fence_openstack: { cloud: 'own' },
    fence_ibm_vpc: { apikey: '@/key' },
  };
  for (const [name, parameters] of Object.entries(borrowing)) {
    assert.equal(await isStarted(name, parameters), false, name);
    assert.equal(await isStarted(name, parameters, false), true, name);
  }
  assert.ok(await isStarted('fence_aws', { access_key: 'id', secret_key: 'key' }));
  assert.ok(await isStarted('fence_azure_arm', { msi: '0', cloud: 'china', password: '@word' }));
});
