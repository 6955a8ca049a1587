import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import type { PreservedSnapshot, Status } from '../../../../crd/status.ts';
import { backoffMs } from '../../../../reconcilers/backoff.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import type { Observation, PrimaryView } from '../../../../reconcilers/facts/observation.ts';
import { isSameSnapshot, keptId } from '../../../../reconcilers/facts/replication/kept-copies.ts';
import {
  isPending,
  lastRestoreAt,
  needsComparison,
} from '../../../../reconcilers/facts/replication/snapshot-comparisons.ts';
import type { Overrides } from '../../../../reconcilers/facts/situation.ts';
import type { Wall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import type { SnapshotContent } from '../../../../reconcilers/lineage/content.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { mayStart } from '../../../../reconcilers/requests/exclusions.ts';
import { wallNow } from '../../../ports/clock.ts';
import { errorText } from '../../../ports/error-code.ts';
import { type GroupNode, holderOf } from '../../../ports/group-nodes.ts';
import { Job, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

const [firstBackoffMs, maxBackoffMs] = [1_000, 3_600_000];

interface Attempts {
  readonly node: string;
  readonly path: string;
  /** Infinity if the node cannot delete snapshots: the planner then stops waiting, and reports the snapshot. */
  failures: number;
  /**
   * The earliest time (ms) for the next attempt. Infinity once the snapshot is deleted, or its node cannot delete it.
   */
  dueAt: number;
  /** The last comparison. It is valid only for its `basis`: the epoch, the primary's process and the last restore. */
  proof?: { readonly content: SnapshotContent; readonly basis: string } | undefined;
}

/** A redundant snapshot was deleted. With `problem`: its comparison or deletion failed. */
export interface SnapshotEvent {
  readonly id: string;
  readonly problem?: string;
}

interface PolledGroup {
  readonly spec: Pick<FailoverGroupSpec, 'paused'>;
  readonly status: Status;
  readonly nodes: ReadonlyMap<string, GroupNode>;
  readonly overrides: Overrides;
  readonly wall: Wall;
}

/**
 * Compares preserved snapshots (RDB files of diverged data) with the primary's keys, one at a time in the
 * background. The planner judges each result and records it in status. Once that says `Redundant`, a second
 * job deletes the snapshot.
 */
export class SnapshotPoller implements Poller {
  readonly #lifetime: Lifetime;
  readonly #onEvent: (event: SnapshotEvent) => void;
  #attempts: Attempts[] = [];
  #running: { readonly of: Attempts; readonly job: Job<void> } | undefined;

  constructor(lifetime: Lifetime, onEvent: (event: SnapshotEvent) => void) {
    this.#lifetime = lifetime;
    this.#onEvent = onEvent;
  }

  /** Called in each pass. Starts the next job or cancels an outdated one, and returns the results so far. */
  take({
    group: { spec },
    status,
    nodes,
    overrides,
    wall,
    seen,
  }: Omit<PassContext, 'memory'>): Pick<Observation, 'snapshotReports'> {
    const group: PolledGroup = { spec, status, nodes, overrides, wall };
    const { preserved = [], currentPrimary = '' } = status;
    const open = preserved.filter((one) => needsComparison(one, this.#restoredAt(group), wall));
    // This also forgets a result that status has recorded as final, so that no later deletion relies on it.
    this.#attempts = this.#attempts.filter((entry) => open.some((one) => isSameSnapshot(one, entry)));
    if (this.#running !== undefined) this.#abortIfOutdated(group, seen);
    else if (open.length > 0) this.#startNext(group, open, seen);
    if (group.nodes.get(currentPrimary)?.compareSnapshot === undefined) return {};
    return {
      snapshotReports: this.#attempts.map(({ node, path, failures, proof }) => ({
        node,
        path,
        failures,
        content: proof?.content,
      })),
    };
  }

  /** Resets backoffs and results after a reconnect: new connections may succeed where the previous ones failed. */
  forgetAttempts(): void {
    this.#attempts = this.#attempts.filter((entry) => entry === this.#running?.of);
  }

  #mayCompare({ spec, status, wall }: PolledGroup): boolean {
    return !spec.paused && mayStart({ status, now: this.#lifetime.clock.now(), wall }, 'compareSnapshots');
  }

  #restoredAt(group: PolledGroup): number {
    return lastRestoreAt({ ...group, now: this.#lifetime.clock.now() });
  }

  #basisOf(group: PolledGroup, { runId, replicationId }: PrimaryView): string {
    return `${group.status.epoch} ${runId} ${replicationId} ${this.#restoredAt(group)}`;
  }

  /**
   * Cancels the running job if its basis has changed or it may no longer run, but not for a missed probe of
   * the primary.
   */
  #abortIfOutdated(group: PolledGroup, seen: Observation): void {
    const primary = primaryIn(group.status, seen);
    const isSamePrimary =
      primary === undefined || this.#basisOf(group, primary) === this.#running?.job.subject;
    const isListed = this.#attempts.some((entry) => entry === this.#running?.of);
    if (!this.#mayCompare(group) || !isSamePrimary || !isListed) this.#running?.job.cancel();
  }

  #startNext(group: PolledGroup, open: readonly PreservedSnapshot[], seen: Observation): void {
    const { status } = group;
    const view = primaryIn(status, seen);
    const compareSnapshot = group.nodes.get(status.currentPrimary ?? '')?.compareSnapshot;
    if (view === undefined || compareSnapshot === undefined || !this.#mayCompare(group)) return;
    const basis = this.#basisOf(group, view);
    // Of the snapshots whose room is needed, the oldest goes first.
    const pruned = open.filter(({ pruning }) => pruning).reverse();
    for (const snapshot of [...open.filter(({ pruning }) => !pruning), ...pruned]) {
      if (!isAvailable(snapshot, view, seen) && !isRoomAwaited(snapshot, status)) continue;
      const of = this.#attemptsOf(snapshot);
      if (this.#running !== undefined || this.#lifetime.clock.now() < of.dueAt) continue;
      const nodes = [...group.nodes.values()];
      if (of.proof?.basis !== basis)
        this.#run(of, basis, async (signal) => {
          const comparison = await compareSnapshot({ snapshot, nodes, primaryRunId: view.runId, signal });
          signal.throwIfAborted();
          of.proof = { content: { ...comparison, time: isoTime(wallNow(this.#lifetime.clock)) }, basis };
          return undefined;
        });
      // Delete the snapshot only once status shows the result of this very comparison.
      else if (
        (isPending(snapshot) || snapshot.pruning === true) &&
        snapshot.comparison?.result === 'Redundant' &&
        snapshot.comparison.time === of.proof.content.time
      )
        this.#run(of, basis, () => deleteSnapshot(snapshot, nodes, of));
    }
  }

  #attemptsOf({ node, path }: PreservedSnapshot): Attempts {
    const entry = this.#attempts.find((one) => isSameSnapshot(one, { node, path }));
    if (entry !== undefined) return entry;
    const newEntry = { node, path, failures: 0, dueAt: 0 };
    this.#attempts.push(newEntry);
    return newEntry;
  }

  #run(of: Attempts, basis: string, work: (signal: AbortSignal) => Promise<SnapshotEvent | undefined>): void {
    const job = new Job<void>(this.#lifetime, basis);
    this.#running = { of, job };
    job.once(async (signal) => {
      const event = await work(signal).catch((cause: unknown) => {
        // The primary may lose data before the next try, so a failed deletion needs a new comparison.
        of.proof = undefined;
        of.failures += 1;
        of.dueAt = this.#lifetime.clock.now() + backoffMs(of.failures, firstBackoffMs, maxBackoffMs);
        return { id: keptId(of), problem: errorText(cause) };
      });
      this.#running = undefined;
      if (signal.aborted && event?.problem !== undefined) return;
      if (event !== undefined) this.#onEvent(event);
      this.#lifetime.wake();
    });
  }
}

async function deleteSnapshot(
  snapshot: PreservedSnapshot,
  nodes: readonly GroupNode[],
  of: Attempts,
): Promise<SnapshotEvent> {
  const id = keptId(snapshot);
  const outcome = await holderOf(nodes, snapshot)?.removeCopy?.(snapshot.path);
  if (outcome !== undefined && outcome.kind !== 'done') throw new Error(outcome.message);
  of.dueAt = Number.POSITIVE_INFINITY;
  if (outcome?.kind === 'done') return { id };
  of.failures = Number.POSITIVE_INFINITY;
  return { id, problem: 'Its host cannot delete snapshots.' };
}

function primaryIn({ currentPrimary }: Status, { nodes }: Observation): PrimaryView | undefined {
  const redis = nodes.find(({ name }) => name === currentPrimary)?.redis;
  return redis?.state === 'answers' && redis.role === 'primary' ? redis : undefined;
}

/** True if the snapshot's node cannot become a replica again before the snapshot has made room for a new one. */
const isRoomAwaited = ({ node, pruning }: PreservedSnapshot, { findings = [] }: Status): boolean =>
  pruning === true &&
  findings.some(({ reason, subject }) => reason === Reason.PreserveImpossible && subject === node);

/**
 * Whether the snapshot can be read, and its node is a replica of the primary again. If it were deleted
 * earlier, the node would only be preserved again. A snapshot of the primary itself waits for any replica, so
 * the data stays on two nodes.
 */
function isAvailable(snapshot: PreservedSnapshot, primary: PrimaryView, { nodes }: Observation): boolean {
  const snapshotNode = nodes.find(({ name }) => name === snapshot.node);
  if (snapshotNode === undefined || (snapshot.onController !== true && snapshotNode.host.state !== 'answers'))
    return false;
  return (snapshotNode.redis === primary ? nodes : [snapshotNode]).some(
    ({ redis }) =>
      redis.state === 'answers' &&
      redis.role === 'replica' &&
      redis.link === 'up' &&
      redis.replicationId === primary.replicationId,
  );
}
