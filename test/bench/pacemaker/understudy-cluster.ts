import assert from 'node:assert/strict';
import { parseDocument } from 'yaml';
import { prepareController, shell } from '../../e2e/lab/shell.ts';
import { groupName, type NodeName, nodeNames, nodeSpec, units } from '../../e2e/scenarios/group-document.ts';
import { areTrue } from '../../e2e/scenarios/installation.ts';
import { buildPackage, upload } from '../../e2e/scenarios/shipped/debian-package.ts';
import { until } from '../../support/redis/until.ts';
import { Cluster, type Profile, thirdMachine } from './cluster.ts';

const groupFile = `/var/lib/understudy-controller/${groupName}.yaml`;
const statusFile = `/var/lib/understudy-controller/${groupName}.status.json`;

/** The Debian package, installed as docs/two-hosts.md describes. */
export class UnderstudyCluster extends Cluster {
  async install(profile: Profile): Promise<void> {
    const { lab } = this;
    await prepareController(lab, thirdMachine);
    await shell(lab, 'ct100', `systemctl start ${units.join(' ')}`);
    await upload(lab, thirdMachine, await buildPackage(lab));
    await this.#run('apt-get install -y ./understudy_*.deb');
    await until('the replica is in sync', async () =>
      (await lab.redis('ct101', 'INFO', 'replication')).includes('master_link_status:up'),
    );
    await this.#run(`understudy setup ${nodeNames.join(' ')} --yes`);
    if (profile === 'failover') await this.#prepareFailovers();
  }

  async move(to: NodeName): Promise<void> {
    await this.#run(`understudy switchover ${to}`);
  }

  /** The controller would start Redis too, but its backoff grows with every crash. */
  async readmit(node: NodeName): Promise<void> {
    await shell(this.lab, node, 'systemctl start redis-server');
  }

  protected async checkOwnStatus(): Promise<void> {
    const report = await this.#run('systemctl is-active understudy; understudy status');
    const { status } = JSON.parse(await this.#run(`cat ${statusFile}`));
    assert.ok(areTrue(status, 'Ready', 'FailoverReady') && status.transition === undefined, report);
  }

  async #prepareFailovers(): Promise<void> {
    const group = parseDocument(await this.#run(`cat ${groupFile}`));
    const nodes = nodeNames.map((node) => nodeSpec(node, { isFencedOutOfBand: true, user: 'understudy' }));
    group.setIn(['spec', 'nodes'], nodes);
    // These only shorten the wait between two runs.
    group.setIn(['spec', 'failover', 'cooldownSeconds'], 0);
    group.setIn(['spec', 'switchover', 'trialSeconds'], 1);
    const key = await this.#run('cat /etc/understudy/ssh-key.pub');
    await shell(this.lab, 'hypervisor', 'cat >>.ssh/authorized_keys', `${key}\n`);
    await this.#run(`cat >${groupFile}.new; mv ${groupFile}.new ${groupFile}`, group.toString());
    await this.#run('understudy setup --yes');
  }

  #run(script: string, input = ''): Promise<string> {
    return shell(this.lab, thirdMachine, script, input);
  }
}
