import assert from 'node:assert/strict';
import { monotonicMs, readBotRecords } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { type NodeName, nodeNames, otherThan } from '../../e2e/scenarios/group-document.ts';
import { until } from '../../support/redis/until.ts';

/** It runs Understudy's controller, or gives Pacemaker its third vote. */
export const thirdMachine = 'ct102';
export const machines = [...nodeNames, thirdMachine] as const;

/** `stock` changes no default. `failover` is for repeated, fenced failovers. */
export type Profile = 'stock' | 'failover';

/** A system that manages Redis and the bots in a lab of its own. */
export abstract class Cluster {
  readonly lab: Lab;

  constructor(lab: Lab) {
    this.lab = lab;
  }

  abstract install(profile: Profile): Promise<void>;

  /** Resolves when the planned move is complete. */
  abstract move(to: NodeName): Promise<void>;

  /** Lets a failed node that has power become the standby. */
  abstract readmit(node: NodeName): Promise<void>;

  /** Throws unless the system itself reports that all is well. */
  protected abstract checkOwnStatus(): Promise<void>;

  /** Returns the primary. Throws unless the standby is in sync, and the bots write on the primary alone. */
  async checkHealth(): Promise<NodeName> {
    const sinceMs = monotonicMs();
    const replication = (node: NodeName) => this.lab.redis(node, 'INFO', 'replication');
    const primary = (await replication('ct100')).includes('role:master') ? 'ct100' : 'ct101';
    assert.match(await replication(otherThan(primary)), /master_link_status:up/);
    await this.checkOwnStatus();
    assert.ok(this.botsWriteOn(primary, sinceMs), `the bots do not write on ${primary} alone`);
    return primary;
  }

  async untilHealthy(): Promise<NodeName> {
    const probe = () => this.checkHealth().catch(() => undefined);
    // After a timeout, one more check throws the reason.
    return until('healthy', probe, { timeoutMs: 180_000, everyMs: 500 }).catch(() => this.checkHealth());
  }

  botsWriteOn(primary: NodeName, sinceMs: number): boolean {
    return readBotRecords(this.lab, nodeNames).every(({ node, events }) => {
      const recent = events.filter(({ atMs }) => atMs >= sinceMs);
      return node === primary ? recent.some(({ kind }) => kind === 'acked') : recent.length === 0;
    });
  }
}
