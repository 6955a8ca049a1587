import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type BotRun, type BotSettings, readBotRuns } from '../../../controller/commands/demo/bot-record.ts';
import { lanFailover } from '../../../reconcilers/adopt/group-draft.ts';
import { redisHosts } from '../../e2e/lab/lab-nodes.ts';
import { temporaryLab } from '../../e2e/lab/temporary-lab.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import type { Weather } from '../../support/network/passage.ts';
import {
  bots,
  ChaosStage,
  controllerName,
  type GroupOptions,
  type PlaceSpec,
  persistenceConf,
  redisUnit,
  type ServerAddress,
  unitSettings,
} from './chaos-stage.ts';
import { type NodeScriptCounts, nodeScriptCounts } from './node-script.ts';

/** Paths on a host. */
const socket = '/run/redis/chaos.sock';
const records = '/var/lib/quantshift';
const deafFile = '/run/deaf';
const port = 6379;

/** Nodes on hosts of a lab of its own. The controller reaches them through sshd, sudo and the installed node script. */
export class LabStage extends ChaosStage {
  protected readonly lab = temporaryLab('chaos');
  /** The runs of bots before their host's last power loss. */
  readonly #earlierRuns: BotRun[] = [];

  /** The nodes, and then the hosts outside the group. */
  protected readonly machines: readonly string[];

  constructor(options: GroupOptions, outsiders: readonly string[] = []) {
    super(mkdtempSync(join(tmpdir(), 'understudy-chaos-')), options);
    this.machines = [...this.nodes, ...outsiders];
  }

  async raise(): Promise<void> {
    await this.lab.up({ nodes: this.machines.length });
    await this.ask({});
    await Promise.all(this.machines.map((node) => this.prepare(node)));
    for (const node of this.nodes) {
      const identity = ['--identity', this.lab.privateKeyFile];
      const args = ['node', 'install', '--file', this.groupFile, '--node', node, ...identity];
      const { code, err } = await runCommand(args, { wrap: (argv) => this.enter(argv) });
      if (code !== 0) throw new Error(`node install failed on ${node}: ${err}`);
    }
  }

  async strike(): Promise<void> {
    for (const node of this.machines) rmSync(this.root(node), { force: true });
    await this.lab.clean();
  }

  async powerOff(node: string): Promise<void> {
    // First, because the link names a process ID, which this machine may use again.
    rmSync(this.root(node));
    await this.lab.kill(this.host(node));
    // Records are named by process ID too, and the next boot repeats those.
    const folder = this.fileOf(node, records);
    for (const run of readBotRuns(folder)) {
      this.#earlierRuns.push(run);
      rmSync(join(folder, `${run.bot}@${node}.${run.pid}.log`));
    }
  }

  async powerOn(node: string): Promise<void> {
    await this.lab.boot(this.host(node));
    await this.#linkRoot(node);
  }

  /** Saves each host's journal in the folder, and counts what the node script did by them. */
  async countNodeScript(): Promise<NodeScriptCounts> {
    const journals = await Promise.all(
      this.nodes.map(async (node) => {
        const journal = await this.run(node, 'journalctl --no-pager --output=short-precise');
        writeFileSync(join(this.folder, node, 'journal.log'), journal);
        return journal;
      }),
    );
    return nodeScriptCounts(journals.join('\n'));
  }

  address(node: string): ServerAddress {
    const password = readFileSync(this.passwordFile, 'utf8');
    return { host: '127.0.0.1', port: 0, path: this.root(node, socket), password };
  }

  publicPort(): number {
    return port;
  }

  async weather(node: string, source: string, { cut }: Partial<Weather>): Promise<void> {
    const host = this.host(node);
    if (source !== controllerName) await this.lab.block(host, this.host(source), cut === true);
    else await (cut === true ? this.lab.cut(host, 'controller') : this.lab.heal(host));
  }

  async startRedis(node: string): Promise<void> {
    await this.run(node, `systemctl start ${redisUnit}`);
  }

  async stopRedis(node: string): Promise<void> {
    await this.run(node, `systemctl stop ${redisUnit}`);
  }

  /** The kernel lists a cgroup's processes by the IDs that the reader knows them by, the oldest first. */
  pidOf(node: string, unit: string): number | undefined {
    try {
      const pids = readFileSync(this.root(node, `/sys/fs/cgroup/system.slice/${unit}/cgroup.procs`), 'utf8');
      return Number.parseInt(pids, 10) || undefined;
    } catch {
      return undefined; // The unit is stopped, or the host is off.
    }
  }

  botRuns(): BotRun[] {
    return [...this.#earlierRuns, ...this.#runsSinceBoot()].sort((a, b) => a.start - b.start);
  }

  livingBots(): BotRun[] {
    return this.#runsSinceBoot().filter(({ node, pid }) => existsSync(this.root(node, `/proc/${pid}`)));
  }

  data(node: string): string {
    return this.root(node, '/var/lib/redis');
  }

  configFile(node: string): string {
    return this.root(node, '/etc/redis/redis.conf');
  }

  deafFile(node: string): string {
    return this.root(node, deafFile);
  }

  preserved(): string {
    return '/var/lib/understudy/chaos/preserved';
  }

  override fileOf(node: string, path: string): string {
    return join(this.lab.disk(this.host(node)), path);
  }

  override enter(argv: readonly string[]): readonly string[] {
    return this.lab.enter(argv);
  }

  protected get passwordFile(): string {
    return this.lab.passwordFile;
  }

  protected placeSpec(): PlaceSpec {
    const { privateKeyFile, knownHostsFile } = this.lab;
    return {
      nodes: this.nodes.map((name) => {
        const host = this.lab.address(this.host(name));
        return { name, redis: { host, port }, ssh: { host, user: 'understudy' } };
      }),
      ssh: { privateKeyFrom: { file: privateKeyFile }, knownHostsFrom: { file: knownHostsFile } },
      failover: lanFailover,
    };
  }

  protected host(node: string): string {
    return redisHosts[this.machines.indexOf(node)]?.name ?? node;
  }

  /** A path in the running host, through a link to its root. The link is absent while the host is off. */
  protected root(node: string, path = ''): string {
    return join(this.folder, node, 'root', path);
  }

  async #linkRoot(node: string): Promise<void> {
    const { nodes } = await this.lab.status();
    symlinkSync(`/proc/${nodes.find(({ name }) => name === this.host(node))?.leader}/root`, this.root(node));
  }

  #runsSinceBoot(): BotRun[] {
    return this.nodes.flatMap((node) => readBotRuns(this.fileOf(node, records)));
  }

  async run(node: string, script: string): Promise<string> {
    const { code, stdout, stderr } = await this.lab.console(this.host(node), ['sh', '-c', script]);
    if (code !== 0) throw new Error(`${script} on ${node}: exit ${code}: ${stderr.trim()}`);
    return stdout;
  }

  protected async prepare(node: string): Promise<void> {
    mkdirSync(join(this.folder, node));
    await this.#linkRoot(node);
    const conf = readFileSync(this.configFile(node), 'utf8').replace(
      /^(replicaof|save|appendonly) .*\n/gm,
      '',
    );
    writeFileSync(
      this.configFile(node),
      `${conf}unixsocket ${socket}\n${persistenceConf(this.isVolatile(node))}`,
    );
    const units = this.root(node, '/etc/systemd/system');
    mkdirSync(join(units, `${redisUnit}.d`));
    // Restart=no is what setup writes. Faults start Redis more often than systemd allows by default.
    const dropIn = '[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=no\n';
    writeFileSync(join(units, `${redisUnit}.d/chaos.conf`), dropIn);
    for (const bot of bots) {
      const endpoints = [{ name: node, host: '127.0.0.1', port }];
      const passwordFile = '/etc/quantshift/redis-password';
      const settings: BotSettings = { bot, node, endpoints, passwordFile, records, deafFile };
      writeFileSync(this.root(node, `/etc/${bot}.json`), JSON.stringify(settings));
      const command = `ExecStart=/opt/node/bin/node /opt/understudy/controller/commands/demo/bot.ts /etc/${bot}.json`;
      writeFileSync(
        join(units, `${bot}.service`),
        ['[Service]', command, ...unitSettings('always'), ''].join('\n'),
      );
    }
    // The file also copies the folder to the host's own disk, where it can be read before any bot has run.
    await this.run(
      node,
      `touch ${records}/.keep && systemctl daemon-reload && systemctl restart ${redisUnit}`,
    );
  }
}
