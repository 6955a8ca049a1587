import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { AgentFence } from '../../../../../controller/adapters/hosts/agent/agent-fence.ts';
import { Secret } from '../../../../../controller/ports/secret.ts';
import { nonPowerAgents } from '../../../../../crd/spec/fence-agent-rules.ts';
import { fenceAgentSpec } from '../../../../../crd/spec/fence-agent-spec.ts';
import { refused, unknown } from '../../../../../reconcilers/action.ts';
import { guide, yamlOf } from '../../../../e2e/lab/page-blocks.ts';
import { PowerSwitch } from '../../../../support/fences/power.ts';
import { ProxmoxApi } from '../../../../support/fences/proxmox-api.ts';
import { SimulatedBmc } from '../../../../support/fences/simulated-bmc.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

const done = { kind: 'done' };
const switchedOff = { kind: 'done', switchedOff: true };
const alreadyOff = { kind: 'done', switchedOff: false };
const isOn = (name: string) => refused('FenceNotConfirmed', `${name} reports that the machine is on.`);

function fenceOf(t: TestContext, name: string, parameters: object, password: string): AgentFence {
  const fence = new AgentFence({
    agent: fenceAgentSpec.parse({
      name,
      parameters: { ip: '127.0.0.1', ...parameters },
      parametersFrom: { password: { env: 'PASSWORD' } },
    }),
    field: 'agent',
    readSecret: async () => new Secret(password),
    limitMs: 60_000,
  });
  t.after(() => fence.close());
  return fence;
}

async function proxmox(t: TestContext, changes: object = {}) {
  const [ct100, ct101, password] = [new PowerSwitch(), new PowerSwitch(), `"it's a=b &c "`];
  const api = await ProxmoxApi.start({ password, containers: { 100: ct100, 101: ct101 } });
  t.after(() => api.stop());
  const parameters = { ...api.parameters, ipport: api.port, plug: 100, ...changes };
  return { api, ct100, ct101, fence: fenceOf(t, 'fence_pve', parameters, password) };
}

test('fence_pve finds a container on any member, and powers only that one off and on', async (t) => {
  const { api, ct100, ct101, fence } = await proxmox(t);
  assert.deepEqual(await fence.powerOff(), switchedOff);
  api.member = 'pve1';
  assert.deepEqual(await fence.powerOff(), alreadyOff);
  assert.deepEqual(await fence.isOff(), done);
  assert.deepEqual(await fence.powerOn(), done);
  assert.deepEqual(await fence.isOff(), isOn('fence_pve'));
  assert.deepEqual([ct100.commands, ct101.commands], [['off', 'on'], []]);
});

test('a container that Proxmox does not know is not off', async (t) => {
  const { fence } = await proxmox(t, { plug: 999 });
  const said = 'Failed: Unable to obtain correct plug status or plug is not available.';
  assert.deepEqual(await fence.isOff(), refused('FenceUnusable', `fence_pve status: ${said}`));
  assert.deepEqual(await fence.powerOff(), refused('FenceUnusable', `fence_pve off: ${said}`));
});

test('a password that Proxmox rejects is a refusal in the words of the agent', async (t) => {
  const { api, fence } = await proxmox(t);
  api.password = 'another';
  const message = 'fence_pve off: Unable to connect/login to fencing device.';
  assert.deepEqual(await fence.powerOff(), refused('FenceUnusable', message));
});

test('ssl_insecure: false verifies the certificate, and the message says that it is not trusted', async (t) => {
  const { fence } = await proxmox(t, { ssl_insecure: false });
  assert.match(
    await refusalOf(fence),
    /^fence_pve status: Connection failed; .*\. The certificate of 127\.0\.0\.1:\d+ is not trusted \(UNABLE_TO_VERIFY_LEAF_SIGNATURE\)/,
  );
});

async function refusalOf(fence: AgentFence): Promise<string> {
  const outcome = await fence.isOff();
  assert.ok(outcome.kind === 'refused' && outcome.reason === 'FenceUnusable', JSON.stringify(outcome));
  return outcome.message;
}

/** The guide's fence. The agent runs in a mount namespace whose trust store has the mock's authority added. */
function fenceOfTheGuide(t: TestContext, api: ProxmoxApi, changes: object = {}): AgentFence {
  const [folder, system] = [temporaryFolder(t), '/etc/ssl/certs/ca-certificates.crt'];
  const trustStore = join(folder, 'ca-certificates.crt');
  writeFileSync(trustStore, readFileSync(system, 'utf8') + api.authority);
  const script = `exec unshare --mount sh -c 'mount --bind ${trustStore} ${system} && exec /usr/sbin/fence_pve'`;
  writeFileSync(join(folder, 'fence_pve'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { agent } = parse(
    yamlOf(guide('power-fencing'), 'fence:\n        agent:\n          name: fence_pve'),
  ).fence;
  const parameters = { ...agent.parameters, ip: '127.0.0.1', ipport: api.port, ...changes };
  const fence = new AgentFence({
    agent: fenceAgentSpec.parse({ ...agent, parameters }),
    field: 'agent',
    readSecret: async () => new Secret(api.password),
    limitMs: 60_000,
    folders: [folder],
    trustStore,
  });
  t.after(() => fence.close());
  return fence;
}

test("the guide's fence_pve works with a trusted certificate", async (t) => {
  const { api, ct100, ct101 } = await proxmox(t);
  const fence = fenceOfTheGuide(t, api);
  assert.deepEqual(await fence.isOff(), isOn('fence_pve'));
  assert.deepEqual(await fence.powerOff(), switchedOff);
  assert.deepEqual(await fence.powerOn(), done);
  assert.deepEqual([ct100.commands, ct101.commands], [['off', 'on'], []]);
});

test('a certificate for another name, a hung API and a closed port each have their own message', async (t) => {
  const { api } = await proxmox(t);
  assert.match(await refusalOf(fenceOfTheGuide(t, api, { ip: 'localhost' })), /is for another name/);
  api.isHung = true;
  const fence = fenceOfTheGuide(t, api, { shell_timeout: 1 });
  assert.match(await refusalOf(fence), /accepts connections, but its API did not answer in time\.$/);
  await api.stop();
  assert.match(await refusalOf(fence), /cannot be reached \(ECONNREFUSED\)\.$/);
});

test('an order that Proxmox accepts for a locked container stays unknown', async (t) => {
  const { api, fence } = await proxmox(t, { power_timeout: 1, stonith_status_sleep: 0 });
  api.locked.add('100');
  assert.deepEqual(await fence.powerOff(), unknown('fence_pve off: Failed: Timed out waiting to power OFF.'));
});

test('fence_ipmilan powers a machine off and on, and a wrong password is no answer', async (t) => {
  const [power, password] = [new PowerSwitch(), "secret-of-the-b'mc"];
  const bmc = await SimulatedBmc.start({ power, password });
  t.after(() => bmc.stop());
  const parameters = { ...bmc.parameters, ipport: bmc.port };
  const fence = fenceOf(t, 'fence_ipmilan', parameters, password);
  assert.deepEqual(await fence.powerOff(), switchedOff);
  assert.deepEqual(await fence.powerOff(), alreadyOff);
  assert.deepEqual(await fence.isOff(), done);
  const message = 'fence_ipmilan off: Failed: Unable to obtain correct plug status or plug is not available.';
  const stranger = fenceOf(t, 'fence_ipmilan', parameters, 'another');
  assert.deepEqual(await stranger.powerOff(), refused('FenceUnusable', message));
  assert.deepEqual(await fence.powerOn(), done);
  assert.deepEqual(await fence.isOff(), isOn('fence_ipmilan'));
  assert.deepEqual(power.commands, ['off', 'on']);
});

test('every installed agent that cuts a fabric, or cannot report the power, is refused', () => {
  const unfit = readdirSync('/usr/sbin').filter(
    (name) =>
      name.startsWith('fence_') &&
      /"(fabric_fencing|no_status)"/.test(readFileSync(`/usr/sbin/${name}`, 'latin1')),
  );
  assert.ok(unfit.includes('fence_scsi'));
  assert.deepEqual(
    unfit.filter((name) => !nonPowerAgents.includes(name)),
    [],
  );
});
