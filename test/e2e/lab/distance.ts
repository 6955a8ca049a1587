import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { until } from '../../support/redis/until.ts';
import { attempt, isInstalled, run } from './command.ts';
import { installPackages } from './lab-needs.ts';
import { type LabNetwork, port } from './lab-network.ts';
import type { LabNode } from './lab-nodes.ts';
import type { LabPaths } from './lab-paths.ts';

const hub = 'far';

/**
 * Puts the controller and some hosts the same round trip apart from each other. Each gets a delayed wire to a hub. The delay
 * is wirefilter's, between two tap devices, because not every kernel has netem. A boot, cut or heal plugs a host back in
 * beside the controller.
 */
export class Distance {
  readonly #paths: LabPaths;
  readonly #network: LabNetwork;
  readonly #children: ChildProcess[] = [];
  readonly #devices: string[] = [];
  readonly #moved: LabNode[] = [];

  constructor(paths: LabPaths, network: LabNetwork) {
    this.#paths = paths;
    this.#network = network;
  }

  async open(nodes: readonly LabNode[], roundTripMs: number, say: (line: string) => void): Promise<void> {
    if (!['vde_switch', 'wirefilter'].every(isInstalled))
      await installPackages(['vde-switch', 'vde-wirefilter'], say);
    // A round trip crosses two wires, twice.
    const delayMs = roundTripMs / 4;
    await this.#bridge(hub);
    await this.#wire('br0', delayMs);
    for (const node of nodes) {
      const bridge = `br${node.number}`;
      await this.#bridge(bridge);
      await this.#wire(bridge, delayMs);
      await this.#ip('link', 'set', port(node), 'master', bridge);
      this.#moved.push(node);
    }
  }

  async close(): Promise<void> {
    for (const child of this.#children.splice(0)) child.kill('SIGKILL');
    const tryIp = (...args: string[]) => attempt(this.#network.enter(['ip', 'link', ...args]));
    for (const node of this.#moved.splice(0)) await tryIp('set', port(node), 'master', 'br0');
    for (const device of this.#devices.splice(0)) await tryIp('delete', device);
  }

  async #bridge(name: string): Promise<void> {
    await this.#ip('link', 'add', name, 'up', 'type', 'bridge', 'mcast_snooping', '0');
    this.#devices.push(name);
  }

  async #wire(bridge: string, delayMs: number): Promise<void> {
    const [near, far] = [`${bridge}-near`, `${bridge}-far`];
    for (const [tap, master] of [
      [near, bridge],
      [far, hub],
    ] as const) {
      await this.#ip('tuntap', 'add', 'dev', tap, 'mode', 'tap');
      this.#devices.push(tap);
      await this.#ip('link', 'set', tap, 'master', master, 'up');
    }
    const socket = join(this.#paths.run, near);
    rmSync(socket, { recursive: true, force: true });
    this.#start('vde_switch', '--hub', '--tap', near, '--sock', socket);
    await until(`the switch of ${near} listens`, async () => existsSync(join(socket, 'ctl')));
    this.#start('wirefilter', '-v', `${socket}:tap://${far}`, '-d', String(delayMs));
    await until(`${far} has a carrier`, async () =>
      (await this.#ip('link', 'show', far)).includes('LOWER_UP'),
    );
  }

  /** Both programs exit at the end of their input, so it stays open. */
  #start(...argv: string[]): void {
    const [program = '', ...args] = this.#network.enter(argv);
    const child = spawn(program, args, { stdio: ['pipe', 'ignore', 'ignore'] });
    reapOnExit(child);
    this.#children.push(child);
  }

  #ip(...args: string[]): Promise<string> {
    return run(this.#network.enter(['ip', ...args]));
  }
}
