import type { Status, TransitionRecord } from '../../../crd/status.ts';
import type { Data } from '../../support/node/history.ts';
import { commonEnd, positionOf } from '../../support/node/history.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import { type Bench, writingMs } from './bench.ts';
import type { Witnesses } from './outages.ts';
import { conditionOf } from './rest.ts';

/** How long (ms) a controller has to report a loss. */
const patienceMs = 60_000;

/**
 * A figure on record is of the last probe (ms), and clients write on until the next. Example: b was promoted, and a, back
 * from its crash, accepts writes until 09:00:40.759. The record counted them at 09:00:40.753. S3 judges the figure itself.
 */
const probeMs = 1_000;

const afterAct = {
  answer: 'accepted-data-loss',
  roleChange: 'manual-change-loss',
  statusLoss: 'status-lost-unreported',
} as const;

interface Loss {
  readonly data: Data;
  readonly bytes: number;
  readonly at: number;
  /** When the last of the lost writes was made (ms). */
  readonly writtenAt: number;
  /** Some of the lost writes were on record. */
  readonly isRecorded: boolean;
  /** The controllers that saw some of them, and still run. */
  readonly seenBy: Set<string>;
  /** The nodes that had it as a primary: a report about that data names one of them. */
  readonly owners: readonly (string | undefined)[];
  /** Why status need not report it. */
  excuse: SimulatorExcuse | undefined;
  /** Its report was due while the group was not ready. */
  isOverdue: boolean;
  /** A controller has reached the primary since. */
  isReached: boolean;
}

/**
 * The rule `silentLoss`: where the last copy of writes is overwritten, status reports a loss of bytes after they were made.
 */
export class SilentLosses {
  readonly #bench: Bench;
  readonly #witnesses: () => Witnesses;
  #losses: Loss[] = [];
  #reportedAt = 0;
  /** When (ms) a loss was last reported, by the primary that lost the data. */
  readonly #reportedOf = new Map<string | undefined, number>();
  /** Since when (ms) a primary is on record. */
  #knownSince = 0;
  /** Since when (ms) a controller runs that can write status. */
  #writableSince: number | undefined = 0;
  /** Histories that a primary was writing which a restored, older record does not name: nothing compares them with it. */
  #unrecorded: ReadonlySet<string> = new Set();
  /** Where primaries stood, by their histories, as it was on record at some time. */
  readonly #recorded = new Map<string, Data>();

  constructor(bench: Bench, witnesses: () => Witnesses) {
    this.#bench = bench;
    this.#witnesses = witnesses;
  }

  /** `left`: the data that took the place of `data`. */
  lost(data: Data, left: Data, bytes: number): void {
    if (bytes <= 0) return;
    const { stage, store, observations } = this.#bench;
    const writtenAt = stage.log.writtenAt(data);
    const kept = commonEnd(data, left);
    const isSome = (one: Data): boolean => commonEnd(one, data) > Math.max(kept, unnamedIn(one, left));
    const isRecorded = [...this.#recorded.values()].some(isSome);
    const seenBy = new Set<string>();
    if (!isNameless(left, data, kept) && isNamedBy(left, data))
      for (const [by, seen] of observations.known()) if (isSome(seen)) seenBy.add(by);
    let excuse = this.#circumstance(data, kept);
    if (excuse === undefined && !isRecorded && seenBy.size === 0) {
      const observed = [...this.#recorded.values(), ...[...observations.known()].map(([, seen]) => seen)];
      excuse = observed.some((one) => commonEnd(one, data) > kept) ? 'untraceable-loss' : 'unobserved-loss';
    }
    const { currentPrimary, transition } = store.status;
    const owners = [
      stage.log.whole(data.segment.id)?.by ?? currentPrimary,
      transition?.from ?? currentPrimary,
    ];
    this.#losses.push({
      data,
      bytes,
      at: stage.now,
      writtenAt,
      isRecorded,
      seenBy,
      owners,
      excuse,
      isOverdue: false,
      isReached: false,
    });
  }

  /** Why this loss need not be reported, whoever saw the writes. `kept`: the offset up to which the data survives. */
  #circumstance(data: Data, kept: number): SimulatorExcuse | undefined {
    const { stage, operator, store } = this.#bench;
    const writtenAt = stage.log.writtenAt(data);
    if (operator.isAnyAccepted(store.status)) return 'accepted-data-loss';
    const act = operator.firstActSince(writtenAt);
    if (act !== undefined) return afterAct[act];
    if (store.spec.paused) return 'automation-off';
    // These writes were made before any primary was on record, and the data that took their place shares nothing with them:
    // a replica that is set up for the first time looks the same.
    if (kept === 0 && writtenAt < this.#knownSince) return 'first-sync-unreported';
    if (store.status.currentPrimary === undefined || this.#unrecorded.has(data.segment.id))
      return 'status-lost-unreported';
    return this.#isBesideTheRecord(data) ? 'second-primary-unreported' : undefined;
  }

  /**
   * Losses are counted against the primary on record. A node
   * that somebody promoted by hand is compared with itself only from when it is on record: before that, for example while
   * the store takes no writes, it may restart with less.
   */
  #isBesideTheRecord({ segment }: Data): boolean {
    const { currentPrimary, transition, lastTransition } = this.#bench.store.status;
    const writer = this.#bench.stage.log.whole(segment.id)?.by;
    const known = [currentPrimary, transition?.from, transition?.to, lastTransition?.from];
    return writer !== undefined && !known.includes(writer);
  }

  /**
   * Redis names its own history and the one before. While no controller ran, b copied a's data, which had come back with
   * less, and somebody promoted b, then a, then b: nothing that is left names what a had before.
   */
  #isNamed({ segment: lost }: Data): boolean {
    const named = [lost, lost.parent];
    return [...this.#bench.stage.servers.values()].some(
      ({ data: { segment } }) => named.includes(segment) || named.includes(segment.parent),
    );
  }

  /** The process of that controller has ended: what only it saw, and had not yet recorded, nobody can report. */
  forgotten(by: string): void {
    for (const loss of this.#losses) {
      loss.seenBy.delete(by);
      if (!loss.isRecorded && loss.seenBy.size === 0) loss.excuse ??= 'loss-seen-by-dead-controller';
    }
  }

  recorded(before: Status, after: Status): void {
    const stood = this.#bench.observations.dataAt(after.primaryLastSeen);
    if (stood !== undefined) this.#recorded.set(stood.segment.id, stood);
    if (before.currentPrimary === undefined) this.#knownSince = this.#bench.stage.now;
    const known = new Set(before.history?.map(reportedLoss));
    // A loss and the end of a change may come with one record: then the change is the latest.
    for (const one of after.history ?? []) {
      if (!reportsLoss(one) || known.has(reportedLoss(one))) continue;
      this.#reportedAt = this.#bench.stage.now;
      // The report of a primary that restarted with less names no old primary.
      this.#reportedOf.set(one.from ?? before.currentPrimary, this.#reportedAt);
    }
  }

  /** The record was lost. Nobody can report losses that only it showed. */
  restored(status: Status): void {
    this.#recorded.clear();
    for (const loss of this.#losses) loss.excuse ??= 'status-lost-unreported';
    const others = [...this.#bench.stage.servers.values()].filter(
      ({ name, role }) => role === 'primary' && name !== status.currentPrimary,
    );
    this.#unrecorded = new Set(others.map(({ data }) => data.segment.id));
    const stood = this.#bench.observations.dataAt(status.primaryLastSeen);
    if (stood !== undefined) this.#recorded.set(stood.segment.id, stood);
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { stage, store } = this.#bench;
    // Nobody can report anything while no controller runs or status takes no writes: the time to do so begins after that.
    const canReport = this.#witnesses().leaders.some((leader) => !store.isUnavailableTo(leader));
    if (!canReport) this.#writableSince = undefined;
    else if (this.#writableSince === undefined) {
      this.#writableSince = stage.now;
      for (const loss of this.#losses) if (!this.#isNamed(loss.data)) loss.excuse ??= 'untraceable-loss';
    }
    for (const loss of this.#losses) if (!loss.isReached) this.#followUnreached(loss);
    const since = this.#writableSince;
    if (this.#losses.length === 0 || since === undefined) return;
    const isDue = ({ at }: Loss): boolean => stage.now - Math.max(at, since) >= patienceMs;
    this.#losses = this.#losses.filter((loss) => !isDue(loss) || !this.#close(loss));
  }

  /** The primary may restart until nothing names the lost data, before any controller reaches it. */
  #followUnreached(loss: Loss): void {
    const { stage, store } = this.#bench;
    const primary = store.status.currentPrimary;
    loss.isReached =
      primary === undefined || this.#witnesses().leaders.some((leader) => stage.reaches(leader, primary));
    if (!loss.isReached && !this.#isNamed(loss.data)) loss.excuse ??= 'untraceable-loss';
  }

  /** Checks a loss whose report is due. Returns false if the group is not ready: the report is still owed. */
  #close(loss: Loss): boolean {
    const { stage, store, breach } = this.#bench;
    const { owners, writtenAt, isOverdue } = loss;
    const reportedAt = isOverdue
      ? Math.max(...owners.map((node) => this.#reportedOf.get(node) ?? 0))
      : this.#reportedAt;
    if (reportedAt >= writtenAt && !isOverdue) return true;
    const ready = conditionOf(store, 'Ready');
    let { excuse } = loss;
    if (reportedAt >= writtenAt - probeMs) excuse = isOverdue ? 'late-loss-report' : 'writes-after-report';
    if (excuse === undefined && ready?.status !== 'True') {
      loss.isOverdue = true;
      return false;
    }
    breach({
      rule: 'silentLoss',
      words: `${loss.bytes} bytes of writes are gone, and nothing tells`,
      excuse,
      costMs: excuse === 'writes-after-report' ? writtenAt - reportedAt : writingMs(stage, loss.bytes),
      incident: positionOf(loss.data),
    });
    return true;
  }
}

/**
 * Whether nothing shows that `left` and `data` ever had something in common: they parted before the server of `left` started
 * from its append-only file, which has no previous replication ID. One that holds far less shows that by itself.
 */
const isNameless = (left: Data, data: Data, kept: number): boolean =>
  kept <= left.segment.zero && 2 * left.offset >= data.offset;

/** After a full resync a replica has only its own replication ID, so nothing links it to branches of an earlier one. */
const isNamedBy = ({ segment: { id, parent } }: Data, { segment }: Data): boolean =>
  segment.id === id || segment.id === parent?.id;

/** Status names a loss, or says that the last writes may be missing. */
const reportsLoss = ({
  kind,
  lostBytes = 0,
  lostBytesExact,
  unreplicatedSeconds,
}: TransitionRecord): boolean =>
  lostBytes > 0 || (kind === 'Failover' && lostBytesExact !== true && unreplicatedSeconds !== 0);

const reportedLoss = ({ epoch, startTime, lostBytes }: TransitionRecord): string =>
  `${epoch} ${startTime} ${lostBytes}`;

/**
 * The offset up to which the origin of the writes in `seen` is unknown: a server that starts from an append-only file has
 * no previous replication ID. The only evidence is that another server now holds far less.
 */
const unnamedIn = ({ segment, offset }: Data, left: Data): number =>
  2 * left.offset < offset ? 0 : segment.zero;
