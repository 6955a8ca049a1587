import assert from 'node:assert/strict';
import type { Status } from '../../../crd/status.ts';
import { until } from '../../support/redis/until.ts';
import type { Lab } from '../lab/lab.ts';
import { shell } from '../lab/shell.ts';
import { Bots, botUnits } from './bots.ts';
import { virtualIp } from './features.ts';
import type { Notification, Services } from './services.ts';
import type { Target } from './target.ts';
import type { Timings } from './timings.ts';

const patience = { timeoutMs: 120_000, everyMs: 250 };

export const otherThan = (node: string): string => (node === 'ct100' ? 'ct101' : 'ct100');

export const areTrue = ({ conditions = [] }: Status, ...types: readonly string[]): boolean =>
  types.every((type) => conditions.some((one) => one.type === type && one.status === 'True'));

/** One installation with everything around it, and the checks that events share. */
export class Site {
  readonly lab: Lab;
  readonly target: Target;
  readonly timings: Timings;
  readonly bots: Bots;
  readonly #services: Services;

  constructor(lab: Lab, target: Target, services: Services, timings: Timings) {
    this.lab = lab;
    this.target = target;
    this.timings = timings;
    this.bots = new Bots(lab);
    this.#services = services;
  }

  get database(): Services['database'] {
    return this.#services.database;
  }

  get notifications(): readonly Notification[] {
    return this.#services.notifications;
  }

  on(node: string, script: string, input = ''): Promise<string> {
    return shell(this.lab, node, script, input);
  }

  /** The command must succeed. Returns its stdout. */
  async understudy(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.target.understudy(...args);
    assert.equal(code, 0, `understudy ${args.join(' ')}\n${stdout}${stderr}`);
    return stdout;
  }

  /** According to Redis. */
  async primary(): Promise<string> {
    return (await this.lab.redis('ct100', 'ROLE')).startsWith('master') ? 'ct100' : 'ct101';
  }

  /** Checks that Redis and the bots on that node are the same processes afterwards. */
  async undisturbed(node: string, work: () => Promise<unknown>): Promise<void> {
    const processes = () => this.on(node, `systemctl show -P MainPID redis-server ${botUnits}`);
    const before = await processes();
    assert.doesNotMatch(before, /^0$/m);
    await work();
    assert.equal(await processes(), before, `Redis or a bot was restarted on ${node}`);
  }

  untilStatus(
    what: string,
    isMet: (status: Status) => boolean,
    timeoutMs = patience.timeoutMs,
  ): Promise<Status> {
    const probe = async () => {
      const status = await this.target.status();
      return isMet(status) && status;
    };
    return until(what, probe, { ...patience, timeoutMs });
  }

  async untilReplicating(node: string): Promise<void> {
    const isUp = async () =>
      (await this.lab.redis(node, 'INFO', 'replication').catch(() => '')).includes('master_link_status:up');
    await until(`${node} replicates`, isUp, patience);
  }

  /** Call it before the cause. The result waits for a matching notification that has arrived since. */
  expectNotification(kind: string, pattern: RegExp): () => Promise<Notification> {
    const from = this.notifications.length;
    const matches = (one: Notification) =>
      one.kind === kind && pattern.test(`${one.state} ${one.title} ${one.text}`);
    return () =>
      until(
        `the sink gets ${kind} ${pattern}`,
        async () => this.notifications.slice(from).find(matches),
        patience,
      );
  }

  /** Checks that `cause` moves the bots and clients to that node, and that both sinks hear of it. */
  async moves(to: string, cause: () => Promise<unknown>): Promise<Notification> {
    const { database } = this.#services;
    await database.query("UPDATE bot_status SET status = 'STANDBY'");
    const notified = this.expectNotification('PrimaryChanged', new RegExp(`${to} is primary`));
    await cause();
    await this.bots.untilWriting(to);
    await this.untilClientsReach(to, [to]);
    const isMarked = async () =>
      (await database.query("SELECT 1 FROM bot_status WHERE status <> 'PRIMARY'")).length === 0;
    await until('the status rows say PRIMARY', isMarked, patience);
    return notified();
  }

  async switchOver(to: string): Promise<void> {
    await this.moves(to, () => this.understudy('switchover', to));
    await this.untilHealthy(to);
  }

  /** Every feature works, with that node as primary. */
  async untilHealthy(primary: string): Promise<void> {
    await this.bots.untilWriting(primary);
    await this.untilReplicating(otherThan(primary));
    await this.bots.untilWaiting(otherThan(primary));
    await this.untilClientsReach(primary, [primary, otherThan(primary)]);
    await this.untilStatus(
      `${primary} is primary and the group is healthy`,
      (status) =>
        status.currentPrimary === primary &&
        status.transition === undefined &&
        areTrue(status, 'Ready', 'FailoverReady', 'ProgramsAlive', 'ResyncGuarded', 'NotificationsDelivered'),
    );
  }

  /** From a third machine: the Sentinel port, the proxy check, the web UI and the virtual IP. */
  async untilClientsReach(primary: string, nodesUp: readonly string[]): Promise<void> {
    const { lab } = this;
    const addresses = new Set(nodesUp.map((node) => this.target.addressFor(node)));
    const checks = [...addresses].flatMap(
      (address) =>
        [
          [
            `redis-cli -h ${address} -p 26379 SENTINEL get-master-addr-by-name quantshift`,
            lab.address(primary),
          ],
          [`busybox wget -qO- http://${address}:8080/quantshift/${primary}/primary && echo passed`, 'passed'],
          [`busybox wget -qO- http://${address}:8080/`, '<title>Understudy'],
        ] as const,
    );
    for (const [command, expected] of checks)
      await until(
        command,
        async () => (await lab.ssh('hypervisor', `timeout 5 ${command}`)).stdout.includes(expected),
        patience,
      );
    const [runId] = /run_id:\w+/.exec(await lab.redis(primary, 'INFO', 'server')) ?? [];
    assert.ok(runId);
    const behindIp = () => lab.redis('hypervisor', '-h', virtualIp, 'INFO', 'server').catch(() => '');
    await until(`${virtualIp} leads to ${primary}`, async () => (await behindIp()).includes(runId), patience);
  }
}
