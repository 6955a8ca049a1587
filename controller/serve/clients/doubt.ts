import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeSpec } from '../../../crd/failover-group.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { Endpoint } from '../../ports/redis-node.ts';

/** A sign of a crash counts for this long (ms). By then a probe has confirmed it, or it was about this controller alone. */
const longestMs = 2_000;
/** No query waits longer (ms) for a port check. */
const checkMs = 50;
/** Port checks are at least this far apart (ms), however many clients ask. */
const spacingMs = 10;

/** Signs that a group's primary has just ended, which clients notice before the next probe. They only delay an answer. */
export class Doubt {
  /** When (ms) the controller lost its connection, by node. */
  readonly #lostAt = new Map<string, number>();
  /** The latest port check, which may not have begun yet. */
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
    if (!(await this.#isRefused(node, redis, at))) this.#refused = undefined;
    else if (this.#refused?.node !== node) this.#refused = { node, since: at };
    return this.#wasLost(node) || isRecent(this.#refused?.since);
  }

  /** A check that began before the query could have missed the crash that made the client ask. */
  #isRefused(node: string, port: Endpoint, now: number): Promise<boolean> {
    const last = this.#check?.node === node ? this.#check : undefined;
    if (last !== undefined && last.at > now) return last.isRefused;
    const waitMs = last === undefined ? 0 : Math.max(0, last.at + spacingMs - now);
    const isRefused =
      waitMs === 0 ? refusesConnection(port) : delay(waitMs).then(() => refusesConnection(port));
    this.#check = { node, at: now + waitMs, isRefused };
    return isRefused;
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
