import assert from 'node:assert/strict';
import type { Condition, Status } from '../../../crd/status.ts';
import type { ConditionType } from '../../../reconcilers/reasons.ts';
import { until } from '../../support/redis/until.ts';
import { type BotRecord, monotonicMs } from '../lab/bot-log.ts';
import type { Lab } from '../lab/lab.ts';
import { type NodeName, redisUnit } from './group-document.ts';
import type { Ending, Observed } from './verdict.ts';

export const conditionOf = ({ conditions }: Status, type: ConditionType): Condition | undefined =>
  conditions?.find((condition) => condition.type === type);

export const areTrue = (status: Status, ...types: readonly ConditionType[]): boolean =>
  types.every((type) => conditionOf(status, type)?.status === 'True');

export const leadsWith =
  (primary: string, ...types: readonly ConditionType[]) =>
  (status: Status): boolean =>
    status.currentPrimary === primary && status.transition === undefined && areTrue(status, ...types);

/** A controller that manages ct100 and ct101, however it was installed. Each kind adds the checks of its features. */
export abstract class Installation {
  readonly lab: Lab;
  /** The units of the bots. */
  abstract readonly units: readonly string[];

  constructor(lab: Lab) {
    this.lab = lab;
  }

  /** Runs a script as root on a host, and returns its stdout. It must succeed. */
  abstract on(node: string, script: string): Promise<string>;
  /** Runs an understudy command with --json, and returns the document. It must succeed. */
  abstract command<T>(...args: string[]): Promise<T>;
  /** Waits for a status that passes, which may be the current one. */
  abstract until(what: string, passes: (status: Status) => boolean, timeoutMs?: number): Promise<Status>;
  /** Waits until that node is primary and every feature works. */
  abstract settled(primary: string): Promise<Status>;
  /** Waits for more acknowledged writes. */
  abstract written(): Promise<void>;
  /** Throws if the primary changes within that time. */
  abstract nothingMoves(ms: number): Promise<void>;
  abstract records(): BotRecord[];
  abstract log(): Promise<string>;
  /** Waits until the group is at rest, and returns what only this kind of installation can see. */
  abstract observe(ending: Ending, isLast: boolean): Promise<Observed>;

  /** Checks that `cause` moves the primary and the bots to that node. */
  async moves(to: string, cause: () => Promise<unknown>, kind?: 'Failover'): Promise<Status> {
    await cause();
    const status = await this.tookOver(to);
    if (kind !== undefined) assert.equal(status.lastTransition?.kind, kind);
    await this.written();
    return status;
  }

  async switchOver(to: string): Promise<void> {
    await this.moves(to, () => this.command('switchover', to));
    await this.settled(to);
  }

  /** Waits until that node is primary and runs the bots. Its replica may be down. */
  tookOver(primary: string, timeoutMs?: number): Promise<Status> {
    return this.until(`${primary} is primary with the bots`, leadsWith(primary, 'UnitsPlaced'), timeoutMs);
  }

  said(type: ConditionType, reason: string, timeoutMs?: number): Promise<Status> {
    const hasReason = (status: Status) => conditionOf(status, type)?.reason === reason;
    return this.until(`${type} says ${reason}`, hasReason, timeoutMs);
  }

  /** According to Redis. */
  async primary(): Promise<NodeName> {
    return (await this.lab.redis('ct100', 'ROLE')).startsWith('master') ? 'ct100' : 'ct101';
  }

  async redisSays(node: string, text: string): Promise<void> {
    const says = async () => (await this.lab.redis(node, 'INFO').catch(() => '')).includes(text);
    await until(`INFO on ${node} has ${text}`, says, { timeoutMs: 120_000, everyMs: 100 });
  }

  /** Waits until the primary has its write fence, and its watchdog has taken that over. */
  async writeFenced(node: string): Promise<void> {
    const settings = () => this.lab.redis(node, 'CONFIG', 'GET', 'min-replicas-*').catch(() => '');
    const isFenced = (text: string) => /^min-replicas-to-write\n1$/m.test(text) && /-lag\n0$/m.test(text);
    await until(`${node} has a dormant write fence`, async () => isFenced(await settings()), {
      timeoutMs: 120_000,
      everyMs: 200,
    });
  }

  replicates(node: string): Promise<void> {
    return this.redisSays(node, 'master_link_status:up');
  }

  /** Checks that Redis and the bots that run on that node are the same processes afterwards. */
  async undisturbed(node: string, work: () => Promise<unknown>): Promise<void> {
    const units = [redisUnit, ...this.unitsRunningOn(node)].join(' ');
    const processes = () => this.on(node, `systemctl show -P MainPID ${units}`);
    const before = await processes();
    assert.doesNotMatch(before, /^0$/m);
    await work();
    assert.equal(await processes(), before, `Redis or a bot was restarted on ${node}`);
  }

  protected abstract unitsRunningOn(node: string): readonly string[];

  /** Sends SIGKILL to a unit's main process. Returns the `monotonicMs()` of that moment. */
  async crash(node: string, unit: string): Promise<number> {
    const sinceMs = monotonicMs();
    await this.on(node, `systemctl kill --signal=KILL --kill-whom=main ${unit}`);
    return sinceMs;
  }
}
