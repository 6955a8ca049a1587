import { awakeFence } from '../../../reconcilers/facts/closed-to-writes.ts';
import { leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import { isPart, missingFrom } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';
import { isPromotedByHand, isThere, takesWrites } from '../../support/node/server.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import type { Bench } from './bench.ts';
import type { Witnesses } from './outages.ts';
import { isRescue } from './rescue.ts';

/** How long (ms) a second primary may accept writes while a working controller reaches both. */
const demotionMs = 10_000;

/** A command that is lost or delayed can hold up a controller for this long (ms). */
const lostCommandMs = 20_000;

/** The start hook leaves a primary closed for this long (ms) after it has loaded its data. */
const closedMs = 2_000;

/** An excuse for an overlap that is no longer than this (ms) in all. */
interface Allowance {
  readonly excuse: SimulatorExcuse;
  readonly ms: number;
}

/** Redis counts its replicas once a second, and the first command to a node that is back may time out. */
const resumed: Allowance = { excuse: 'resumed-primary', ms: 1_050 + 550 };
const restored: Allowance = { excuse: 'restored-status-overlap', ms: resumed.ms };
const stale: Allowance = { excuse: 'stale-command', ms: 15_000 };

/** The old primary of a promotion, as it was known by then. */
interface Replaced {
  readonly name: string;
  readonly incarnation: number;
  /** When (ms) anybody had last heard it. */
  readonly heardAt: number;
  /** Why the controller did not have to stop it first. */
  readonly unfenced: SimulatorExcuse | undefined;
}

/** Two servers accept writes without a break. All in ms. */
interface Episode {
  readonly since: number;
  until: number;
  /** The part in which a controller could have ended it. */
  reachableMs: number;
  /** The part in which the older server should have been fenced. */
  fencedMs: number;
}

/** The rule `overlap`: two servers never accept writes at once. */
export class Overlaps {
  readonly #bench: Bench;
  readonly #witnesses: () => Witnesses;
  /** By the node that was promoted. */
  readonly #replaced = new Map<string, Replaced>();
  /** By node: the last process whose start was checked. */
  readonly #started = new Map<string, number>();
  #allowance: Allowance | undefined;
  #wasRestored = false;
  #episode: Episode | undefined;

  constructor(bench: Bench, witnesses: () => Witnesses) {
    this.#bench = bench;
    this.#witnesses = witnesses;
  }

  /** An older status names the old primary, while the new one accepts writes until it is closed. */
  restored(): void {
    this.#allowance = restored;
    this.#wasRestored = true;
  }

  /** Checks each process as soon as it runs, before a command can reach it. Later, something may have opened it. */
  settled(): void {
    const { stage, accuse } = this.#bench;
    for (const server of stage.servers.values()) {
      const { name, process, incarnation, loadedAt } = server;
      if (process !== 'running' || this.#started.get(name) === incarnation) continue;
      this.#started.set(name, incarnation);
      const mustBeClosed = originOf(server) === 'opened-after-start' && stage.now - loadedAt < closedMs;
      // The write fence alone is not enough: a replica may connect at any moment.
      const withReplica = { ...server, acknowledgedAt: new Map([['replica', stage.now]]) };
      if (mustBeClosed && takesWrites(withReplica, stage.now))
        accuse('overlap', `${name} has the start hook, but started open to writes`);
    }
  }

  promoting(server: Server, by: string, late: boolean): void {
    const { stage, store, observations } = this.#bench;
    this.#allowance = late ? stale : undefined;
    this.#replaced.delete(server.name);
    const from = store.status.transition?.from;
    if (from === undefined || from === server.name) return;
    const old = stage.server(from);
    if (old.role !== 'primary' || !isThere(old)) return;
    const unfenced = this.#whyUnfenced(old, server, by);
    const goesByThen = old.process === 'hung' || old.countsAgainAt > stage.now;
    if (unfenced === undefined && goesByThen && !late && observations.isHostUnreachable(by, from))
      this.#allowance = resumed;
    const heardAt = observations.heardAt.get(from) ?? 0;
    this.#replaced.set(server.name, { name: from, incarnation: old.incarnation, heardAt, unfenced });
  }

  #whyUnfenced(old: Server, server: Server, by: string): SimulatorExcuse | undefined {
    const { stage, store, observations, operator } = this.#bench;
    if (operator.isUnfenced(stage.now)) return 'best-effort-fencing';
    if (observations.incarnationOf(old.name) !== old.incarnation) return startOf(old);
    // No watchdog runs there: no controller has reached its host since it booted.
    const lacksWatchdog = stage.machine(old.name).leaseUntil === undefined;
    if (lacksWatchdog && operator.isAccepted(server.name, store.status)) return 'accepted-unfenced';
    if (old.raisedBy === 'somebodyElse' && old.raisedAt > (observations.heardAt.get(old.name) ?? 0))
      return originOf(old);
    // In a rescue, the primary that came back with less accepts writes until it is demoted.
    const held = observations.of(by, server.name) ?? server.data;
    return [server.data, held].some((data) => isRescue(old, data, store.status)) ? originOf(old) : undefined;
  }

  overlapped(older: Server, newer: Server, milliseconds: number): void {
    const { tally, stage, breach } = this.#bench;
    // Before the first promotion or adoption, the servers are not a group yet.
    if (this.#bench.store.status.currentPrimary === undefined && !this.#wasRestored) return;
    const until = stage.now + milliseconds;
    // A server that has just loaded its data accepted nothing before that.
    const ms = until - Math.max(stage.now, older.runsSince, newer.runsSince);
    if (ms <= 0) return;
    if (this.#episode === undefined || stage.now - this.#episode.until >= 1)
      this.#episode = { since: until - ms, until, reachableMs: 0, fencedMs: 0 };
    const episode = this.#episode;
    episode.until = until;
    if (this.#canBeEnded(older, newer)) episode.reachableMs += ms;
    const cause = this.#causeOf(older, newer);
    if (cause === undefined) {
      episode.fencedMs += ms;
      tally.overlapMs += ms;
      tally.longestOverlapMs = Math.max(tally.longestOverlapMs, episode.fencedMs);
    } else if (newer.raisedBy === 'controller') tally.cameBackOverlapMs += ms;
    const lasted = `${(until - episode.since).toFixed(1)} ms, ${episode.reachableMs.toFixed(0)} of them within reach`;
    breach({
      rule: 'overlap',
      words: `${older.name} and ${newer.name} have both taken writes for ${lasted}`,
      excuse: cause === undefined ? this.#despiteFence(older, newer, episode) : this.#inTime(cause, episode),
      costMs: until - episode.since,
      incident: String(episode.since),
    });
  }

  /** A second primary is excused for the time that a demotion takes. Beyond that, only while no controller can demote it. */
  #inTime(cause: SimulatorExcuse, { since, until, reachableMs }: Episode): SimulatorExcuse | undefined {
    if (reachableMs > demotionMs) return undefined;
    if (until - since <= demotionMs) return cause;
    return this.#bench.store.spec.paused ? 'automation-off' : 'second-primary-out-of-reach';
  }

  #despiteFence(older: Server, newer: Server, episode: Episode): SimulatorExcuse | undefined {
    const { observations, store } = this.#bench;
    const allowance = this.#allowance;
    if (allowance === undefined) return undefined;
    if (episode.fencedMs <= allowance.ms) return allowance.excuse;
    const isUnheard = (observations.heardAt.get(older.name) ?? 0) < newer.raisedAt;
    if (allowance === stale && isUnheard) return this.#inTime(stale.excuse, episode);
    const hasLostCommands = store.network.lastFaultAt >= episode.since - lostCommandMs;
    return allowance === resumed && hasLostCommands ? this.#inTime(resumed.excuse, episode) : undefined;
  }

  #canBeEnded(older: Server, newer: Server): boolean {
    const { stage, store } = this.#bench;
    if (store.spec.paused) return false;
    if (stage.now - store.network.lastFaultAt < lostCommandMs) return false;
    const { leaders, frozen } = this.#witnesses();
    return leaders.some(
      (by) =>
        !frozen.includes(by) &&
        !store.isUnavailableTo(by) &&
        stage.reaches(by, older.name) &&
        stage.reaches(by, newer.name),
    );
  }

  /** Status names a third node as the primary, which is down, hung or loading. */
  #isThirdNodeDown(older: Server, newer: Server): boolean {
    const { stage, store } = this.#bench;
    const { currentPrimary: name = older.name } = store.status;
    return name !== older.name && name !== newer.name && stage.server(name).process !== 'running';
  }

  /** Why there is a second primary. Undefined: the controller promoted a node over one that it had to fence. */
  #causeOf(older: Server, newer: Server): SimulatorExcuse | undefined {
    if (this.#bench.store.status.currentPrimary === undefined) return 'undecided-split-brain';
    if (this.#isThirdNodeDown(older, newer)) return 'split-brain-while-primary-down';
    if (newer.raisedBy !== 'controller') return originOf(newer);
    const replaced = this.#replaced.get(newer.name);
    if (replaced?.name !== older.name || replaced.incarnation !== older.incarnation) return originOf(older);
    return replaced.unfenced ?? this.#latecomerOf(older, newer, replaced);
  }

  /**
   * The old primary accepts writes because of a replica that no controller could know about, or keep away. Either that replica
   * was down, and replicates from it again by its own config file, or it is outside the spec and connected after the last
   * probe. One that holds data of its own may not replicate from another node until that is preserved.
   */
  #latecomerOf(older: Server, newer: Server, { heardAt }: Replaced): SimulatorExcuse | undefined {
    const { stage } = this.#bench;
    const isLate = (name: string): boolean => {
      const replica = stage.servers.get(name);
      return replica === undefined
        ? (older.strangerSince ?? 0) > heardAt
        : replica.runsSince > newer.raisedAt || holdsItsOwn(replica, newer);
    };
    const late = [...older.acknowledgedAt.keys()].filter(isLate);
    const present = new Map([...older.acknowledgedAt].filter(([name]) => !late.includes(name)));
    const { wakesFence, fenceHeldUntil } = stage.machine(older.name);
    // Without them, the watchdog would have woken a dormant fence.
    const wouldWake = wakesFence && stage.now >= fenceHeldUntil + leaseTimes.slackMs;
    const config = { ...older.config, ...(wouldWake && awakeFence) };
    const alone = { ...older, acknowledgedAt: present, config };
    if (late.length === 0 || takesWrites(alone, stage.now)) return undefined;
    return late.some((name) => stage.servers.has(name)) ? 'late-replica' : 'unknown-replica';
  }
}

/** How a server became a primary. */
function originOf(server: Server): SimulatorExcuse {
  if (server.raisedBy === 'controller') return 'former-primary';
  return isPromotedByHand(server) ? 'manual-promotion' : startOf(server);
}

/** Why a server that started as a primary accepts writes. The start hook closes it only with the resync guard on. */
function startOf({ hook, guard, incarnation }: Server): SimulatorExcuse {
  // It has never restarted: the group began with two primaries, and the one that was not chosen is still open.
  if (incarnation === 0) return 'undecided-split-brain';
  if (hook === undefined) return 'restarted-primary';
  return guard?.isOn === true ? 'opened-after-start' : 'unguarded-start';
}

/** It has something that the new primary lacks, or its append-only file does not show that it has not. */
const holdsItsOwn = ({ appendOnly, data }: Server, newer: Server): boolean =>
  missingFrom(newer.data, data) > 0 || (appendOnly && !isPart(data.segment, newer.data));
