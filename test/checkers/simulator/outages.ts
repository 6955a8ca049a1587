import type { Server } from '../../support/node/server.ts';
import { isBusy, isShut } from '../../support/node/server.ts';
import type { Stage } from '../../support/node/stage.ts';
import { hasStoppedRedis } from '../../support/node/watchdog.ts';

/** Why a primary cannot be used, as far as anybody could find out. */
type Ill = 'stopped' | 'stopping' | 'crashed' | 'hung' | 'blocked' | 'busy' | 'loading' | 'unreachable';

interface Outage {
  readonly ill: Ill;
  readonly since: number;
  /** Since when it has been out of service, for whatever reasons. */
  readonly outSince: number;
}

/** What it takes to know how a primary is. */
export interface Witnesses {
  /** The controllers that manage the group now. */
  readonly leaders: readonly string[];
  /** Those of them whose process is frozen. */
  readonly frozen: readonly string[];
  readonly hasHosts: boolean;
}

/** A frozen leader does not know that it was replaced, and probes nothing meanwhile. */
function withoutReplacedLeaders(witnesses: Witnesses): Witnesses {
  const awake = witnesses.leaders.filter((leader) => !witnesses.frozen.includes(leader));
  return awake.length === 0 ? witnesses : { ...witnesses, leaders: awake };
}

/** It refuses writes, and with TLS at maxclients it closes each connection without a word, as a dead Redis's tunnel does. */
const looksDead = (server: Server, now: number): boolean =>
  server.isFull &&
  server.hasTls &&
  isShut(server, now) &&
  [...server.connections.values()].every(({ isHalfOpen }) => isHalfOpen);

/** How much sooner (ms) than it begins an outage may seem to have begun: probes are a second apart. */
const seemsOlderMs = 2_000;

/**
 * Since when each node's Redis has been out of service, and since when that has lasted for longer than the group's
 * policy puts up with. A Redis is in service while it works, and a controller reaches it, or one of its replicas does that
 * can be asked. (Its own host is asked before it is stopped: deploy/understudy-node, works_here.)
 */
export class Outages {
  readonly #stage: Stage;
  readonly #witnesses: () => Witnesses;
  readonly #patienceMs: (ill: Ill) => number;
  readonly #now = new Map<string, Outage>();
  /** Ended by a controller; so it is until it runs again. */
  readonly #ended = new Set<string>();
  /** An outage that is seen now may have begun right after this. */
  #settledAt: number;
  /** When an outage was last longer than it may be. */
  readonly #overdueAt = new Map<string, number>();
  /** The same for an outage that only seemed so. */
  readonly #seemedOverdueAt = new Map<string, number>();

  constructor(stage: Stage, witnesses: () => Witnesses, patienceMs: (ill: Ill) => number) {
    this.#stage = stage;
    this.#witnesses = () => withoutReplacedLeaders(witnesses());
    this.#patienceMs = patienceMs;
    this.#settledAt = stage.now;
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { now, servers } = this.#stage;
    for (const server of servers.values()) {
      const { name } = server;
      const ill = this.#illOf(server);
      const known = this.#now.get(name);
      if (ill === undefined) {
        if (known !== undefined) this.#now.delete(name);
        this.#ended.delete(name);
        continue;
      }
      const outSince = known?.outSince ?? this.#settledAt;
      const outage = known?.ill === ill ? known : { ill, since: this.#since(server, ill, known), outSince };
      if (outage !== known) this.#now.set(name, outage);
      const patience = this.#ended.has(name) ? 0 : this.#patienceMs(ill);
      const early = patience > seemsOlderMs ? seemsOlderMs : 0;
      if (now - outage.since >= patience) this.#overdueAt.set(name, now);
      if (now - outage.since >= patience - early) this.#seemedOverdueAt.set(name, now);
    }
    this.#settledAt = now;
  }

  /** A long command blocks a from 09:00:00 to 09:00:40. It goes on while a's host, which reports it, is cut off for 2 s. */
  #since({ hung }: Server, ill: Ill, known: Outage | undefined): number {
    if (ill === 'blocked') return hung.since;
    if (known === undefined) return this.#settledAt;
    // It reports that at its port, and what kept it from answering before counts as well: another load, for instance.
    if (ill === 'loading' || ill === 'busy') return known.outSince;
    return isUnreachable(known.ill) && isUnreachable(ill) ? known.since : this.#settledAt;
  }

  /** A controller kills it. The consequences are checked with that command. */
  ended(name: string): void {
    this.#ended.add(name);
    this.#overdueAt.set(name, this.#stage.now);
    this.#seemedOverdueAt.set(name, this.#stage.now);
  }

  /** When (ms) the node was last out of service for longer than the policy puts up with. */
  overdueAt(name: string): number {
    return this.#overdueAt.get(name) ?? 0;
  }

  seemedOverdueAt(name: string): number {
    return this.#seemedOverdueAt.get(name) ?? 0;
  }

  /** It has only just loaded its data, and its port has been out of reach for longer than the policy allows. */
  isBackUnseen({ name, runsSince }: Server, withinMs: number): boolean {
    const { now } = this.#stage;
    const outage = this.#now.get(name);
    if (outage?.ill !== 'unreachable' || now - runsSince > withinMs) return false;
    return now - outage.outSince >= this.#patienceMs('unreachable');
  }

  /** How much (ms) its outage lacks of what the policy puts up with. */
  earlyMs(name: string): number {
    const outage = this.#now.get(name);
    return outage === undefined ? 0 : outage.since + this.#patienceMs(outage.ill) - this.#stage.now;
  }

  describe(name: string): string {
    const outage = this.#now.get(name);
    if (outage === undefined) return 'is in service';
    return `has been ${outage.ill} for ${((this.#stage.now - outage.since) / 1000).toFixed(1)} s`;
  }

  #illOf(server: Server): Ill | undefined {
    if (isBusy(server, this.#stage.now) && this.#isAsked(server)) return 'busy';
    if (server.process === 'hung' && this.#isSeenToWork(server))
      return server.hung.by === 'lastSave' ? 'stopping' : 'blocked';
    if (server.process === 'hung') return 'hung';
    if (server.process === 'loading' && !this.#isHeardOf(server)) return 'unreachable';
    // Its own fence does not end the outage of a primary that is cut off.
    if (hasStoppedRedis(this.#stage.machine(server.name), server) && !this.#isHeardOf(server))
      return 'unreachable';
    if (server.process !== 'running') return server.process;
    return this.#isReached(server) ? undefined : 'unreachable';
  }

  /** It replies on its port that it is busy. */
  #isAsked({ name }: Server): boolean {
    return this.#witnesses().leaders.some((by) => this.#stage.reaches(by, name));
  }

  /** Somebody can ask it, or its host, what it does. */
  #isHeardOf({ name }: Server): boolean {
    const { leaders, hasHosts } = this.#witnesses();
    return leaders.some(
      (by) => this.#stage.reaches(by, name) || (hasHosts && this.#stage.reaches(`${by}/host`, name)),
    );
  }

  /** Only its host can tell a process that works on something long from one that is dead. */
  #isSeenToWork({ name, hung }: Server): boolean {
    const { leaders, hasHosts } = this.#witnesses();
    return hung.by !== 'nothing' && hasHosts && leaders.some((by) => this.#stage.reaches(`${by}/host`, name));
  }

  /** By a controller, or by a replica that a controller can ask. */
  #isReached(server: Server): boolean {
    const { name } = server;
    const stage = this.#stage;
    const { leaders } = this.#witnesses();
    // If no controller probes, none can decide wrongly.
    if (leaders.length === 0) return true;
    if (!looksDead(server, stage.now) && leaders.some((leader) => stage.reaches(leader, name))) return true;
    for (const other of stage.servers.values()) {
      const hears = other.of === name && other.link === 'up' && other.heardAt === stage.now;
      if (hears && leaders.some((leader) => stage.reaches(leader, other.name))) return true;
    }
    return false;
  }
}

/**
 * A hung Redis and one that nobody reaches look the same from outside: a is unplugged, hangs for 3 s and goes on, and has been
 * unreachable since it was unplugged.
 */
const isUnreachable = (ill: Ill): boolean => ill === 'hung' || ill === 'unreachable' || ill === 'stopping';
