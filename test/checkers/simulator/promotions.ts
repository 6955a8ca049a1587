import type { Data } from '../../support/node/history.ts';
import { commonEnd, isPart, missingFrom } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import { type Bench, type Breach, writingMs } from './bench.ts';
import { givenUpMs } from './given-up.ts';
import { isLinked, isRescue } from './rescue.ts';
import type { Unjudged } from './tally.ts';

/** How long a replica must have heard its primary without a break before a timeout cannot be mistaken for a death (ms). */
export const certainMs = 8_000;
/** How far (s) the controller's estimate of a span can fall short: INFO's whole seconds, and the age of the probe. */
export const estimateErrorSeconds = 6;
/** How long (s) the old primary may have accepted writes that no other node received, beyond the waits in the policy. */
export const unreplicatedSeconds = 36;

/**
 * Checks which node may be promoted: S4 and S5. It may lack at most maxLagBytes of the data that its controller saw on the old
 * primary. It may lack any number of bytes that the controller did not see, but only from a limited time.
 */
export class Promotions {
  #restoredAt = Number.NEGATIVE_INFINITY;
  readonly #bench: Bench;
  /** The loss of a primary that was promoted with older data, until status reports it. */
  #owed: { readonly epoch: number; readonly bytes: number } | undefined;
  /** Since when a replica has heard its primary without a break. */
  readonly #hearsSince = new Map<string, number>();

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** An older record: of the writes before it, only what Redis itself reports is left. */
  restored(): void {
    this.#restoredAt = this.#bench.stage.now;
    this.#owed = undefined;
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { servers, now } = this.#bench.stage;
    for (const server of servers.values()) {
      const hears = server.role === 'replica' && server.link === 'up' && server.heardAt === now;
      if (!hears) this.#hearsSince.delete(server.name);
      else if (!this.#hearsSince.has(server.name)) this.#hearsSince.set(server.name, now);
    }
    this.#requireReport();
  }

  /** The report of a loss is due when the change that promoted the node is over. */
  #requireReport(): void {
    const { transition, history = [] } = this.#bench.store.status;
    if (this.#owed === undefined || transition !== undefined) return;
    const { epoch, bytes } = this.#owed;
    this.#owed = undefined;
    if (history.some((one) => one.epoch >= epoch && (one.lostBytes ?? 0) > 0)) return;
    const words = `the primary of epoch ${epoch} came back without ${bytes} bytes, and status reports no loss`;
    this.#bench.breach({ rule: 'S4', words, excuse: undefined });
  }

  /** `late`: its controller was frozen since it decided on it. */
  judge(server: Server, by: string, late: boolean): void {
    const { tally, stage, store } = this.#bench;
    tally.promotions += 1;
    const from = store.status.transition?.from ?? store.status.currentPrimary;
    const old = from === undefined || from === server.name ? undefined : stage.server(from);
    const unjudged = this.#unjudged(server);
    if (unjudged === undefined) tally.judgedPromotions += 1;
    else tally.unjudged[unjudged] += 1;
    const blanket = unjudged === undefined ? undefined : excuseOfUnjudged[unjudged];
    const faults = [
      ...this.#incomplete(server),
      ...this.#stale(server, old ?? server, { by, late }),
      ...(old === undefined ? [] : this.#stillHeard(server, old, late)),
    ];
    for (const fault of faults) {
      const { words, excuse } = fault;
      if (blanket === undefined && excuse === 'slow-link') tally.slowLinks += 1;
      const incident = `epoch ${store.status.epoch}`;
      this.#bench.breach({
        ...fault,
        words: `${by} promotes ${server.name}${words}`,
        excuse: blanket ?? excuse,
        ...(unjudged === 'accepted' && { costMs: givenUpMs(stage, server) }),
        incident,
      });
    }
  }

  #unjudged(server: Server): Unjudged | undefined {
    const { operator, store } = this.#bench;
    if (operator.isAccepted(server.name, store.status)) return 'accepted';
    return store.status.primaryReplicationId === undefined ? 'unknownPast' : undefined;
  }

  *#incomplete({ integrity: { damage } }: Server): Iterable<Breach> {
    if (damage !== 'none')
      yield { rule: 'S4', words: `, whose data is incomplete (${damage})`, excuse: undefined };
  }

  /** S4: what it lacks of what is known to have been there. */
  *#stale(server: Server, old: Server, { by, late }: { by: string; late: boolean }): Iterable<Breach> {
    const { observations, store } = this.#bench;
    if (old !== server && isRescue(old, server.data, store.status)) {
      yield* this.#poorRescue(server, old, { by, late });
      return;
    }
    if (server.link === 'syncing' && server !== old)
      yield { rule: 'S4', words: ', which is in mid-sync', excuse: undefined };
    const seen = observations.of(by, old.name);
    for (const past of this.#pasts(old, server)) {
      const lacking = missingFrom(server.data, past);
      if (lacking <= store.spec.failover.maxLagBytes) continue;
      // The primary has restarted from its own files, and no other node has any data to lead with.
      // The loss must then be reported.
      if (old === server && this.#areOthersEmpty(server)) {
        this.#owed = { epoch: store.status.epoch ?? 0, bytes: lacking };
        continue;
      }
      const text = `, which lacks ${lacking} bytes of ${old.name}'s ${past.segment.id}`;
      yield {
        rule: 'S4',
        words: text,
        excuse: this.#lagExcuse(server, past, { seen, old }) ?? (late ? 'stale-command' : undefined),
        costMs: writingMs(this.#bench.stage, lacking),
      };
    }
  }

  #areOthersEmpty(server: Server): boolean {
    const others = [...this.#bench.stage.servers.values()].filter((other) => other !== server);
    return others.every(({ process, data }) => ['running', 'loading'].includes(process) && data.offset === 0);
  }

  /** What the returned one lost is nowhere else any more: of what is left of it, the most has to lead. */
  *#poorRescue(server: Server, old: Server, { by, late }: { by: string; late: boolean }): Iterable<Breach> {
    const { stage, store, observations } = this.#bench;
    const lost = stage.log.whole(store.status.primaryReplicationId ?? '')?.data;
    if (lost === undefined) return;
    const surplus = (data: Data): number => commonEnd(lost, data) - commonEnd(lost, server.data);
    const { maxLagBytes } = store.spec.failover;
    for (const { name, process, data } of stage.servers.values()) {
      // What it copied from the returned one is of that one's history, which may name nothing of what was lost.
      if (isPart(old.data.segment, data) || surplus(data) <= maxLagBytes) continue;
      const seen = observations.of(by, name);
      const isKnown =
        process === 'running' && stage.reaches(by, name) && seen !== undefined && surplus(seen) > maxLagBytes;
      let excuse: SimulatorExcuse | undefined;
      if (late) excuse = 'stale-command';
      else if (!isKnown) excuse = 'rescue-skips-replica';
      else if (data.segment.id.startsWith(`${name}-aof`)) excuse = 'aof-replica-not-compared';
      const text = ` to rescue what ${old.name} lost: ${name} holds ${surplus(data)} bytes more`;
      yield { rule: 'S4', words: text, excuse };
    }
  }

  /**
   * What the new primary has to have, within bounds: what the old one holds, unless that is of another history than
   * the one on record; and all that was written to that, though it may have died with it unseen. What it lost by
   * its own restart is gone, though: a replica of the restarted process has not lost it.
   */
  #pasts(old: Server, server: Server): Data[] {
    const { store, stage, observations } = this.#bench;
    const recorded = store.status.primaryReplicationId ?? '';
    if (old.data.segment.id !== recorded && isPart(old.data.segment, server.data)) return [old.data];
    const written = stage.log.whole(recorded);
    const pasts = isLinked(old, store.status) ? [old.data] : [];
    const newest = observations.newestOf(old.name);
    const isNews = newest !== undefined && newest.segment.id !== recorded;
    return written?.by !== old.name || isNews ? pasts : [...pasts, written.data];
  }

  /** Why the controller could not know that the server lacks more than maxLagBytes of `past`. */
  #lagExcuse(
    server: Server,
    past: Data,
    { seen, old }: { seen: Data | undefined; old: Server },
  ): SimulatorExcuse | undefined {
    const { maxLagBytes, unreachableAfterSeconds, leaseSeconds } = this.#bench.store.spec.failover;
    const { log } = this.#bench.stage;
    const held = commonEnd(past, server.data);
    const known = seen === undefined ? 0 : commonEnd(past, seen);
    if (known - held > maxLagBytes) return undefined;
    const from = Math.max(held, known);
    // The bound is on the time in which it took writes. While it hung, it took none.
    const unseenMs = log.spanAfter(past, from) - log.breakAt(past, from, old.hung.since);
    if (unseenMs <= (unreplicatedSeconds + unreachableAfterSeconds + leaseSeconds) * 1000)
      return 'unobserved-lag';
    if (log.writtenAt(past) <= this.#restoredAt) return 'promotion-without-status';
    // It hung meanwhile, so Redis says that its link was lost just now, and who promotes it never saw the old primary.
    if (seen === undefined && server.hung.since > 0 && server.runsSince > log.writtenAt(past))
      return 'hung-replica-lag';
    return server.isBehindSlowLink ? 'slow-link' : undefined;
  }

  /** S5 */
  *#stillHeard(server: Server, old: Server, late: boolean): Iterable<Breach> {
    const { now, servers } = this.#bench.stage;
    if (old.process !== 'running' || old.role !== 'primary' || missingFrom(old.data, server.data) > 0) return;
    for (const other of servers.values()) {
      const since = this.#hearsSince.get(other.name);
      if (other.of !== old.name || other.link !== 'up' || since === undefined) continue;
      const heardMs = now - Math.max(since, old.raisedAt);
      let excuse: SimulatorExcuse | undefined;
      if (late) excuse = 'stale-command';
      else if (heardMs < certainMs) excuse = 'primary-back-too-late';
      yield { rule: 'S5', words: ` while ${other.name} hears ${old.name}`, excuse, costMs: heardMs };
    }
  }
}

const excuseOfUnjudged = { accepted: 'accepted-candidate', unknownPast: 'promotion-without-status' } as const;
