import type { Status, TransitionRecord } from '../../../crd/status.ts';
import type { Data } from '../../support/node/history.ts';
import { commonEnd, isPart, missingFrom } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import { type Bench, writingMs } from './bench.ts';

/** A change that was decided on: what its old primary had written by then, the histories of it by their ids. */
interface Opened {
  readonly from: string;
  readonly lives: ReadonlySet<string>;
  /** The one that it led last. */
  readonly history: string;
  /** The one on record. After a restore of the record, it may have been lost long before. */
  readonly recorded: string;
}

/** A promotion over a primary that was lost. */
interface Lost extends Opened {
  readonly to: string;
  /** What the new primary got. */
  readonly got: Data;
  /** What it had heard of and not taken. */
  readonly heardOf: number;
  readonly promotedAt: number;
  /** A controller made the old one a replica. */
  isDemoted: boolean;
  /** All that the new one lacked of the old one's data when that was demoted. */
  missing: number;
  /** What it was in all, once the old one holds the new one's data. */
  inAll: number | undefined;
  /** Bytes of that which are PINGs: a primary without writers sends them, and they are no loss. */
  pings: number;
}

/**
 * Tolerance of an estimate. It depends on the write speed measured between two probes. Each answer may be a moment
 * older or newer than its recorded time, and clients that were away may begin to write again just then.
 */
const inexactness = 0.02;
const inexactWrites = 10;

/**
 * Judges what a failover says that it has cost (S3), against what was lost. An exact figure must be right to the byte. Any
 * other must cover what the controller saw, and be zero if nothing was lost. With its bound in seconds it must cover the rest.
 */
export class Losses {
  readonly #bench: Bench;
  /** By the new primary. */
  readonly #lost = new Map<string, Lost>();
  #opened: Opened | undefined;
  /** The history that a restored, older record names. */
  #restoredHistory: string | undefined;
  /** What its sender had seen of the old primary. A record may arrive after later probes, which it cannot reflect. */
  readonly #seenFor = new WeakMap<Status, Data | undefined>();

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  sent(status: Status, by: string): void {
    this.#seenFor.set(status, this.#bench.observations.of(by, status.lastTransition?.from ?? ''));
  }

  recorded(before: Status, after: Status, sent: Status): void {
    const open = after.transition;
    if (open?.from === undefined) this.#opened = undefined;
    else if (this.#opened?.from !== open.from) this.#opened = this.#open(open.from, before);
    const reported = after.lastTransition;
    if (reported?.lostBytes === undefined || reported.kind !== 'Failover') return;
    const known = before.lastTransition;
    const isNew = known?.epoch !== reported.epoch;
    if (isNew || known.lostBytes !== reported.lostBytes || known.lostBytesExact !== reported.lostBytesExact)
      this.#judge(reported, this.#lost.get(reported.to), {
        seen: this.#seenFor.get(sent),
        isNew,
        excuse: undefined,
      });
  }

  #open(from: string, { primaryReplicationId: recorded = '' }: Status): Opened {
    const lives = new Set(this.#bench.stage.log.writtenBy(from).map(({ segment }) => segment.id));
    const { process, role, data } = this.#bench.stage.server(from);
    // Promoted by hand, and lost before that was on record: what it took then is of its own history.
    const isOver = this.#restoredHistory === recorded && this.#wasLostBefore(recorded, data);
    this.#restoredHistory = undefined;
    const history = lives.has(recorded) && !isOver ? recorded : data.segment.id;
    // It came back already, and writes until it is demoted.
    if (process === 'running' && role === 'primary' && data.segment.id !== history)
      lives.delete(data.segment.id);
    return { from, history, recorded, lives };
  }

  /** The node lost that history earlier. The record that reported this loss is gone: an older backup took its place. */
  #wasLostBefore(recorded: string, data: Data): boolean {
    const past = this.#bench.stage.log.whole(recorded)?.data;
    return past !== undefined && !isPart(past.segment, data);
  }

  promoting(server: Server, by: string): void {
    this.#lost.delete(server.name);
    const opened = this.#opened;
    if (opened === undefined || opened.from === server.name) return;
    const heardOf = this.#heardOf(server, opened, by);
    const promotedAt = this.#bench.stage.now;
    const sofar = {
      to: server.name,
      got: server.data,
      heardOf,
      promotedAt,
      isDemoted: false,
      missing: 0,
      inAll: undefined,
      pings: 0,
    };
    this.#lost.set(server.name, { ...opened, ...sofar });
  }

  #heardOf({ data, heardAt }: Server, { from, history }: Opened, by: string): number {
    const { stage, observations } = this.#bench;
    const written = stage.log.whole(history, heardAt)?.data;
    if (written === undefined) return 0;
    const seen = observations.of(by, from);
    const known = Math.max(commonEnd(written, data), seen === undefined ? 0 : commonEnd(written, seen));
    return written.offset - known;
  }

  /** An older record describes an earlier change, and what was known of its loss by then. */
  restored({ primaryReplicationId }: Status): void {
    this.#lost.clear();
    this.#restoredHistory = primaryReplicationId;
  }

  /** A controller makes it a replica. */
  following(server: Server): void {
    for (const lost of this.#lost.values())
      if (lost.from === server.name && !lost.isDemoted) {
        lost.isDemoted = true;
        lost.missing = this.#missingNow(lost);
      }
  }

  /** The old primary has copied the new one's data. From now on the loss can no longer be counted. */
  replaced(server: Server): void {
    const reported = this.#bench.store.status.lastTransition;
    for (const [to, lost] of this.#lost) {
      if (lost.from !== server.name || lost.inAll !== undefined) continue;
      const inAll = this.#bytesOf(lost, undefined, true);
      const final = { ...lost, inAll, pings: inAll - this.#bytesOf(lost, undefined, true, false) };
      let excuse: SimulatorExcuse | undefined;
      if (!lost.isDemoted) excuse = 'uncounted-rejoin';
      // A server that restarted twice names neither what it was nor what it accepted in between.
      else if (this.#livesSince(lost) > 1) excuse = 'untraceable-loss';
      else this.#lost.set(to, final);
      const isReported = reported?.to === to && reported.from === lost.from && reported.kind === 'Failover';
      if (isReported && reported.lostBytes !== undefined)
        this.#judge(reported, final, { seen: undefined, isNew: false, excuse });
    }
  }

  #livesSince({ from, lives }: Lost): number {
    return this.#bench.stage.log.writtenBy(from).filter(({ segment }) => !lives.has(segment.id)).length;
  }

  #judge(
    reported: TransitionRecord,
    lost: Lost | undefined,
    { seen, isNew, excuse }: { seen: Data | undefined; isNew: boolean; excuse: SimulatorExcuse | undefined },
  ): void {
    const { stage, tally, breach } = this.#bench;
    if (isNew) tally.lossesTold += 1;
    // Promoted by hand, or before that: that is another story.
    if (
      lost === undefined ||
      lost.from !== reported.from ||
      lost.promotedAt < this.#bench.store.clocks.trueTime(reported.startTime)
    )
      return;
    // So is a later promotion whose record was lost.
    if (lost.promotedAt > this.#bench.store.clocks.trueTime(reported.completionTime) + 1_000) return;
    // It had copied a life of the old primary that nobody had seen, and that was poorer: nobody can have known.
    const limit = this.#wasWiped(lost) ? 'untraceable-loss' : excuse;
    const isCounted = isNew && limit === undefined;
    if (isCounted) tally.lossesJudged += 1;
    const { lostBytes = 0, lostBytesExact = false, epoch } = reported;
    const bound = lostBytes + this.#bytesIn(reported.unreplicatedSeconds ?? Number.POSITIVE_INFINITY);
    const inAll = lost.inAll ?? this.#bytesOf(lost, undefined);
    const most = lostBytesExact ? Math.max(inAll, lost.missing, this.#missingNow(lost)) : inAll;
    const known = knownOf(lost, seen);
    const least =
      lost.inAll === undefined ? this.#bytesOf(lost, seen, false, false) : lost.inAll - lost.pings;
    const written = Math.max(known, this.#bytesOf(lost, undefined, false, false));
    const how = `${lostBytesExact ? 'exactly' : 'at least'} ${lostBytes} bytes of ${lost.from}'s`;
    const when =
      lost.inAll === undefined ? 'while that was none of its replicas' : 'when that was a replica again';
    const text = `epoch ${epoch} (${reported.cause}) tells ${how} as lost ${when}, and it was ${most}`;
    // The old primary keeps writing, so the reported loss lies between the observed loss and the current one.
    const incident = `epoch ${epoch}`;
    if (lostBytesExact ? lostBytes < least || lostBytes > most : lostBytes < this.#tolerated(known))
      breach({ rule: 'S3', words: text, excuse: limit, incident });
    else if (
      lostBytes > this.#lostBefore(lost) &&
      Math.max(most, lost.missing, this.#missingNow(lost), this.#bytesOf(lost, undefined, true)) === 0
    )
      breach({ rule: 'S3', words: text, excuse: limit, incident });
    // The lag of a replica that no probe saw is a guess.
    else if (!lostBytesExact && bound < written)
      breach({
        rule: 'S3',
        words: text,
        excuse: 'low-loss-estimate',
        costMs: writingMs(stage, written - bound),
        incident,
      });
    if (isCounted && !lostBytesExact) {
      tally.estimates += 1;
      if (bound < this.#tolerated(inAll - lost.heardOf)) tally.lowEstimates += 1;
    }
  }

  /** What the new primary lacks of the history on record: the old one had lost that already, or had only inherited it. */
  #lostBefore({ recorded, got }: Lost): number {
    const past = this.#bench.stage.log.whole(recorded)?.data;
    return past === undefined ? 0 : missingFrom(got, past);
  }

  #wasWiped({ from, history, lives, got }: Lost): boolean {
    const ownLives = this.#bench.stage.log.writtenBy(from).map(({ segment }) => segment);
    const isLater = ownLives.findIndex(({ id }) => id === history) < ownLives.indexOf(got.segment);
    return ownLives.includes(got.segment) && (!lives.has(got.segment.id) || isLater);
  }

  /**
   * The new primary may itself have come back with less since: what is lost is more by that. So it is where it had come back
   * with less before, and an operator chose it all the same: what it had copied earlier is lost, too.
   */
  #missingNow(lost: Lost): number {
    const { stage } = this.#bench;
    const { data } = stage.server(lost.to);
    const inAll = missingFrom(data, stage.server(lost.from).data);
    return Math.max(inAll, this.#bytesOf({ ...lost, got: data }, undefined));
  }

  #bytesIn(seconds: number): number {
    const { writesPerSecond, bytesPerWrite } = this.#bench.stage.options;
    return Math.ceil(seconds * writesPerSecond) * bytesPerWrite;
  }

  #tolerated(bytes: number): number {
    return bytes * (1 - inexactness) - inexactWrites * this.#bench.stage.options.bytesPerWrite;
  }

  /**
   * What it wrote since that history was on record and the new one has not, up to what was seen of it. What it writes
   * after it came back is counted when it is demoted: before that there is more to come.
   */
  #bytesOf(
    { from, history, lives: known, got }: Lost,
    seen: Data | undefined,
    isOver = false,
    countsPings = true,
  ): number {
    const lives = this.#bench.stage.log.writtenBy(from);
    const first = lives.findIndex(({ segment }) => segment.id === history);
    let bytes = 0;
    for (const { segment, offset } of first < 0 ? [] : lives.slice(first)) {
      if (!isOver && !known.has(segment.id)) continue;
      const end = seen?.segment === segment ? Math.min(seen.offset, offset) : offset;
      const kept = Math.max(commonEnd({ segment, offset: end }, got), segment.parentEnd);
      const pings = countsPings ? 0 : this.#bench.stage.log.pingsAfter({ segment, offset: end }, kept);
      bytes += Math.max(0, end - kept) - pings;
    }
    return bytes;
  }
}

/** Of the life that was lost, what a controller saw and the new primary has not. */
function knownOf({ lives, got }: Lost, seen: Data | undefined): number {
  if (seen === undefined || !lives.has(seen.segment.id)) return 0;
  return Math.max(0, seen.offset - Math.max(commonEnd(seen, got), seen.segment.parentEnd));
}
