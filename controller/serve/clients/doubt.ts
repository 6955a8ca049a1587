import { connect } from 'node:net';
import type { NodeSpec } from '../../../crd/failover-group.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { Endpoint } from '../../ports/redis-node.ts';

/** A sign of a crash counts for this long (ms). By then a probe has confirmed it, or it was about this controller alone. */
const longestMs = 2_000;
/** One port check serves all queries for this long (ms), and none waits longer for it. */
const checkMs = 50;

/** Signs that a group's primary has just ended, which clients notice before the next probe. They only delay an answer. */
export class Doubt {
  /** When (ms) the controller lost its connection, by node. */
  readonly #lostAt = new Map<string, number>();
  #check: { readonly node: string; readonly at: number; readonly isRefused: Promise<boolean> } | undefined;
  #refused: { readonly node: string; readonly since: number } | undefined;

  raise(node: string): void {
    this.#lostAt.set(node, performance.now());
  }

  /** A probe has shown how the nodes are. */
  settle(): void {
    this.#lostAt.clear();
  }

  async about({ name: node, redis }: NodeSpec): Promise<boolean> {
    const at = performance.now();
    if (this.#wasLost(node)) return true;
    if (this.#check?.node !== node || at - this.#check.at > checkMs)
      this.#check = { node, at, isRefused: refusesConnection(redis) };
    if (!(await this.#check.isRefused)) this.#refused = undefined;
    else if (this.#refused?.node !== node) this.#refused = { node, since: at };
    return this.#wasLost(node) || isRecent(this.#refused?.since);
  }

  #wasLost(node: string): boolean {
    return isRecent(this.#lostAt.get(node));
  }
}

const isRecent = (since: number | undefined): boolean =>
  since !== undefined && performance.now() - since < longestMs;

function refusesConnection({ host, port }: Endpoint): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port, signal: AbortSignal.timeout(checkMs) }, () => resolve(false));
  socket.on('error', (fault) => resolve(codeOf(fault) === 'ECONNREFUSED'));
  return promise.finally(() => socket.destroy());
}
