import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { findNode } from '../../e2e/lab/lab-nodes.ts';
import { prepareController, shell } from '../../e2e/lab/shell.ts';
import type { NodeName } from '../../e2e/scenarios/group-document.ts';
import { until } from '../../support/redis/until.ts';
import { Cluster, machines, type Profile, thirdMachine } from './cluster.ts';
import { cibConfiguration, corosyncConf, fenceAgent } from './pacemaker-config.ts';

export const pacemakerPackages = [
  'pacemaker',
  'pacemaker-cli-utils',
  'corosync',
  'resource-agents',
  'psmisc',
];

/** Both favour Pacemaker: Redis never starts as a primary, and the agent does not wait 5 s for each full resync. */
const redisSettings = 'replicaof no-such-master 6379\nrepl-diskless-sync-delay 0\n';

/** Debian's Pacemaker and Corosync, with Debian's resource agent for Redis. */
export class PacemakerCluster extends Cluster {
  async install(profile: Profile): Promise<void> {
    const files = {
      '/etc/corosync/authkey': randomBytes(128).toString('hex'),
      '/etc/corosync/corosync.conf': corosyncConf(profile),
      '/root/.ssh/known_hosts': readFileSync(this.lab.knownHostsFile, 'utf8'),
      '/usr/sbin/fence_pct': fenceAgent,
    };
    for (const machine of machines) {
      const run = (script: string, input = '') => shell(this.lab, machine, script, input);
      // Any member may fence, and the agent starts Redis without its unit.
      await prepareController(this.lab, machine);
      for (const [path, text] of Object.entries(files)) await run(`cat >${path}`, text);
      await run('cat >>/etc/redis/redis.conf', redisSettings);
      await run('chmod +x /usr/sbin/fence_pct; systemctl enable --now corosync pacemaker');
    }
    await this.#untilAllJoined();
    await this.#run('cibadmin --replace --scope configuration --xml-pipe', cibConfiguration(profile));
  }

  version(): Promise<string> {
    return this.#run('dpkg-query --show pacemaker | cut -f2');
  }

  async move(to: NodeName): Promise<void> {
    await this.#run(`crm_resource --resource pair --move --promoted --node ${findNode(to).name}
      crm_resource --wait --timeout 120s
      crm_resource --resource pair --clear`);
  }

  async readmit(node: NodeName): Promise<void> {
    await this.#untilAllJoined();
    await this.#run(`crm_resource --cleanup --node ${findNode(node).name}`);
  }

  protected async checkOwnStatus(): Promise<void> {
    const status = await this.#run('crm_mon --output-as xml');
    assert.ok(allJoined(status), status);
    assert.doesNotMatch(status, /<failure | pending="[A-Z]|active="false"|managed="false"/);
    const [, coordinator] = /<current_dc [^>]*name="(\w+)"/.exec(status) ?? [];
    assert.match(await this.#run(`crmadmin --status ${coordinator}`), /S_IDLE/);
  }

  async #untilAllJoined(): Promise<void> {
    const probe = async () => allJoined((await this.lab.ssh(thirdMachine, 'crm_mon --output-as xml')).stdout);
    await until('all machines join Pacemaker', probe, { timeoutMs: 180_000, everyMs: 500 });
  }

  #run(script: string, input = ''): Promise<string> {
    return shell(this.lab, thirdMachine, script, input);
  }
}

const allJoined = (status: string): boolean =>
  status.includes('with_quorum="true"') &&
  status.match(/<node [^>]*online="true"[^>]*pending="false"/g)?.length === machines.length;
