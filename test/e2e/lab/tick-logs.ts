import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/redis/until.ts';
import type { Lab } from './lab.ts';

const uptime = (): number => Number.parseFloat(readFileSync('/proc/uptime', 'utf8'));

/** Reads where programs have worked. Each appends the uptime, which the hosts share, to /var/log/NAME. */
export class TickLogs {
  /** How often the programs may have changed nodes. */
  moves = 0;
  readonly #lab: Lab;
  readonly #nodes: readonly string[];
  readonly #names: readonly string[];

  constructor(lab: Lab, nodes: readonly string[], names: readonly string[]) {
    this.#lab = lab;
    this.#nodes = nodes;
    this.#names = names;
  }

  lines(node: string, name: string): string[] {
    return readFileSync(join(this.#lab.disk(node), 'var/log', name), 'utf8')
      .split('\n')
      .filter(Boolean);
  }

  /** The uptimes at which the program has worked on the node. */
  ticks(node: string, name: string, since = 0): number[] {
    return this.lines(node, name)
      .map((line) => Number.parseFloat(line))
      .filter((at) => at > since);
  }

  async untilWorking(node: string, names: readonly string[] = this.#names): Promise<void> {
    const since = uptime();
    await until(
      `${names} work on ${node}`,
      async () => names.every((name) => this.ticks(node, name, since).length > 10),
      { everyMs: 500, timeoutMs: 180_000 },
    );
  }

  async assertMoves(to: string, move: () => Promise<unknown>): Promise<void> {
    this.moves++;
    await move();
    await this.untilWorking(to);
  }

  /** Copies that work side by side take turns at every tick. A move takes one turn. */
  assertNoOverlap(): void {
    for (const name of this.#names) {
      const all = this.#nodes
        .flatMap((node) => this.ticks(node, name).map((at) => ({ node, at })))
        .sort((a, b) => a.at - b.at);
      const turns = all.filter(({ node }, index) => index > 0 && node !== all[index - 1]?.node);
      assert.ok(
        turns.length <= this.moves,
        `${name} changed nodes at ${turns.map(({ at }) => at)}, in ${this.moves} moves`,
      );
    }
  }
}
