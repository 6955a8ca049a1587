import { missingFrom } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';
import { admitsNobody, isThere, takesWrites } from '../../support/node/server.ts';
import { hasStoppedRedis, watchdogFence } from '../../support/node/watchdog.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import type { Bench } from './bench.ts';
import type { Witnesses } from './outages.ts';
import { unreplicatedSeconds } from './promotions.ts';
import { isPlanned } from './transitions.ts';

/** What a failover takes at the most where nothing stands in its way (ms), on top of what the policy waits for. */
const workMs = 120_000;

/** How long (ms) a way out must have been there before a question was needless. */
const surelyMs = 20_000;

/** The controller asks this much short of the bound on what a failover can lose. */
const marginSeconds = 6;

/** A primary pings its replicas this often (ms). */
const connectedMs = 1_000;

/** How writes could be accepted again, and the documented limit that keeps the controller from it. */
interface Way {
  readonly text: string;
  readonly excuse?: SimulatorExcuse | undefined;
}

/**
 * Availability: where a node could safely accept writes, one does so again within a bound. No node does, and for all
 * of that time a controller works that reaches its store, and one of these holds:
 * - a replica that was in sync with the old primary and lacks no more than maxLagBytes answers, and the old primary has
 *   ended, or can be ended, as its own host or another machine reports. After a clean stop, the replica must lack nothing;
 * - the primary itself answers a controller, and refuses writes for want of a replica;
 * - the primary's process has crashed, its host answers, all that it had is on its disk, and no replica may hold more.
 */
export class Standstills {
  readonly #bench: Bench;
  readonly #witnesses: () => Witnesses;
  /** Since when (ms) there is a way out with no excuse. */
  #since: number | undefined;
  /** Since when there is any way out. */
  #anySince: number | undefined;
  /** Since when (ms) there has been a leader. */
  #ledSince: number | undefined;
  /** When (ms) the first standstill began in which the primary admitted nobody. */
  #lockedOutSince: number | undefined;
  /** Data is being saved, since it is to be copied aside before another node's data replaces it. */
  #saves = false;
  /** The policy by which a controller last managed the group. */
  #fencing: string | undefined;
  /** By replica: the primary that it was last in sync with. A replica that never was may not be promoted (S4). */
  readonly #syncedWith = new Map<string, string>();
  /** When (ms) each replica last had its link, and when a server last accepted writes. */
  readonly #linkedAt = new Map<string, number>();
  #writableAt = 0;
  /** By server: when (ms) its clean stop began, until it runs again or crashes. */
  readonly #stoppedAt = new Map<string, number>();

  constructor(bench: Bench, witnesses: () => Witnesses) {
    this.#bench = bench;
    this.#witnesses = witnesses;
  }

  /** An older record, or none: it does not show that a replica has been in sync since. */
  restored(): void {
    this.#syncedWith.clear();
  }

  /** A person is not asked whether the old primary may take over again from one that died right after the handover. */
  answering(node: string): void {
    const { stage, store, breach } = this.#bench;
    const { currentPrimary, transition, conditions } = store.status;
    const old = transition === undefined ? currentPrimary : transition.to;
    if (old === undefined || !this.#hasHandedOver(stage.server(node), stage.server(old))) return;
    const way = this.#wayOut();
    if (way === undefined || way.excuse !== undefined || !way.text.startsWith(node)) return;
    if (this.#since === undefined || stage.now - this.#since <= surelyMs) return;
    const isUnknown = conditions?.some(({ reason }) => reason === 'CandidateStalenessUnknown') === true;
    const text = `a person had to answer, and ${way.text}`;
    breach({
      rule: 'standstill',
      words: text,
      excuse: isUnknown ? 'operator-needed' : undefined,
      costMs: stage.now - this.#since,
    });
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { stage, store } = this.#bench;
    const { now, servers } = stage;
    this.#ledSince = this.#witnesses().leaders.length > 0 ? (this.#ledSince ?? now) : undefined;
    if (this.#ledSince !== undefined) this.#fencing = store.spec.failover.fencing;
    for (const { name, of, link, appendOnly, process } of servers.values()) {
      // What it took as a primary itself nobody else had, and an append-only file does not name its history.
      const isUnknown = of === undefined || (appendOnly && process === 'loading');
      if (isUnknown) this.#syncedWith.delete(name);
      else if (link === 'up' && this.#isSeen(name, of)) this.#syncedWith.set(name, of);
      if (link === 'up' && process === 'running') this.#linkedAt.set(name, now);
    }
    for (const server of servers.values()) this.#noteStop(server);
    for (const server of servers.values())
      if (takesWrites(server, now)) {
        this.#writableAt = now;
        this.#since = undefined;
        this.#anySince = undefined;
        return;
      }
    const way = this.#wayOut();
    const isOpen = way !== undefined && way.excuse === undefined;
    this.#since = isOpen ? (this.#since ?? now) : undefined;
    this.#anySince = way === undefined ? undefined : (this.#anySince ?? now);
    this.#saves = isOpen && (this.#saves || [...servers.values()].some(({ saving }) => saving !== undefined));
    // Only a leader can restart a primary. The time without one counts under `no-controller`.
    const ableSince = way?.excuse === 'primary-not-restarted' ? (this.#ledSince ?? 0) : 0;
    if (way !== undefined) this.#check(way, Math.max(ableSince, this.#since ?? this.#anySince ?? now));
  }

  #noteStop({ name, process, hung, endedAt }: Server): void {
    if (process === 'stopped') this.#stoppedAt.set(name, endedAt);
    else if (process === 'hung' && hung.by === 'lastSave') this.#stoppedAt.set(name, hung.since);
    else if (process !== 'loading') this.#stoppedAt.delete(name);
  }

  /** A clean stop saves every write. Only a replica that has them all, and was connected then, is known to lack none. */
  #missedStop({ data, heardAt }: Server, old: Server): boolean {
    const stoppedAt = this.#stoppedAt.get(old.name);
    return stoppedAt !== undefined && (missingFrom(data, old.data) > 0 || heardAt < stoppedAt - connectedMs);
  }

  #check(way: Way, since: number): void {
    const { stage, store, breach } = this.#bench;
    const { cooldownSeconds, blockedAfterSeconds, leaseSeconds } = store.spec.failover;
    // The cooldown at most doubles the wait for an unresponsive primary.
    const longerSeconds = Math.min(cooldownSeconds, blockedAfterSeconds);
    const overMs = stage.now - since - (longerSeconds + blockedAfterSeconds + leaseSeconds) * 1000 - workMs;
    if (overMs <= 0) return;
    const isSaving = this.#saves && overMs <= 2 * stage.options.saveMs;
    const excuse = way.excuse ?? (isSaving ? 'slow-preserve' : undefined);
    const text = `nobody has taken writes for ${Math.round((stage.now - since) / 1000)} s, and ${way.text}`;
    breach({
      rule: 'standstill',
      words: text,
      excuse,
      ...(this.#hasCost(excuse) && { costMs: stage.now - since }),
      incident: String(this.#anySince),
    });
    if (excuse === undefined) this.#since = undefined;
  }

  /**
   * A shipped set-up has no excuse without a cost. It may use `nobody-admitted` only after a killed watchdog,
   * and once in a seed.
   */
  #hasCost(excuse: SimulatorExcuse | undefined): boolean {
    if (excuse !== 'nobody-admitted') return true;
    const { watchdog } = this.#bench.stage.machine(this.#primary() ?? '');
    this.#lockedOutSince ??= this.#anySince;
    return watchdog.lostWakerByKill === true && this.#lockedOutSince === this.#anySince;
  }

  /** A controller that does not reach the primary cannot tell whether the replica is in sync with it. */
  #isSeen(replica: string, primary: string): boolean {
    const { stage } = this.#bench;
    return this.#witnesses().leaders.some((by) => stage.reaches(by, replica) && stage.reaches(by, primary));
  }

  #wayOut(): Way | undefined {
    const { stage, store } = this.#bench;
    const { leaders, hasHosts } = this.#witnesses();
    const [leader] = leaders;
    const primary = this.#primary();
    if (primary === undefined) return undefined;
    if (leader === undefined)
      return (
        (hasHosts ? undefined : this.#refusesForNobody(stage.server(primary))) ?? this.#idle('no-controller')
      );
    if (store.isUnavailableTo(leader)) return this.#idle('no-controller');
    if (store.spec.paused || store.spec.failover.mode === 'Manual') return this.#idle('automation-off');
    if (this.#mayBePromoted(leader)) return undefined;
    const old = stage.server(primary);
    const hostAnswers =
      hasHosts && stage.machine(primary).powered && stage.reaches(`${leader}/host`, primary);
    if (this.#holdsMore(old, leader)) return undefined;
    if (old.process === 'running' && old.role === 'primary' && stage.reaches(leader, primary))
      return old.pausedUntil > stage.now
        ? undefined
        : {
            text: `${primary} could`,
            excuse:
              admitsNobody(old) && !(hostAnswers && this.#isSafeToRestart(old))
                ? 'nobody-admitted'
                : this.#stoppedSuccessor(old),
          };
    if (!hostAnswers) return undefined;
    const heirs = [...stage.servers.values()].filter((other) => this.#couldLead(other, old, leader));
    const heir = heirs.find((one) => this.#isKnownInSync(one, old, leader) || this.#hasHandedOver(one, old));
    if (heir !== undefined) return { text: `${heir.name} could, since ${primary} can be ended` };
    if (!isThere(old) && missingFrom(old.snapshot, old.data) === 0) {
      const text = `${primary} could be started with all that it had`;
      const isByPerson = old.process === 'stopped' && !hasStoppedRedis(stage.machine(primary), old);
      if (isByPerson) return { text, excuse: 'stopped-primary' };
      return { text, excuse: this.#mayBeWiped(old, leader) ? 'primary-not-restarted' : undefined };
    }
    return heirs.length === 0
      ? undefined
      : { text: 'a replica has the data', excuse: 'standby-not-known-in-sync' };
  }

  /** It can save, a connection has seen its write fence in force, and nothing may be its replica unseen. */
  #isSafeToRestart(old: Server): boolean {
    const { stage, store } = this.#bench;
    const { lastFence: byWaker, leaseUntil } = stage.machine(old.name);
    if (leaseUntil === undefined || byWaker?.incarnation !== old.incarnation) return false;
    const byController = store.status.internal?.lastFence;
    const isSeen = byController === undefined ? byWaker.isAwake : byController.awakeAfter !== undefined;
    const canSave = !old.savesFail && !old.isDiskFailing && !old.isOutsideUnit;
    return isSeen && canSave && ![...stage.servers.values()].some((other) => other !== old && other.isFull);
  }

  /** A controller that has never seen the primary cannot tell how much that wrote while the replica was away. */
  #isKnownInSync({ name }: Server, old: Server, leader: string): boolean {
    const { store, observations } = this.#bench;
    if (this.#syncedWith.get(name) !== old.name) return false;
    const { unreachableAfterSeconds, leaseSeconds } = store.spec.failover;
    const boundSeconds = unreplicatedSeconds - marginSeconds + unreachableAfterSeconds + leaseSeconds;
    const aloneMs = this.#writableAt - (this.#linkedAt.get(name) ?? 0);
    return aloneMs <= boundSeconds * 1000 || observations.of(leader, old.name) !== undefined;
  }

  /** A server runs, and no controller may or can make it accept writes. */
  #idle(excuse: SimulatorExcuse): Way | undefined {
    const runs = [...this.#bench.stage.servers.values()].some(({ process }) => process === 'running');
    return runs ? { text: 'a server runs', excuse } : undefined;
  }

  /** The new primary restarted before it was on record, and loads its data or is cut off. The old one came back with less. */
  #holdsMore(old: Server, leader: string): boolean {
    const { transition: open } = this.#bench.store.status;
    const to = open === undefined ? old : this.#bench.stage.server(open.to);
    const isUnread = to.process === 'loading' || !this.#bench.stage.reaches(leader, to.name);
    return to !== old && isThere(to) && missingFrom(old.data, to.data) > 0 && isUnread;
  }

  /** A person stopped the new primary before it was on record. No controller can know whether it has taken writes. */
  #stoppedSuccessor(old: Server): SimulatorExcuse | undefined {
    const { transition: open } = this.#bench.store.status;
    if (open === undefined || open.to === old.name) return undefined;
    const { raisedAt, process } = this.#bench.stage.server(open.to);
    return raisedAt >= this.#bench.store.clocks.trueTime(open.startTime) && process === 'stopped'
      ? 'stopped-primary'
      : undefined;
  }

  /** A new primary has the data, and maybe writes, from its promotion on: the record names it when all else is done. */
  #primary(): string | undefined {
    const { stage, store } = this.#bench;
    const { transition, currentPrimary } = store.status;
    const isPromoted = transition !== undefined && stage.server(transition.to).role === 'primary';
    return isPromoted ? transition.to : currentPrimary;
  }

  /**
   * The new primary's machine became unreachable right after its promotion, or before that was confirmed. It may have taken
   * writes: nobody else leads until it is proved off.
   */
  #mayBePromoted(leader: string): boolean {
    const { stage, store } = this.#bench;
    const { transition: open } = store.status;
    if (open?.from === undefined) return false;
    const wasPromoted = stage.server(open.to).raisedAt >= this.#bench.store.clocks.trueTime(open.startTime);
    const isHandedOver = isPlanned(open) && stage.server(open.from).of === open.to;
    if (!wasPromoted && !isHandedOver) return false;
    return !stage.machine(open.to).powered || !stage.reaches(`${leader}/host`, open.to);
  }

  /** Without a host, only BestEffort fails over from an unreachable primary. Otherwise its refusal of writes is useless. */
  #refusesForNobody({ name, process, role, pausedUntil, config }: Server): Way | undefined {
    if (this.#fencing === 'BestEffort') return undefined;
    if (process !== 'running' || role !== 'primary' || pausedUntil > this.#bench.stage.now) return undefined;
    // A controller closed it as a second primary. Somebody promoted it by hand since, and only a controller opens it again.
    const isClosed = Number(config['min-replicas-to-write']) > watchdogFence;
    const text = `${name} refuses them, though nobody would fail over from it`;
    return { text, excuse: isClosed ? 'write-fenced-promotion' : undefined };
  }

  /**
   * Only an append-only file shows that nothing is missing on the old primary's disk. Without one, a replica that is still
   * loading may hold more, and would copy the poorer data: it is waited for. So is one whose machine is off, since nobody can
   * tell that from a machine that is cut off. A controller that has never seen the primary does not know of the file.
   */
  #mayBeWiped(old: Server, leader: string): boolean {
    const { stage, observations } = this.#bench;
    const isUnreachable = ({ name, process }: Server): boolean =>
      process !== 'running' || !stage.reaches(leader, name);
    const hasFile = old.appendOnly;
    if (hasFile && observations.of(leader, old.name) !== undefined) return false;
    const others = [...stage.servers.values()].filter(
      (server) => server !== old && (!hasFile || isUnreachable(server)),
    );
    const mayBeThere = (server: Server): boolean => isThere(server) || !stage.machine(server.name).powered;
    return others.some((server) => mayBeThere(server) && server.data.offset > 0);
  }

  /** The new primary died before anybody saw the old one in sync with it. That one has all that it had handed over. */
  #hasHandedOver({ name, appendOnly, runsSince }: Server, to: Server): boolean {
    const { transition: open } = this.#bench.store.status;
    // It restarted since, and an append-only file names no history.
    if (appendOnly && runsSince > to.raisedAt) return false;
    return open?.from === name && open.to === to.name && isPlanned(open) && to.raisedAt > 0;
  }

  #couldLead(server: Server, old: Server, leader: string): boolean {
    const { stage, store } = this.#bench;
    if (server === old || server.process !== 'running' || server.link === 'syncing') return false;
    // It came back with nothing, as the old primary did.
    if (server.data.offset === 0) return false;
    if (!stage.reaches(leader, server.name) || !stage.reaches(`${leader}/host`, server.name)) return false;
    if (server.of !== old.name || server.pausedUntil > stage.now || this.#missedStop(server, old))
      return false;
    // It may have come back with less than it was seen with.
    const seen = this.#bench.observations.newestOf(old.name) ?? old.data;
    const lack = Math.max(missingFrom(server.data, old.data), missingFrom(server.data, seen));
    return lack <= store.spec.failover.maxLagBytes;
  }
}
