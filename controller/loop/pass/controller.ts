import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import { backoffMs } from '../../../reconcilers/backoff.ts';
import { runOn, say, theController } from '../../../reconcilers/facts/advice.ts';
import { nodeMemory } from '../../../reconcilers/facts/memory.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { Overrides, Situation } from '../../../reconcilers/facts/situation.ts';
import { agreedWall, type Clocks } from '../../../reconcilers/facts/time/wall-clock.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { awaitsLift } from '../../../reconcilers/fencing/isolated-writes.ts';
import { renewals } from '../../../reconcilers/fencing/lease.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import type { GroupEvent } from '../../../reconcilers/report/timeline/timeline.ts';
import { isFromPass, otherController, unconnectedStatus } from '../../../reconcilers/report/unconnected.ts';
import { decideOrSkip } from '../../../reconcilers/rest/skip-pass.ts';
import { processTimers } from '../../adapters/time/process-timers.ts';
import type { Timers } from '../../ports/clock.ts';
import type { FindingSource } from '../../ports/finding-source.ts';
import type { Masker } from '../../ports/secret.ts';
import type { SpecSource, StoredGroup, StorePort } from '../../ports/store.ts';
import type { PerformTask } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { TaskRunner } from '../tasks/task-runner.ts';
import {
  type ConnectedGroup,
  ConnectedGroups,
  type ConnectOptions,
  type GroupClocks,
  recordUnconnected,
} from './connected-groups.ts';
import { DecisionLog } from './decision-log.ts';
import { firstBackoffMs, maxBackoffMs } from './failing-actions.ts';
import { leaseKeeper } from './lease-keeper.ts';
import { GroupOwners } from './ownership.ts';
import { PlannerWarmUp } from './planner-warm-up.ts';
import { type Poller, takeReports } from './pollers/poller.ts';
import type { SnapshotEvent } from './pollers/snapshot-poller.ts';
import { batchedPhase, maxYieldMs, periodOf, untilPhase } from './probe-phase.ts';
import { type PassEvent, type PassResult, reconcilePass } from './reconcile-pass.ts';
import { Retirement } from './retirement.ts';
import { taskRunnerFor } from './task-wiring.ts';
import { TimelineRecorder, withTimeline } from './timeline-recorder.ts';
import { WallTracker } from './wall-tracker.ts';
import { WorkQueue } from './work-queue.ts';
import { withWriteTimeout } from './write-timeout.ts';

export interface ControllerOptions extends ConnectOptions {
  readonly timers?: Timers;
  readonly masker?: Masker;
  readonly isElected?: boolean;
  /** Absent: task requests are ignored. */
  readonly performTask?: PerformTask | undefined;
  /** The name of this controller in an election. */
  readonly identity?: string;
  readonly commandTimeoutMs: number;
  readonly findingSources?: readonly FindingSource[];
  /** Where a group's pods run. Called on every pass, so it does no I/O. */
  readonly podsOf?: (group: StoredGroup) => Observation['pods'];
  readonly namesOf?: ((group: StoredGroup) => Pick<Observation, 'nameOwners' | 'findings'>) | undefined;
  readonly specSource?: SpecSource | undefined;
  readonly emit: (event: ControllerEvent) => void;
}

export type ControllerEvent =
  /** `isSkipped`: the group is at rest, and only figures such as offsets differ from the previous pass. */
  | (PassEvent & { readonly key: string; readonly pass: number; readonly isSkipped?: boolean })
  /** A new entry of the group's timeline. */
  | { readonly kind: 'event'; readonly key: string; readonly event: GroupEvent }
  /** The connection to the node's Redis was lost. The next probe shows why. */
  | { readonly kind: 'lost'; readonly key: string; readonly node: string }
  /** A handover is about to disconnect the primary's clients. The next primary follows in a moment. */
  | { readonly kind: 'demoting'; readonly key: string; readonly node: string }
  | ({ readonly kind: 'snapshot'; readonly key: string } & SnapshotEvent)
  /** Another controller manages the group's servers. */
  | { readonly kind: 'waiting'; readonly key: string }
  /** The group's document is invalid. */
  | { readonly kind: 'problem'; readonly key: string; readonly message: string }
  /** The store did not take the group's finalizer, so no pass was made. It is tried again. */
  | { readonly kind: 'notClaimed'; readonly key: string; readonly message: string }
  /** The pass failed or could not start. `findings` are those in the stored status. */
  | {
      readonly kind: 'fault';
      readonly key: string;
      readonly cause: unknown;
      readonly findings?: readonly ReportedFinding[] | undefined;
    }
  /** The group was deleted, and its leases are removed, except on the `unreached` nodes. */
  | { readonly kind: 'retired'; readonly key: string; readonly unreached: readonly string[] }
  /** A node of a deleted group may keep the controller's settings. */
  | { readonly kind: 'settingsLeft'; readonly key: string; readonly message: string }
  | { readonly kind: 'gone'; readonly key: string };

const retireAgainMs = 500;
/**
 * No change needs more passes in a row than this. After that, something is undoing our actions, so the loop slows down.
 */
const maxBusyPasses = 20;

/**
 * The main loop. Events and timers enqueue a group's key. Each pass probes the group's nodes once, decides and acts.
 */
export class Controller {
  readonly #options: ControllerOptions & GroupClocks;
  readonly #timers: Timers;
  readonly #queue: WorkQueue;
  readonly #groups: ConnectedGroups;
  readonly #owners: GroupOwners;
  readonly #retirement: Retirement;
  readonly #storeWithTimeout: Pick<StorePort, 'get' | 'writeStatus'>;
  readonly #warmUp = new PlannerWarmUp();
  readonly #decisions = new DecisionLog();
  readonly #tasks: TaskRunner | undefined;
  /** The last reported reason why a group could not be claimed. */
  readonly #claimFailures = new Map<string, string>();
  readonly #recorders = new Map<string, TimelineRecorder>();
  readonly #wallTrackers = new Map<string, WallTracker>();

  constructor(baseOptions: ControllerOptions) {
    const clocksOf = (key: string): Clocks => ({
      now: baseOptions.clock.now(),
      wall: this.#wallTrackers.get(key)?.wall ?? agreedWall,
    });
    const options = {
      ...baseOptions,
      store: withTimeline(baseOptions.store, clocksOf, (key) => this.#recorderOf(key)),
      clocksOf,
    };
    this.#options = options;
    this.#timers = options.timers ?? processTimers;
    this.#owners = new GroupOwners(this.#timers, options.probeMs);
    this.#queue = new WorkQueue((key) => this.#work(key), this.#timers);
    this.#groups = new ConnectedGroups({
      ...options,
      timers: this.#timers,
      onNews: (key) => this.#queue.add(key),
      onSnapshot: (key, news) => options.emit({ kind: 'snapshot', key, ...news }),
      onLost: (key, node) => {
        this.#queue.setFailing(key, true);
        options.emit({ kind: 'lost', key, node });
      },
    });
    this.#retirement = new Retirement(options, this.#groups, this.#owners);
    this.#storeWithTimeout = withWriteTimeout(options.store, {
      timers: this.#timers,
      patienceMs: options.probeMs,
      isRecording: (key) => this.#groups.get(key)?.slow.isRecording === true,
    });
    const taskOptions = { ...options, store: this.#storeWithTimeout, decisions: this.#decisions };
    this.#tasks = taskRunnerFor(taskOptions, this.#groups, (key) => this.#queue.add(key));
  }

  async start(): Promise<void> {
    const { store, secrets } = this.#options;
    secrets?.onChange(() => {
      for (const key of store.keys()) this.#queue.add(key);
    });
    await store.start((key) => this.#queue.add(key));
    for (const key of store.keys()) this.#queue.addAfter(key, 0);
  }

  /**
   * Finishes the running passes, records pending promotions, and closes every connection. `termEnded`: this
   * process has only lost the leadership, so it may change neither status nor the nodes.
   */
  async stop(why: 'exit' | 'termEnded' = 'exit'): Promise<void> {
    await this.#queue.close();
    if (this.#options.isElected !== true) await this.#recordPromotions();
    this.#groups.abortAll();
    if (why === 'exit') await this.#retirement.beforeExit(this.#timers);
    else for (const key of this.#options.store.keys()) this.#options.notifier?.forget(key);
    await this.#options.store.stop();
    this.#owners.stop();
    this.#groups.releaseAll();
  }

  /** Runs a last pass for each promotion that status lacks. A shutdown may stop this process right after a handover. */
  async #recordPromotions(): Promise<void> {
    const { store } = this.#options;
    const unrecorded = store.keys().filter((key) => {
      const { transition, currentPrimary } = store.get(key)?.status ?? {};
      const isPromoted = this.#groups.get(key)?.memory.progress?.promotedAt !== undefined;
      return isPromoted && transition !== undefined && transition.to !== currentPrimary;
    });
    await Promise.all(unrecorded.map((key) => this.#work(key)));
  }

  async #work(key: string): Promise<void> {
    try {
      await this.#pass(key);
    } catch (cause) {
      const { store, emit, probeMs } = this.#options;
      emit({ kind: 'fault', key, cause, findings: store.get(key)?.status.findings });
      // Retry a connected group at the probe interval, because its probes renew its leases.
      this.#queue.addAfter(key, this.#groups.get(key) === undefined ? maxBackoffMs : probeMs);
    }
    // Run requested tasks even after a failed pass: that is when `understudy doctor` is needed.
    if (this.#tasks !== undefined)
      await this.#tasks.sync(key).catch((cause) => this.#options.emit({ kind: 'fault', key, cause }));
  }

  async #pass(key: string): Promise<void> {
    const stored = await this.#claim(key);
    if (stored === 'notClaimed') return;
    if (stored === undefined) return this.#forget(key);
    // The group was deleted and created again between two passes. The new one must not inherit the aborted pollers.
    if (stored.retiring !== true && this.#retirement.hasBegun(key)) this.#release(key);
    this.#trackerOf(key).read(stored.status);
    if (stored.retiring === true) return this.#retire(key, stored);
    return this.#owners.of(stored).isWaiting ? this.#waitForRival(key, stored) : this.#manage(key, stored);
  }

  /**
   * Runs instead of a pass while another controller manages the servers: reports it, and checks whether it has left.
   */
  async #waitForRival(key: string, stored: StoredGroup): Promise<void> {
    const { connected } = await this.#groups.reach(key, stored);
    const ownership = this.#owners.of(stored);
    await ownership.poll([...connected.nodes.values()]);
    if (!ownership.isWaiting) return this.#queue.add(key);
    const finding = ownership.rival && otherController(stored.group.metadata.name, ownership.rival);
    this.#options.emit({ kind: 'waiting', key });
    if (finding !== undefined) {
      this.#options.emit({
        kind: 'fault',
        key,
        cause: new UnderstudyError('AlreadyRunning', finding.message),
        findings: stored.status.findings,
      });
      // If the other controller's pass has overwritten our finding in status, it shares our store. Stop writing then:
      // while status has that finding, the CLI refuses requests such as a switchover, even to the other controller.
      const isStoreShared = ownership.isWaitRecorded && isFromPass(stored.status);
      if (!isStoreShared && (await recordUnconnected(this.#options, stored, finding)))
        ownership.noteWaitRecorded();
    }
    this.#queue.addAfter(key, this.#owners.retryMs(stored));
  }

  /** Runs one reconcile pass with the group's connections (`connected`) and pollers, then schedules the next one. */
  async #manage(key: string, stored: StoredGroup): Promise<void> {
    const { store, clock, commandTimeoutMs, emit, notifier } = this.#options;
    const { connected, group, problem } = await this.#groups.reach(key, stored);
    if (stored.problem !== connected.problem && stored.problem !== undefined)
      emit({ kind: 'problem', key, message: stored.problem });
    // safeguard: manage-despite-problem
    connected.problem = stored.problem;
    connected.passes += 1;
    const pass = connected.passes;
    const { nodes, observer, slow, failing } = connected;
    const { status } = stored;
    const pollers: readonly Poller[] = Object.values(connected.pollers);
    const tracker = this.#trackerOf(key);
    const { wall } = tracker;
    let isSkipped = false;
    let deadline = Number.POSITIVE_INFINITY;
    const onPassEvent = (event: PassEvent): void => {
      if (event.kind === 'decided') {
        tracker.lastDecision = event.decision;
        if (isSkipped) this.#decisions.noteSkipped(key, event.situation);
        else this.#decisions.note(key, event.situation, event.decision);
        connected.loginRetries.noteDecision(event.decision);
        const { verdict, plan } = event.decision;
        deadline = clock.now() + Math.min(verdict.decidesInMs ?? Infinity, plan.retryInMs ?? Infinity);
        connected.passwordRefused = isPasswordRefused(event.situation.observation);
        this.#queue.setFailing(key, isFailing(event.decision));
        for (const poller of pollers) poller.noteDecision?.(event.decision.memory, group);
        this.#warmUp.after(event.decision, event.situation);
      }
      if (event.kind === 'acted') for (const poller of pollers) poller.noteAction?.(event, { group, nodes });
      if (event.kind === 'acted' && event.action.kind === 'record')
        notifier?.recorded(key, event.outcome.kind === 'done');
      emit({ ...event, key, pass, isSkipped });
      this.#recorderOf(key).note(event, clock.now());
    };
    const reach = { nodes, observer, slow, failing, store, clock, commandTimeoutMs };
    const dependencies = {
      ...reach,
      reports: (seen: Observation, overrides: Overrides) => ({
        ...takeReports(pollers, { group, status, nodes, seen, memory: connected.memory, overrides, wall }),
        ...externalReports(this.#options, stored),
        ...sinksField(notifier?.take({ ...stored, group })),
      }),
      problem: problem ?? specFinding(stored),
      keepLeases: leaseKeeper(this.#options.probeMs, this.#timers),
      wall,
      masker: this.#options.masker,
      isElected: this.#options.isElected,
      decide: (situation: Situation) => {
        const decided = decideOrSkip(situation, connected.rest);
        connected.rest = decided.rest;
        isSkipped = decided.isSkipped;
        return decided.decision;
      },
      mayAct: (observation: Observation) => this.#owners.mayAct(stored, nodes, observation),
      demoting: (node: string) => emit({ kind: 'demoting', key, node }),
      emit: onPassEvent,
    };
    const { memory, result, lookAgainInMs } = await reconcilePass(
      dependencies,
      { ...stored, group },
      connected.memory,
    );
    if (this.#owners.of(stored).isWaiting) {
      this.#groups.release(key);
      return this.#queue.addAfter(key, this.#owners.retryMs(stored));
    }
    // Run again at once if a host has only now begun to answer. A probe renews a lease only if the host answered the
    // previous probe too, and an election or a slow probe of an overloaded host may have used up most of that lease.
    const mustRenewLease = [...renewals(group.spec, status, memory).keys()].some(
      (name) =>
        nodeMemory(memory, name).hostAnswers === true &&
        nodeMemory(connected.memory, name).hostAnswers !== true,
    );
    connected.status = status;
    connected.memory = memory;
    await this.#flushEvents(key, result);
    connected.busyPasses = result === 'idle' ? 0 : connected.busyPasses + 1;
    connected.failures =
      result === 'failed' || connected.busyPasses > maxBusyPasses ? connected.failures + 1 : 0;
    if (connected.failures > 0 && !mustRenewLease) this.#scheduleRetry(key, connected, lookAgainInMs);
    else if (result === 'acted' || mustRenewLease) this.#queue.add(key);
    else this.#scheduleProbe(key, connected, deadline - clock.now(), lookAgainInMs);
  }

  #trackerOf(key: string): WallTracker {
    return this.#wallTrackers.getOrInsertComputed(key, () => new WallTracker(this.#options.clock));
  }

  #recorderOf(key: string): TimelineRecorder {
    const { identity, emit } = this.#options;
    const recorder =
      this.#recorders.get(key) ??
      new TimelineRecorder(identity, (event) => emit({ kind: 'event', key, event }));
    this.#recorders.set(key, recorder);
    return recorder;
  }

  /** Writes the timeline events that are not yet in status, such as the last actions of a repair. */
  async #flushEvents(key: string, result: PassResult['result']): Promise<void> {
    const { store, clock } = this.#options;
    const stored = store.get(key);
    if (stored === undefined || !this.#recorderOf(key).takeFlush(stored, result, clock.now())) return;
    await this.#storeWithTimeout.writeStatus(key, stored.status, stored.version);
  }

  /** Retries with a backoff of at most one probe interval, so that leases are renewed whatever fails. */
  #scheduleRetry(key: string, { failures }: ConnectedGroup, probeAgainInMs = Number.POSITIVE_INFINITY): void {
    const periodMs = periodOf(this.#groups.count, this.#options.probeMs);
    // safeguard: retry-at-probe-pace
    this.#queue.addAfter(key, Math.min(backoffMs(failures, firstBackoffMs, periodMs), probeAgainInMs));
  }

  /** Schedules the probe that the planner asks for, or else the routine one at the group's `phase` of the interval. */
  #scheduleProbe(
    key: string,
    { phase }: ConnectedGroup,
    deadlineInMs: number,
    probeAgainInMs?: number,
  ): void {
    const [{ count }, { probeMs }] = [this.#groups, this.#options];
    const periodMs = periodOf(count, probeMs);
    const dueInMs = untilPhase(batchedPhase(phase, count), periodMs, this.#timers.now());
    // Under load the planner's probe may wait, but not past its next timeout (`deadlineInMs`) or the routine probe.
    if (probeAgainInMs !== undefined)
      this.#queue.addPoll(key, probeAgainInMs, Math.min(Math.max(probeAgainInMs, deadlineInMs), dueInMs));
    else this.#queue.addRoutine(key, Math.min(periodMs, dueInMs), maxYieldMs(count, probeMs));
  }

  /** Adds our finalizer, so that the group cannot be deleted unnoticed. That must precede any change on its nodes. */
  async #claim(key: string): Promise<StoredGroup | 'notClaimed' | undefined> {
    const { store, emit } = this.#options;
    if (store.get(key) === undefined) return undefined;
    const outcome = await store.claim(key);
    if (outcome.kind === 'done') {
      this.#claimFailures.delete(key);
      return store.get(key);
    }
    if (this.#claimFailures.get(key) !== outcome.message)
      emit({ kind: 'notClaimed', key, message: outcome.message });
    this.#claimFailures.set(key, outcome.message);
    this.#queue.addAfter(key, maxBackoffMs / 10);
    return 'notClaimed';
  }

  /** Releases a group that is gone. For one that never had a valid document, writes the reason into its status. */
  async #forget(key: string): Promise<void> {
    const { store, clock, emit } = this.#options;
    const rejected = store.rejected(key);
    if (rejected === undefined) {
      // In a store with `handOver`, the group may have moved to another controller, so its nodes are not cleaned up.
      if (store.handOver === undefined) await this.#retirement.leave(key);
      this.#release(key);
      this.#queue.forget(key);
      emit({ kind: 'gone', key });
      store.handOver?.(key);
      return;
    }
    const { status, version, generation, problem } = rejected;
    // Without a valid document the nodes are unknown, so a watchdog from an earlier document stays there.
    if (rejected.retiring === true) return this.#letGo(key, []);
    const wall = this.#trackerOf(key).read(status);
    const updated = unconnectedStatus(
      status,
      { reason: Reason.SpecInvalid, message: problem },
      { generation, now: clock.now(), wall },
    );
    if (!isWorthWriting(status, updated, wall)) return;
    emit({ kind: 'problem', key, message: problem });
    const outcome = await store.writeStatus(key, updated, version);
    if (outcome.kind !== 'done') this.#queue.addAfter(key, maxBackoffMs / 10);
  }

  async #retire(key: string, stored: StoredGroup): Promise<void> {
    const unreached = await this.#retirement.retire(key, stored);
    return unreached === undefined ? this.#queue.addAfter(key, retireAgainMs) : this.#letGo(key, unreached);
  }

  async #letGo(key: string, unreached: readonly string[]): Promise<void> {
    const outcome = await this.#options.store.letGo(key);
    if (outcome.kind !== 'done') return this.#queue.addAfter(key, retireAgainMs);
    this.#release(key);
    this.#options.emit({ kind: 'retired', key, unreached });
  }

  #release(key: string): void {
    this.#retirement.forget(key);
    this.#owners.forget(key);
    this.#queue.setFailing(key, false);
    this.#recorders.delete(key);
    this.#claimFailures.delete(key);
    this.#decisions.forget(key);
    this.#wallTrackers.delete(key);
    this.#groups.release(key);
    this.#options.notifier?.forget(key);
  }
}

function externalReports(
  { findingSources = [], specSource, podsOf, namesOf }: ControllerOptions,
  stored: StoredGroup,
): Pick<Observation, 'findings' | 'source' | 'pods' | 'nameOwners'> {
  const { source = 'none', findings = [] } = specSource?.report(stored) ?? {};
  const pods = podsOf?.(stored);
  const names = namesOf?.(stored);
  return {
    ...names,
    source,
    findings: [...findingSources.flatMap((one) => one(stored)), ...findings, ...(names?.findings ?? [])],
    ...(pods && { pods }),
  };
}

function specFinding({ problem, unknownToCrd }: StoredGroup): Finding | undefined {
  if (problem !== undefined) return { reason: Reason.SpecInvalid, message: problem };
  if (unknownToCrd === undefined) return undefined;
  const fact = `The CRD in this cluster is older than the controller and drops ${unknownToCrd}.`;
  const step = say`To update it, run in a clone of this version of Understudy: ${runOn(theController, 'kubectl', 'apply', '-f', 'deploy/kubernetes/base/failovergroups.understudy.dev.yaml')}`;
  return worded({ reason: Reason.CrdTooOld, fact, step });
}

const sinksField = (sinks: Observation['sinks'] = {}): Pick<Observation, 'sinks'> =>
  Object.keys(sinks).length === 0 ? {} : { sinks };

function isPasswordRefused({ nodes }: Observation): boolean {
  return nodes.some((node) => node.redis.state === 'unauthorised');
}

/** True if the primary is not known to be alive, or needs its write fence lifted. Such groups go first in the queue. */
function isFailing({ verdict: { analysis }, plan, status }: Decision): boolean {
  return (analysis?.verdict ?? 'alive') !== 'alive' || plan.lift !== undefined || awaitsLift(status);
}
