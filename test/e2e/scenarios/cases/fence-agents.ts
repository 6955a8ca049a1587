/** Debian's fence agents, run by the packaged service against simulated devices. */
import assert from 'node:assert/strict';
import { parse } from 'yaml';
import type { Power } from '../../../support/fences/power.ts';
import { ProxmoxApi } from '../../../support/fences/proxmox-api.ts';
import { SimulatedBmc } from '../../../support/fences/simulated-bmc.ts';
import { LoopbackDoor } from '../../kubernetes/loopback-door.ts';
import type { Lab } from '../../lab/lab.ts';
import { controllerAddress, findNode } from '../../lab/lab-nodes.ts';
import { offerPackages } from '../../lab/package-mirror.ts';
import { guide, yamlOf } from '../../lab/page-blocks.ts';
import { isDebian13 } from '../../lab/root-file-system.ts';
import type { NodeName } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import { nodesWith, untilFencesWork, withSpec } from '../shipped/fences.ts';
import { leadFrom } from '../shipped/leadership.ts';
import type { Site } from '../shipped/site.ts';
import { losesPower, provenBy } from './hosts.ts';

const password = 'secret-of-the-fence';
/** Debian 13 has a package for each agent, and its `fence-agents` brings hundreds more. */
const agentPackages = isDebian13 ? ['fence-agents-pve', 'fence-agents-ipmilan'] : ['fence-agents'];
const packages = [...agentPackages, 'ipmitool'];

/** What switches both nodes, at the lab's bridge. */
interface Devices {
  /** They are added to the parameters of the guide. */
  parametersOf(node: NodeName): object;
  stop(): Promise<unknown>;
}

const powerOf = (lab: Lab, node: NodeName): Power => ({
  isOn: () => lab.isOn(node),
  off: () => lab.kill(node).catch(console.error),
  on: () => lab.switchOn(node).catch(console.error),
});

async function proxmox(lab: Lab): Promise<Devices> {
  const containers = { 100: powerOf(lab, 'ct100'), 101: powerOf(lab, 'ct101') };
  const api = await ProxmoxApi.start({ password, containers });
  const door = await LoopbackDoor.open(api.port, lab.enter([]), { host: controllerAddress, port: 8006 });
  return {
    parametersOf: (node) => ({ ssl_insecure: 1, plug: findNode(node).vmid }),
    stop: () => door.close().then(() => api.stop()),
  };
}

async function bmcs(lab: Lab): Promise<Devices> {
  const start = (node: NodeName) =>
    SimulatedBmc.start({
      power: powerOf(lab, node),
      password,
      host: controllerAddress,
      behind: lab.enter([]),
    });
  const bmc = { ct100: await start('ct100'), ct101: await start('ct101') };
  return {
    parametersOf: (node) => ({ ...bmc[node].parameters, ipport: bmc[node].port }),
    stop: () => Promise.all([bmc.ct100.stop(), bmc.ct101.stop()]),
  };
}

/** The service keeps running meanwhile. */
async function installAgents(site: Site, machine: string): Promise<void> {
  if ((await site.lab.ssh(machine, 'command -v fence_pve')).code === 0) return;
  await offerPackages(site.lab, machine, packages);
  await site.on(machine, `nice apt install --yes ${packages.join(' ')}`);
}

const throughAgent = (
  name: string,
  open: (lab: Lab) => Promise<Devices>,
): Scenario<'deb' | 'two-machines'> => ({
  name,
  family: 'fences',
  about: `The primary freezes, and ${name} switches it off. On two machines, the leading controller freezes with it.`,
  on: ['deb', 'two-machines'],
  async run(site, start) {
    const { lab, target } = site;
    const { primary, standby } = start;
    const { agent } = parse(
      yamlOf(guide('power-fencing'), `fence:\n        agent:\n          name: ${name}`),
    ).fence;
    const { file } = agent.parametersFrom.password;
    const [first = ''] = target.machines;
    for (const machine of target.machines) await installAgents(site, machine);
    await site.on(first, `umask 077; cat >${file}`, `${password}\n`);
    const devices = await open(lab);
    const nodes = nodesWith((node) => ({
      agent: {
        ...agent,
        parameters: { ...agent.parameters, ip: controllerAddress, ...devices.parametersOf(node) },
      },
    }));
    // The lease is too long to be the first proof.
    const failedOver = withSpec(site, { nodes, 'failover/leaseSeconds': 60 }, async () => {
      await target.updateNodes();
      await untilFencesWork(site);
      await site.settled(primary);
      if (target.machines.includes(primary)) await leadFrom(site, primary, primary);
      return losesPower(site, start, async () => {
        await lab.freeze(primary);
        provenBy(await site.tookOver(standby), primary, 'PoweredOff');
        assert.ok(!lab.isOn(primary), `${primary} is still on`);
      });
    });
    const ending = await failedOver.finally(() => devices.stop());
    for (const machine of target.machines) await site.on(machine, `rm ${file}`);
    await untilFencesWork(site);
    return ending;
  },
});

export const throughProxmox = throughAgent('fence_pve', proxmox);
export const throughIpmi = throughAgent('fence_ipmilan', bmcs);
