import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { leaseSecondsOf } from '../../../crd/spec/policy-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { emptyMemory, type Memory } from '../../../reconcilers/facts/memory.ts';
import type { Clocks } from '../../../reconcilers/facts/time/wall-clock.ts';
import { afterDeliveries, withNotices } from '../../../reconcilers/notices/with-notices.ts';
import { managedSettings, wantedEverywhere } from '../../../reconcilers/plan/settings/redis-config.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import { unconnectedStatus } from '../../../reconcilers/report/unconnected.ts';
import type { Rest } from '../../../reconcilers/rest/skip-pass.ts';
import { serialQueue } from '../../adapters/backup/load-queue.ts';
import type { RestoreWork } from '../../adapters/restore/restore-work.ts';
import { readRedisSecrets } from '../../adapters/secrets/redis-secrets.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import { closeNode, type GroupNode } from '../../ports/group-nodes.ts';
import type { ReadHeartbeat } from '../../ports/heartbeat.ts';
import type { NotifierPort } from '../../ports/notifier.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';
import type { SerialQueue } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { ConfigFileRoles } from './config-file-roles.ts';
import { FailingActions } from './failing-actions.ts';
import { LoginRetries } from './login-retries.ts';
import { Observer } from './observe.ts';
import { PathProbes } from './path-probes.ts';
import { BackupPoller } from './pollers/backup-poller.ts';
import { ContentPoller } from './pollers/content-poller.ts';
import { DrillPoller } from './pollers/drill-poller.ts';
import { FencePoller } from './pollers/fence-poller.ts';
import type { Lifetime } from './pollers/jobs.ts';
import { LoginPoller } from './pollers/login-poller.ts';
import { ProgramPoller } from './pollers/program-poller.ts';
import { RestorePoller, storedBackups } from './pollers/restore-poller.ts';
import { type SnapshotEvent, SnapshotPoller } from './pollers/snapshot-poller.ts';
import { WriterPoller } from './pollers/writer-poller.ts';
import { phaseOf } from './probe-phase.ts';
import { releaseNode } from './release-nodes.ts';
import { removedNodes, removeIdleWatchdog } from './retire.ts';
import { SlowActions } from './slow-actions.ts';
import { refuseBrokenRenewal } from './tls-renewal.ts';

/** Creates the connections to every node of a group. May reject, for example when a secret cannot be read. */
export type ConnectGroup = (group: FailoverGroup, status: Status) => Promise<readonly GroupNode[]>;

export interface ConnectOptions {
  readonly store: StorePort;
  readonly connect: ConnectGroup;
  /** Where the groups' secrets come from, if they can change while the controller runs. */
  readonly secrets?: SecretsPort;
  /** Absent: the programs' heartbeats are not read. */
  readonly readHeartbeat?: ReadHeartbeat;
  /** Absent: no notifications are sent. */
  readonly notifier?: NotifierPort;
  /** Default: the group's backup store. */
  readonly restoreWork?: RestoreWork;
  /** What this process knows of a group before its first pass. Default: nothing. */
  readonly firstMemory?: (now: number) => Memory;
  readonly clock: Clock;
  /** How often (ms) a group is checked when no event asks for it. */
  readonly probeMs: number;
}

export interface GroupClocks {
  readonly clocksOf: (key: string) => Clocks;
}

interface ConnectedGroupsOptions extends ConnectOptions, GroupClocks {
  readonly timers: Timers;
  /** Called when a node or background job has a change to report, to request a pass. */
  readonly onNews: (key: string) => void;
  /** Called before `onNews` when the connection to a node's Redis was lost. */
  readonly onLost: (key: string, node: string) => void;
  readonly onSnapshot?: (key: string, news: SnapshotEvent) => void;
}

/** A group's background work. A pass sees only the `Poller` interface of each. */
type Pollers = {
  readonly contents: ContentPoller;
  readonly snapshots: SnapshotPoller;
  readonly fences: FencePoller;
  readonly logins: LoginPoller;
  readonly programs: ProgramPoller;
  readonly drills: DrillPoller;
  readonly backups: BackupPoller;
  readonly restores: RestorePoller;
  readonly writers: WriterPoller;
};

/** A group whose nodes are connected, and its state between passes. */
export interface ConnectedGroup {
  /**
   * The document that the connections were made for. `wiring` is its `wiringOf`: a change of that forces a reconnect.
   */
  group: FailoverGroup;
  readonly wiring: string;
  secretsVersion: string | undefined;
  readonly nodes: ReadonlyMap<string, GroupNode>;
  readonly observer: Observer;
  readonly slow: SlowActions;
  readonly failing: FailingActions;
  readonly loginRetries: LoginRetries;
  readonly pollers: Pollers;
  /** As of the last pass. Empty while another controller manages the servers. */
  status: Status;
  memory: Memory;
  /** The cache with which `decideOrSkip` skips the decision while nothing changes. */
  rest?: Rest | undefined;
  failures: number;
  /** How many passes in a row were not idle. Too many count as `failures`, which slow the group's passes down. */
  busyPasses: number;
  passes: number;
  secretsReadAt: number;
  /** When within each period the group is probed: from 0 to 1. */
  readonly phase: number;
  /** A server refused our password, so the secret may have changed. */
  passwordRefused: boolean;
  problem?: string | undefined;
}

/** How often the secrets are read again while a server refuses the password (ms). */
const rereadMs = 5_000;

/** Holds each group's connections, and reconnects when their settings (`wiringOf`) or secrets change. */
export class ConnectedGroups {
  readonly loads: SerialQueue = serialQueue();
  readonly #options: ConnectedGroupsOptions;
  readonly #connected = new Map<string, ConnectedGroup>();
  readonly #lifetimes = new Map<string, AbortController>();
  /** Groups whose connections are being made. `refuseSharedHosts` counts their hosts as in use already. */
  readonly #connecting = new Map<string, { readonly group: FailoverGroup }>();

  constructor(options: ConnectedGroupsOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#connected.size;
  }

  get(key: string): ConnectedGroup | undefined {
    return this.#connected.get(key);
  }

  /**
   * Connects the group, or reuses its connections (`connected`). On failure, returns the previous ones and the problem.
   */
  async reach(
    key: string,
    stored: StoredGroup,
  ): Promise<{ connected: ConnectedGroup; group: FailoverGroup; problem?: Finding }> {
    try {
      return { connected: await this.#connect(key, stored), group: stored.group };
    } catch (cause) {
      const problem = unconnectedFinding(cause);
      const existing = this.#connected.get(key);
      if (existing !== undefined) {
        // The previous spec stays in force, but status answers the new generation, which GitOps tools wait for.
        const metadata = { ...existing.group.metadata, generation: stored.group.metadata.generation };
        return { connected: existing, group: { ...existing.group, metadata }, problem };
      }
      await recordUnconnected(this.#options, stored, problem);
      throw cause;
    } finally {
      this.#connecting.delete(key);
    }
  }

  /** The signal that aborts the group's background work. An unconnected group has one too, for its tasks. */
  signalOf(key: string): AbortSignal {
    return this.#lifetimes.getOrInsertComputed(key, () => new AbortController()).signal;
  }

  /** Aborts the background work. The pollers stay aborted until `release`. A later task gets a new signal. */
  abort(key: string): void {
    this.#lifetimes.get(key)?.abort();
    this.#lifetimes.delete(key);
  }

  abortAll(): void {
    for (const lifetime of this.#lifetimes.values()) lifetime.abort();
  }

  releaseAll(): void {
    for (const key of [...this.#connected.keys()]) this.release(key);
  }

  release(key: string, except: readonly string[] = []): void {
    this.abort(key);
    this.#disconnect(key, except);
  }

  #disconnect(key: string, except: readonly string[]): void {
    for (const node of this.#connected.get(key)?.nodes.values() ?? [])
      if (!except.includes(node.name)) closeNode(node);
    this.#connected.delete(key);
  }

  /**
   * For a new group, returns the groups of the same name that already have a primary. They have first claim on a host.
   */
  #namesakes(key: string, { group, status }: StoredGroup): (readonly [string, StoredGroup])[] {
    if (status.currentPrimary !== undefined) return [];
    const { store } = this.#options;
    return store.keys().flatMap((other) => {
      const stored =
        other !== key && other.endsWith(`/${group.metadata.name}`) ? store.get(other) : undefined;
      return stored?.status.currentPrimary === undefined ? [] : [[other, stored] as const];
    });
  }

  async #connect(key: string, stored: StoredGroup): Promise<ConnectedGroup> {
    const { group } = stored;
    const { secrets, clock, probeMs, timers } = this.#options;
    const existing = this.#connected.get(key);
    existing?.loginRetries.note(stored);
    const wiring = existing?.group.spec === group.spec ? existing.wiring : wiringOf(group);
    if (existing?.wiring === wiring) await this.#rereadSecretsIfRefused(existing);
    // The version is taken before the secrets are read, so that a secret that changes meanwhile is read again.
    const secretsVersion = secrets?.version(group) ?? '';
    if (existing?.wiring === wiring && existing.secretsVersion === secretsVersion) {
      existing.group = group;
      return existing;
    }
    // The previous document's secrets are no longer watched, so they are read again if the edit is undone.
    if (existing !== undefined) existing.secretsVersion = undefined;
    refuseSharedHosts(key, group, [...this.#connected, ...this.#connecting, ...this.#namesakes(key, stored)]);
    this.#connecting.set(key, { group });
    const nodes = await this.#options.connect(group, stored.status);
    if (existing?.wiring === wiring && group.spec.redis.tls !== undefined)
      await refuseBrokenRenewal(existing.nodes, nodes);
    const removedNames = existing === undefined ? [] : removedNodes(existing.group, group);
    this.#disconnect(key, removedNames);
    if (existing !== undefined)
      for (const name of removedNames) this.#releaseNode(name, existing, stored.status);
    const wake = (): void => this.#options.onNews(key);
    const lifetime: Lifetime = { clock, signal: this.signalOf(key), wake };
    existing?.pollers.snapshots.forgetAttempts();
    const connected: ConnectedGroup = {
      group,
      wiring,
      secretsVersion,
      nodes: new Map(nodes.map((node) => [node.name, node])),
      observer: new Observer(clock, new ConfigFileRoles(lifetime), new PathProbes(lifetime)),
      slow: new SlowActions(timers, wake),
      failing: new FailingActions(probeMs),
      loginRetries: existing?.loginRetries ?? new LoginRetries(secrets?.loginBackoffs, stored),
      pollers: this.#pollersFor(key, lifetime, existing?.pollers),
      status: existing?.status ?? {},
      memory: existing?.memory ?? this.#options.firstMemory?.(clock.now()) ?? emptyMemory,
      failures: 0,
      busyPasses: 0,
      passes: existing?.passes ?? 0,
      secretsReadAt: clock.now(),
      phase: phaseOf(key),
      passwordRefused: false,
    };
    connected.observer.onLateAnswer = wake;
    for (const node of nodes) {
      node.redis.onLost(() => {
        this.#options.onLost(key, node.name);
        connected.pollers.logins.noteLost(node, 'redis');
        connected.slow.interrupt();
        // Make the next probe a full one: a brief probe that finds a link down would be repeated in full anyway.
        connected.observer.forget();
        for (const { redis } of nodes) redis.expectRoleChange?.();
        this.#options.onNews(key);
      });
      node.host?.onChange(() => {
        connected.pollers.logins.noteLost(node, 'host');
        this.#options.onNews(key);
      });
    }
    this.#connected.set(key, connected);
    return connected;
  }

  /** After a reconnect, the `previous` pollers go on, except the two that test the connections' own settings. */
  #pollersFor(key: string, lifetime: Lifetime, previous: Pollers | undefined): Pollers {
    const { secrets, readHeartbeat, probeMs } = this.#options;
    const { restoreWork = storedBackups(secrets, this.loads, lifetime.signal) } = this.#options;
    const onSnapshot = (event: SnapshotEvent): void => this.#options.onSnapshot?.(key, event);
    const allLogins = (): LoginPoller[] => [...this.#connected.values()].map(({ pollers }) => pollers.logins);
    return {
      contents: previous?.contents ?? new ContentPoller(lifetime),
      snapshots: previous?.snapshots ?? new SnapshotPoller(lifetime, onSnapshot),
      fences: new FencePoller(lifetime),
      logins: new LoginPoller({ ...lifetime, probeMs, phase: phaseOf(key), all: allLogins }),
      programs: previous?.programs ?? new ProgramPoller(lifetime, readHeartbeat),
      drills: previous?.drills ?? new DrillPoller(lifetime),
      backups: previous?.backups ?? new BackupPoller(lifetime, secrets, this.loads),
      restores: previous?.restores ?? new RestorePoller(lifetime, restoreWork),
      writers: previous?.writers ?? new WriterPoller(lifetime),
    };
  }

  /**
   * Reads the secrets again after a node refused the password, since a watch on a secret may miss a change.
   * If the password is still the same, the other nodes keep their connections, and the refusing node is tried
   * again with every probe.
   */
  async #rereadSecretsIfRefused(connected: ConnectedGroup): Promise<void> {
    const { secrets, clock } = this.#options;
    const isDue = connected.passwordRefused && clock.now() - connected.secretsReadAt >= rereadMs;
    if (secrets === undefined || !isDue) return;
    await readRedisSecrets(connected.group, secrets);
    connected.secretsReadAt = clock.now();
  }

  /**
   * Undoes our changes on a node that left the spec. Runs in the background: a node is often removed because
   * it is dead.
   */
  #releaseNode(name: string, { nodes, group }: ConnectedGroup, status: Status): void {
    const node = nodes.get(name);
    if (node === undefined) return;
    const released = releaseNode(node, { group, status }, this.#options.clock);
    void Promise.all([removeIdleWatchdog(node, status.epoch ?? 0), released]).finally(() => closeNode(node));
  }
}

function unconnectedFinding(cause: unknown): Finding {
  const unexpected = 'The controller cannot connect to the nodes. See its log for the reason.';
  const message = cause instanceof UnderstudyError ? cause.message : unexpected;
  return { reason: Reason.Unconnected, message };
}

/** Serializes the parts of the spec that the connections depend on, so that a change can be detected. */
export function wiringOf({ spec }: FailoverGroup): string {
  const { nodes, redis, ssh, units, failover, divergedData, backup } = spec;
  const { auth, tls } = redis;
  // safeguard: rewire-units
  const names = units.map(({ name }) => name);
  return JSON.stringify([
    nodes.map((node) => [node.name, node.redis, node.ssh, node.local, node.fence]),
    [auth?.username, auth?.passwordFrom, auth?.formerPasswordFrom],
    tls && [tls.caFrom, tls.serverName, tls.clientCertFrom, tls.clientKeyFrom],
    [redis.unit, redis.configRewrite],
    // The settings that a probe reads, and those with which the start hook starts Redis.
    [managedSettings(spec), wantedEverywhere(spec), redis.config],
    ssh,
    names,
    leaseSecondsOf(spec),
    failover.killAfterSeconds,
    // Where the controller preserves snapshots.
    [divergedData?.sidecarPort, backup?.to],
  ]);
}

/**
 * Refuses a group that shares a host with another group of the same name. Hosts keep a group's epoch and
 * lease under its name alone, so that a group can move between a file and a cluster. Two groups of one name,
 * in two namespaces, would overwrite each other's. Throws UnderstudyError for the later one.
 */
export function refuseSharedHosts(
  key: string,
  group: FailoverGroup,
  connected: Iterable<readonly [string, { readonly group: FailoverGroup }]>,
): void {
  const ownHosts = hostsOf(group);
  for (const [otherKey, other] of connected) {
    if (otherKey === key || other.group.metadata.name !== group.metadata.name) continue;
    const shared = hostsOf(other.group).find((host) => ownHosts.includes(host));
    if (shared === undefined) continue;
    const message = `The group ${otherKey} has the same name and also uses the host ${shared}, which knows groups only by name. Rename one of them.`;
    throw new UnderstudyError('GroupInvalid', message);
  }
}

function hostsOf({ spec }: FailoverGroup): string[] {
  return spec.nodes.flatMap(({ ssh }) => (ssh === undefined ? [] : [`${ssh.host}:${ssh.port}`]));
}

/**
 * Writes into status why the controller makes no pass, since operators look there. Resolves with whether
 * status says so.
 */
export async function recordUnconnected(
  { store, clocksOf, notifier }: Pick<ConnectOptions, 'store' | 'notifier'> & GroupClocks,
  stored: StoredGroup,
  problem: Finding,
): Promise<boolean> {
  const { group, commandOptions } = stored;
  const [generation, clocks] = [group.metadata.generation ?? 0, clocksOf(stored.key)];
  const { spec } = group;
  const existing = afterDeliveries({ spec, status: stored.status, ...clocks }, notifier?.take(stored));
  const status = withNotices(
    { spec, status: stored.status, ...clocks, ...(commandOptions === undefined ? {} : { commandOptions }) },
    unconnectedStatus(existing, problem, { generation, ...clocks }),
  );
  if (!isWorthWriting(stored.status, status, clocks.wall)) return true;
  return (await store.writeStatus(stored.key, status, stored.version)).kind === 'done';
}
