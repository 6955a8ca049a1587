import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Endpoint } from '../../../../controller/ports/redis-node.ts';
import { attempt, run } from '../../../e2e/lab/command.ts';
import { controllerAddress } from '../../../e2e/lab/lab-nodes.ts';
import { controllerName, redisUnit } from '../chaos-stage.ts';
import { Door } from '../door.ts';
import { LabStage } from '../lab-stage.ts';
import type { SideName } from './oracle.ts';
import { programLog, programScript, programScriptFile, programs } from './programs.ts';

export const groupName = 'chaos';
/** This process's addresses in the lab. */
export const clientAddress = '10.92.3.100';
export const remoteAddress = '10.92.3.101';
export const sentinelEndpoint: Endpoint = { host: controllerAddress, port: 26_379 };
export const proxyEndpoint: Endpoint = { host: clientAddress, port: 6_380 };
export const httpEndpoint: Endpoint = { host: controllerAddress, port: 8_080 };
const redisPort = 6_379;
const redis8 = join(import.meta.dirname, '../../../../.cache/conda/redis-8');

export interface Side {
  readonly name: SideName;
  readonly primary: string;
  readonly standby: string;
}

export const managed: Side = { name: 'managed', primary: 'a', standby: 'b' };
export const twin: Side = { name: 'twin', primary: 'twin-a', standby: 'twin-b' };

/** What an operator has chosen for a busy cache, on top of Debian's file. */
const redisConf = `save 3600 1
stop-writes-on-bgsave-error no
maxmemory-policy volatile-lru
busy-reply-threshold 1000
`;

/**
 * Four lab hosts: the managed group, and a twin with the same Redis and programs but without Understudy. This process
 * must have a network namespace of its own, which joins the lab's network. The controller reaches its nodes through
 * doors in this process.
 */
export class TwinStage extends LabStage {
  readonly sides: readonly Side[] = [managed, twin];
  readonly doors: Door[] = [];

  constructor() {
    super({ size: 2, volatile: [] }, [twin.primary, twin.standby]);
    this.wanted = { ...this.wanted, spec: this.ordinarySpec };
  }

  /** What `setup` would write, without the short waits of the other runs. */
  get ordinarySpec(): { readonly redis: object; readonly [field: string]: object } {
    return {
      redis: { auth: { passwordFrom: { file: this.passwordFile } } },
      units: programs.map(({ name }) => ({ name: `${name}.service` })),
      failover: this.placeSpec().failover ?? {},
      switchover: {},
    };
  }

  get password(): string {
    return readFileSync(this.passwordFile, 'utf8');
  }

  override async raise(): Promise<void> {
    await super.raise();
    await this.#joinNetwork();
    for (const node of this.nodes) for (const port of [redisPort, 22]) await this.#openDoor(node, port);
    await this.run(twin.primary, `systemctl start ${programs.map(({ name }) => name).join(' ')}`);
  }

  override async strike(): Promise<void> {
    for (const door of this.doors) door.close();
    await attempt(['ip', 'link', 'delete', 'eth0']);
    await super.strike();
  }

  override runArguments(file: string): readonly string[] {
    return [...super.runArguments(file), ...this.flags];
  }

  protected get flags(): readonly string[] {
    const address = ({ host, port }: Endpoint): string => `${host}:${port}`;
    const ports = ['--sentinel', address(sentinelEndpoint), '--http', address(httpEndpoint)];
    return [...ports, '--state-dir', join(this.folder, 'state')];
  }

  endpoint(machine: string): Endpoint {
    return { host: this.lab.address(this.host(machine)), port: redisPort };
  }

  programLog(machine: string): string {
    return readFileSync(this.root(machine, programLog), 'utf8');
  }

  /** Whether the installed node script's watchdog runs there, and holds a lease that the controller renews. */
  async hasWatchdog(node: string): Promise<boolean> {
    const state = await readFile(this.root(node, `/run/understudy/${groupName}/state`), 'utf8').catch(
      () => '',
    );
    return (
      state.trim() === 'armed' && this.pidOf(node, `understudy-lease-${groupName}.service`) !== undefined
    );
  }

  /** It runs from the next start. This build cannot notify systemd, and the unit may execute only below /usr/lib. */
  async installRedis8(machine: string): Promise<void> {
    const home = '/usr/lib/redis-8';
    for (const file of ['bin/redis-server', 'lib/libssl.so.3', 'lib/libcrypto.so.3'])
      await cp(join(redis8, file), this.root(machine, join(home, file)));
    writeFileSync(
      this.root(machine, `/etc/systemd/system/${redisUnit}.d/redis-8.conf`),
      '[Service]\nType=exec\n',
    );
    await this.run(
      machine,
      `ln -sf ${home}/bin/redis-server /usr/bin/redis-server && systemctl daemon-reload`,
    );
  }

  protected override async prepare(machine: string): Promise<void> {
    await super.prepare(machine);
    const isTwin = !this.nodes.includes(machine);
    const side = isTwin ? twin : managed;
    const role =
      machine === side.standby ? `replicaof ${this.endpoint(side.primary).host} ${redisPort}\n` : '';
    appendFileSync(this.configFile(machine), redisConf + role);
    writeFileSync(this.root(machine, programLog), '');
    writeFileSync(this.root(machine, programScriptFile), programScript, { mode: 0o755 });
    for (const { name, seconds, restart } of programs) {
      const lines = [
        `ExecStart=${programScriptFile} ${name} ${seconds}`,
        `Restart=${isTwin ? 'always' : restart}`,
      ];
      writeFileSync(
        this.root(machine, `/etc/systemd/system/${name}.service`),
        ['[Unit]', 'StartLimitIntervalSec=0', '[Service]', ...lines, ''].join('\n'),
      );
    }
    await this.run(machine, `systemctl daemon-reload && systemctl restart ${redisUnit}`);
  }

  async #joinNetwork(): Promise<void> {
    const wire = `link add clients type veth peer name eth0 netns ${process.pid}\nlink set clients master br0 up\n`;
    await run(this.enter(['ip', '-batch', '-']), { input: wire });
    const addresses = [clientAddress, remoteAddress].map((address) => `address add ${address}/24 dev eth0\n`);
    await run(['ip', '-batch', '-'], { input: `${addresses.join('')}link set lo up\nlink set eth0 up\n` });
  }

  async #openDoor(node: string, port: number): Promise<void> {
    const { host } = this.endpoint(node);
    const own = 7_000 + this.doors.length;
    this.doors.push(
      Door.open({ own, target: port, hosts: { own: clientAddress, target: host } }, () => controllerName, ''),
    );
    const rule = `ip daddr ${host} tcp dport ${port} dnat to ${clientAddress}:${own}`;
    await run(
      this.enter(['nft', `table ip doors { chain out { type nat hook output priority -100; ${rule}; }; }`]),
    );
  }
}
