import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Lab } from '../../lab/lab.ts';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { prepareController, shell } from '../../lab/shell.ts';
import { groupName, type NodeName, nodeNames, otherThan, units } from '../../scenarios/group-document.ts';
import { leadsWith } from '../../scenarios/installation.ts';
import { buildPackage, upload } from '../../scenarios/shipped/debian-package.ts';

/** It runs the controller, or the Sentinel that clients ask first. */
const thirdMachine = 'ct102';
export const machines = [thirdMachine, ...nodeNames] as const;

/** What manages the two Redis servers of a lab. */
export abstract class System {
  readonly lab: Lab;
  /** The addresses at which clients ask for the primary. */
  abstract readonly sentinels: readonly string[];
  /** The service on the third machine. */
  protected abstract readonly unit: string;

  constructor(lab: Lab) {
    this.lab = lab;
  }

  abstract switchOver(to: NodeName): Promise<void>;

  protected abstract installManager(): Promise<void>;

  /** Throws unless the system itself names this primary, and could fail over. */
  protected abstract checkOwnStatus(primary: NodeName): Promise<void>;

  async install(): Promise<void> {
    await prepareController(this.lab, thirdMachine);
    for (const node of nodeNames) {
      await this.lab.redis(node, 'CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
      await shell(this.lab, node, "sed -i 's/allkeys-lru$/noeviction/' /etc/redis/redis.conf");
    }
    await retried(() => this.#replicatedPrimary());
    await this.installManager();
  }

  async restartManager(): Promise<void> {
    await this.run(`systemctl restart ${this.unit}`);
  }

  /** Returns the primary, once its standby is in sync. */
  untilHealthy(): Promise<NodeName> {
    return retried(async () => {
      const primary = await this.#replicatedPrimary();
      await this.checkOwnStatus(primary);
      return primary;
    });
  }

  log(): Promise<string> {
    return this.run(`journalctl --unit ${this.unit} --output short-iso-precise`);
  }

  protected run(script: string): Promise<string> {
    return shell(this.lab, thirdMachine, script);
  }

  async #replicatedPrimary(): Promise<NodeName> {
    const replication = (node: NodeName): Promise<string> => this.lab.redis(node, 'INFO', 'replication');
    const primary = (await replication('ct100')).includes('role:master') ? 'ct100' : 'ct101';
    assert.match(await replication(otherThan(primary)), /master_link_status:up/);
    return primary;
  }
}

/** Repeats an attempt until it no longer throws. After two minutes, throws its last error. */
async function retried<T>(attempt: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + 120_000;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await delay(1_000);
    }
  }
}

/** The Debian package with the settings of `setup`. The group has a program, so its nodes have the watchdog. */
export class Understudy extends System {
  readonly sentinels: readonly string[] = [this.lab.address(thirdMachine)];
  protected readonly unit: string = 'understudy';

  async switchOver(to: NodeName): Promise<void> {
    await this.run(`understudy switchover ${to}`);
  }

  protected async installManager(): Promise<void> {
    await shell(this.lab, 'ct100', `systemctl start ${units[0]}`);
    await upload(this.lab, thirdMachine, await buildPackage(this.lab));
    await this.run('apt-get install -y ./understudy_*.deb');
    await this.run(`understudy setup ${nodeNames.join(' ')} --yes`);
    for (const { script } of blocksOf(guide('clients'), 'Sentinel protocol')) await this.run(script);
    await retried(() => shell(this.lab, 'ct100', `systemctl is-active understudy-lease-${groupName}`));
  }

  protected async checkOwnStatus(primary: NodeName): Promise<void> {
    assert.ok((await askSentinel(this.lab, thirdMachine, 'MASTER')).includes(this.lab.address(primary)));
    const { status } = JSON.parse(
      await this.run(`cat /var/lib/understudy-controller/${groupName}.status.json`),
    );
    assert.ok(leadsWith(primary, 'Ready', 'FailoverReady')(status), JSON.stringify(status.conditions));
  }
}

const sentinelUnit = `[Service]
User=redis
Type=notify
ExecStart=/usr/bin/redis-server /var/lib/redis/sentinel.conf --sentinel --supervised systemd
`;

/** A Sentinel on each machine, with a quorum of two. */
export class Sentinels extends System {
  readonly sentinels: readonly string[] = machines.map((machine) => this.lab.address(machine));
  protected readonly unit: string = 'redis-sentinel';

  async switchOver(to: NodeName): Promise<void> {
    // It refuses until its next INFO shows that the replica is back.
    await retried(async () => assert.equal(await askSentinel(this.lab, thirdMachine, 'FAILOVER'), 'OK'));
    await retried(async () => assert.match(await this.lab.redis(to, 'ROLE'), /^master/));
  }

  protected async installManager(): Promise<void> {
    const config = `sentinel monitor ${groupName} ${this.lab.address('ct100')} 6379 2
sentinel auth-pass ${groupName} ${readFileSync(this.lab.passwordFile, 'utf8')}
sentinel down-after-milliseconds ${groupName} 5000
sentinel failover-timeout ${groupName} 10000
`;
    for (const machine of machines) {
      await shell(
        this.lab,
        machine,
        'install -o redis -m 600 /dev/stdin /var/lib/redis/sentinel.conf',
        config,
      );
      await shell(
        this.lab,
        machine,
        `cat >/etc/systemd/system/${this.unit}.service; systemctl start ${this.unit}`,
        sentinelUnit,
      );
    }
  }

  protected async checkOwnStatus(primary: NodeName): Promise<void> {
    for (const machine of machines) {
      const state = await askSentinel(this.lab, machine, 'MASTER');
      for (const field of [`ip\n${this.lab.address(primary)}`, 'flags\nmaster', 'num-other-sentinels\n2'])
        assert.ok(state.includes(`\n${field}\n`), `the Sentinel on ${machine} says: ${state}`);
    }
  }
}

const askSentinel = (lab: Lab, machine: string, command: string): Promise<string> =>
  shell(
    lab,
    machine,
    `timeout 10 redis-cli -h ${lab.address(machine)} -p 26379 SENTINEL ${command} ${groupName}`,
  );
