import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { type Document, parse, parseDocument } from 'yaml';
import type { FailoverGroupSpec } from '../../../../crd/spec.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Lab } from '../../lab/lab.ts';
import { findNode } from '../../lab/lab-nodes.ts';
import { blocksOf, guide, unattended, yamlOf } from '../../lab/page-blocks.ts';
import { prepareController, shell } from '../../lab/shell.ts';
import {
  groupName,
  type NodeName,
  nodeNames,
  otherThan,
  redisUnit,
  units,
} from '../../scenarios/group-document.ts';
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

  /** Gives each node a power fence, if the system can use one. */
  abstract addFences(): Promise<void>;

  /** Starts Redis after `crash`, unless the system does that itself. */
  abstract startCrashed(node: NodeName): Promise<void>;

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

  /** Resolves when the new process answers at the Sentinel port. */
  async restartManager(): Promise<void> {
    const ping = `redis-cli -h ${this.lab.address(thirdMachine)} -p 26379 PING`;
    await this.run(`systemctl restart ${this.unit}`);
    await retried(async () => assert.equal(await this.run(ping), 'PONG'));
  }

  async signalRedis(node: NodeName, signal: 'KILL' | 'STOP'): Promise<void> {
    await shell(this.lab, node, `systemctl kill --signal ${signal} --kill-whom main ${redisUnit}`);
  }

  /** Kills Redis, which systemd then leaves down. */
  crash(node: NodeName): Promise<void> {
    return this.signalRedis(node, 'KILL');
  }

  /** Powers a node on that has lost its power. */
  boot(node: NodeName): Promise<void> {
    return this.lab.boot(node);
  }

  untilPromoted(node: NodeName): Promise<void> {
    const problem = `${this.unit} has not promoted ${node}`;
    return retried(async () => assert.match(await this.lab.redis(node, 'ROLE'), /^master/, problem));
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

  protected run(script: string, input = ''): Promise<string> {
    return shell(this.lab, thirdMachine, script, input);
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

const groupFiles = `/var/lib/understudy-controller/${groupName}`;

interface UnderstudyOptions {
  readonly hasProgram?: boolean;
  /** Settings that replace those of `setup`. */
  readonly failover?: Partial<FailoverGroupSpec['failover']>;
}

/** The Debian package, and the group that `setup` writes. */
export class Understudy extends System {
  readonly sentinels: readonly string[] = [this.lab.address(thirdMachine)];
  protected readonly unit: string = 'understudy';
  readonly #hasProgram: boolean;
  readonly #failover: UnderstudyOptions['failover'];

  constructor(lab: Lab, { hasProgram = true, failover }: UnderstudyOptions = {}) {
    super(lab);
    this.#hasProgram = hasProgram;
    this.#failover = failover;
  }

  async switchOver(to: NodeName): Promise<void> {
    await this.run(`understudy switchover ${to}`);
  }

  /** By the guide to power fencing. */
  async addFences(): Promise<void> {
    const page = guide('power-fencing');
    const [script, authorization, setup] = blocksOf(page, 'Over SSH');
    assert.ok(script && authorization && setup);
    await shell(this.lab, 'hypervisor', script.script);
    await this.run(
      `ssh-keyscan ${this.lab.address('hypervisor')} >>.ssh/known_hosts\n${authorization.script}`,
    );
    await this.#edit((group) => {
      for (const [index, node] of nodeNames.entries()) {
        const printed = yamlOf(page, 'fence:\n        ssh:').replaceAll('"100"', `"${findNode(node).vmid}"`);
        group.setIn(['spec', 'nodes', index, 'fence'], parse(printed).fence);
      }
    });
    await this.run(unattended(setup.script));
    await retried(async () => {
      const states = (await this.#status()).powerFences?.map(({ state }) => state);
      assert.deepEqual(states, ['Working', 'Working']);
    });
  }

  async startCrashed(): Promise<void> {
    // The controller starts it.
  }

  /** A fence must have proved the node off. A command that is still open would cut the boot short. */
  override async boot(node: NodeName): Promise<void> {
    await retried(async () => {
      const { powerFences, fences } = await this.#status();
      const powerFence = powerFences?.find((one) => one.node === node);
      if (powerFence === undefined) return;
      assert.equal(powerFence.order, undefined);
      assert.equal(fences?.find((one) => one.node === node)?.proof, 'PoweredOff');
    });
    await super.boot(node);
  }

  protected async installManager(): Promise<void> {
    if (this.#hasProgram) await shell(this.lab, 'ct100', `systemctl start ${units[0]}`);
    await upload(this.lab, thirdMachine, await buildPackage(this.lab));
    await this.run('apt-get install -y ./understudy_*.deb');
    await this.run(`understudy setup ${nodeNames.join(' ')} --name ${groupName} --yes`);
    const { spec } = parse(await this.run(`cat ${groupFiles}.yaml`));
    assert.equal(spec.units.length, this.#hasProgram ? 1 : 0);
    for (const { script } of blocksOf(guide('clients'), 'Sentinel protocol')) await this.run(script);
    await retried(() => shell(this.lab, 'ct100', `systemctl is-active understudy-lease-${groupName}`));
    if (this.#failover !== undefined) await this.#setFailover(this.#failover);
  }

  protected async checkOwnStatus(primary: NodeName): Promise<void> {
    assert.ok((await askSentinel(this.lab, thirdMachine, 'MASTER')).includes(this.lab.address(primary)));
    const status = await this.#status();
    assert.ok(leadsWith(primary, 'Ready', 'FailoverReady')(status), JSON.stringify(status.conditions));
  }

  async #setFailover(settings: object): Promise<void> {
    const generation = async (): Promise<number> => (await this.#status()).observedGeneration ?? 0;
    const before = await generation();
    await this.#edit((group) => {
      for (const [name, value] of Object.entries(settings)) group.setIn(['spec', 'failover', name], value);
    });
    await retried(async () => assert.ok((await generation()) > before, 'the edit is not in force'));
  }

  async #edit(change: (group: Document) => void): Promise<void> {
    const group = parseDocument(await this.run(`cat ${groupFiles}.yaml`));
    change(group);
    await this.run(`cat >${groupFiles}.new; mv ${groupFiles}.new ${groupFiles}.yaml`, String(group));
  }

  async #status(): Promise<Status> {
    return JSON.parse(await this.run(`cat ${groupFiles}.status.json`)).status;
  }
}

const sentinelUnit = `[Service]
User=redis
Type=notify
ExecStart=/usr/bin/redis-server /var/lib/redis/sentinel.conf --sentinel --supervised systemd
[Install]
WantedBy=multi-user.target
`;

/** A Sentinel on each machine, with a quorum of two. */
export class Sentinels extends System {
  readonly sentinels: readonly string[] = machines.map((machine) => this.lab.address(machine));
  protected readonly unit: string = 'redis-sentinel';
  readonly #downAfterSeconds: number;

  constructor(lab: Lab, { downAfterSeconds = 5 }: { downAfterSeconds?: number } = {}) {
    super(lab);
    this.#downAfterSeconds = downAfterSeconds;
  }

  async switchOver(to: NodeName): Promise<void> {
    // It refuses until its next INFO shows that the replica is back.
    await retried(async () => assert.equal(await askSentinel(this.lab, thirdMachine, 'FAILOVER'), 'OK'));
    await this.untilPromoted(to);
  }

  async addFences(): Promise<void> {
    // Sentinel cannot use one.
  }

  /** With Debian's Restart=always, Redis would return before any failover, and wipe its replica. `setup` turns that off too. */
  override async crash(node: NodeName): Promise<void> {
    const folder = `/run/systemd/system/${redisUnit}.d`;
    const script = `mkdir -p ${folder}; cat >${folder}/restart.conf; systemctl daemon-reload`;
    await shell(this.lab, node, script, '[Service]\nRestart=no\n');
    await super.crash(node);
  }

  async startCrashed(node: NodeName): Promise<void> {
    await shell(this.lab, node, `systemctl start ${redisUnit}`);
  }

  protected async installManager(): Promise<void> {
    const config = `sentinel monitor ${groupName} ${this.lab.address('ct100')} 6379 2
sentinel auth-pass ${groupName} ${readFileSync(this.lab.passwordFile, 'utf8')}
sentinel down-after-milliseconds ${groupName} ${this.#downAfterSeconds * 1_000}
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
        `cat >/etc/systemd/system/${this.unit}.service; systemctl enable --now ${this.unit}`,
        sentinelUnit,
      );
    }
  }

  protected async checkOwnStatus(primary: NodeName): Promise<void> {
    for (const machine of machines) {
      const state = await askSentinel(this.lab, machine, 'MASTER');
      for (const field of [`ip\n${this.lab.address(primary)}`, 'flags\nmaster', 'num-other-sentinels\n2'])
        assert.ok(state.includes(`\n${field}\n`), `the Sentinel on ${machine} says: ${state}`);
      assert.match(await askSentinel(this.lab, machine, 'REPLICAS'), /\nflags\nslave\n.*-link-status\nok\n/s);
    }
  }
}

const askSentinel = (lab: Lab, machine: string, command: string): Promise<string> =>
  shell(
    lab,
    machine,
    `timeout 10 redis-cli -h ${lab.address(machine)} -p 26379 SENTINEL ${command} ${groupName}`,
  );
