import { emptyMemory } from '../../../reconcilers/facts/memory.ts';
import { statusAtExit } from '../../../reconcilers/report/primary-observation.ts';
import type { Timers } from '../../ports/clock.ts';
import { closeNode } from '../../ports/group-nodes.ts';
import type { StoredGroup } from '../../ports/store.ts';
import type { ConnectedGroup, ConnectedGroups, ConnectOptions } from './connected-groups.ts';
import type { GroupOwners } from './ownership.ts';
import { releaseNodes, restoreTemporarySettings } from './release-nodes.ts';
import { hasSameRedis, removeAllWatchdogs, removeWatchdog } from './retire.ts';

/** How long an unreachable node may delay the deletion of its group (ms). */
const retireTimeoutMs = 60_000;

/** How long unreachable nodes or the store may delay the controller's exit (ms). */
const exitTimeoutMs = 5_000;

interface Options extends Pick<ConnectOptions, 'store' | 'clock'> {
  readonly emit: (event: { kind: 'settingsLeft'; key: string; message: string }) => void;
}

/** Undoes the controller's changes on the nodes of deleted groups, and prepares the others for its exit. */
export class Retirement {
  readonly #options: Options;
  readonly #groups: ConnectedGroups;
  readonly #owners: GroupOwners;
  readonly #begunAt = new Map<string, number>();

  constructor(options: Options, groups: ConnectedGroups, owners: GroupOwners) {
    this.#options = options;
    this.#groups = groups;
    this.#owners = owners;
  }

  /**
   * Cleans up a deleted group that has a finalizer. Redis and the units keep running; the watchdogs that would stop
   * them are removed. Resolves with the nodes that stayed unreachable, or with undefined if the caller should retry.
   */
  async retire(key: string, stored: StoredGroup): Promise<readonly string[] | undefined> {
    const { clock } = this.#options;
    if (!this.hasBegun(key)) this.#groups.abort(key);
    const since = this.#begunAt.get(key) ?? clock.now();
    this.#begunAt.set(key, since);
    const connection = await this.#groups.reach(key, stored).catch(() => undefined);
    const { group, status } = stored;
    const { isWaiting, rival } = this.#owners.of(stored);
    // If another controller manages the servers, Redis is left alone. So are the watchdogs, unless its group is known
    // to have another name: hosts keep leases by group name, so the leases could be that controller's.
    if (isWaiting && (rival === undefined || rival.group === group.metadata.name)) return [];
    // A group that never had a primary was never connected, so nothing of ours is on its nodes.
    const managedNodes = status.currentPrimary === undefined ? [] : group.spec.nodes.map(({ name }) => name);
    const unreached =
      connection === undefined
        ? managedNodes
        : await removeAllWatchdogs(connection.connected.nodes.values(), status.epoch ?? 0);
    if (unreached.length > 0 && clock.now() - since < retireTimeoutMs) return undefined;
    if (isWaiting) return unreached;
    if (connection !== undefined) await this.#release(key, { ...connection.connected, status });
    return unreached;
  }

  /**
   * Cleans up a group whose file is gone: it returns to ordinary replication. If another group has its servers, it was
   * renamed. Then only the watchdogs under the old name are removed, since they would stop its programs some day.
   */
  async leave(key: string): Promise<void> {
    const { store } = this.#options;
    const connected = this.#groups.get(key);
    const groups = store.keys().flatMap((other) => store.get(other)?.group ?? []);
    if (connected === undefined) return;
    if (!groups.some((group) => hasSameRedis(connected.group, group))) return this.#release(key, connected);
    this.#groups.release(key, [...connected.nodes.keys()]);
    for (const node of connected.nodes.values()) void removeWatchdog(node).finally(() => closeNode(node));
  }

  /**
   * Records each primary's last offset, so the next controller knows what a Redis restart lost. Paused groups get
   * their temporary settings back, since the next controller may be long in coming.
   */
  async beforeExit(timers: Timers): Promise<void> {
    const { store, clock } = this.#options;
    const releases = store.keys().flatMap((key): Promise<unknown>[] => {
      const [stored, connected] = [store.get(key), this.#groups.get(key)];
      if (stored === undefined || connected === undefined || this.#owners.of(stored).isWaiting) return [];
      const { status, version, group } = stored;
      const finalStatus = statusAtExit(status, connected.memory);
      return [
        ...(finalStatus === undefined ? [] : [store.writeStatus(key, finalStatus, version)]),
        ...(group.spec.paused ? [restoreTemporarySettings({ ...connected, status }, clock)] : []),
      ];
    });
    if (releases.length === 0) return;
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const cancel = timers.after(exitTimeoutMs, resolve);
    await Promise.race([Promise.allSettled(releases), timeout]);
    cancel();
  }

  async #release(key: string, connected: ConnectedGroup): Promise<void> {
    const { clock, emit } = this.#options;
    for (const message of await releaseNodes({ ...connected, memory: emptyMemory }, clock))
      emit({ kind: 'settingsLeft', key, message });
  }

  hasBegun(key: string): boolean {
    return this.#begunAt.has(key);
  }

  forget(key: string): void {
    this.#begunAt.delete(key);
  }
}
