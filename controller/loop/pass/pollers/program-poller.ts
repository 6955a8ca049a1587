import type { FailoverGroup, FailoverGroupSpec, UnitSpec } from '../../../../crd/failover-group.ts';
import type { Memory } from '../../../../reconcilers/facts/memory.ts';
import type { HeartbeatView, Observation, RehearsalView } from '../../../../reconcilers/facts/observation.ts';
import { earliestBeatIn, sourceHash } from '../../../../reconcilers/facts/programs/heartbeat.ts';
import { hasTrackedCode } from '../../../../reconcilers/facts/programs/loaded-code.ts';
import { isCrashLoop } from '../../../../reconcilers/facts/programs/unit-run.ts';
import { openOutage } from '../../../../reconcilers/facts/situation.ts';
import type { Clock } from '../../../ports/clock.ts';
import { errorText } from '../../../ports/error-code.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { ReadHeartbeat } from '../../../ports/heartbeat.ts';
import type { RehearsalQuestion } from '../../../ports/host.ts';
import { unreadable } from '../../../ports/liveness.ts';
import type { ActionEvent } from '../carry-out.ts';
import { type Job, Jobs, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

/** Polls the programs' heartbeats on the primary, and their rehearsal results on the hosts. */
export class ProgramPoller implements Poller {
  readonly #clock: Clock;
  readonly #heartbeats: HeartbeatPoller | undefined;
  readonly #rehearsals: RehearsalPoller;

  constructor(lifetime: Lifetime, read?: ReadHeartbeat) {
    this.#clock = lifetime.clock;
    this.#heartbeats = read === undefined ? undefined : new HeartbeatPoller(lifetime, read);
    this.#rehearsals = new RehearsalPoller(lifetime);
  }

  take({
    group,
    nodes,
    status,
  }: Pick<PassContext, 'group' | 'nodes' | 'status'>): Pick<Observation, 'heartbeats' | 'rehearsals'> {
    const outage = openOutage(status);
    const isDown = outage !== undefined;
    const hasResumed = isDown && (outage.unitsStartTime ?? outage.writesResumeTime) !== undefined;
    const primary = nodes.get(status.transition?.to ?? status.currentPrimary ?? '');
    const heartbeats = this.#heartbeats?.take(group, primary, { isDown, hasResumed }) ?? [];
    const rehearsals = this.#rehearsals.take(group.spec, nodes.values());
    // `rehearse` waits only briefly for status to show that a check has cleared a fault.
    for (const { node, unit } of status.internal?.leftFaults ?? [])
      if (unit !== undefined && node in rehearsals) this.#rehearsals.begun(node);
    return {
      ...(heartbeats.length === 0 ? {} : { heartbeats }),
      ...(Object.keys(rehearsals).length === 0 ? {} : { rehearsals }),
    };
  }

  noteDecision(memory: Memory, group: FailoverGroup): void {
    this.#rehearsals.noteStarts(group.spec, memory);
  }

  noteAction(event: ActionEvent, { group, nodes }: Pick<PassContext, 'group' | 'nodes'>): void {
    if (event.kind !== 'acted') return;
    const { action, outcome, milliseconds } = event;
    if (action.kind === 'rehearse') this.#rehearsals.begun(action.node);
    if (action.kind === 'startUnits' && outcome.kind === 'done')
      this.#heartbeats?.started(
        group,
        action.units,
        nodes.get(action.node),
        this.#clock.now() - milliseconds,
      );
  }
}

/** A heartbeat is polled this many times per `staleAfterSeconds`, and at least every `maxPollMs`. */
const pollsPerTimeout = 6;
const maxPollMs = 10_000;
/** The longest poll interval (ms) in an outage, which a heartbeat may end. */
const outagePollMs = 400;
/** In an outage, up to this many readings follow each other without waiting for a pass. */
const pollsInRow = 8;
/**
 * A reading that takes this long (ms), as of a page that hangs, is not repeated in a row. It occupies one of
 * the host's few SSH channels, which its probes and commands need too.
 */
const slowReadMs = 1_000;
const maxProblemLength = 300;

interface Poll {
  readonly view: HeartbeatView;
  /** The first reading that showed the current `stamp`, which is the timestamp stored in the heartbeat's source. */
  readonly first: (Beat & { readonly stamp: number }) | undefined;
  readonly isSlow: boolean;
}

interface Beat {
  readonly beatAt: number;
  readonly tookMs: number;
}

/**
 * Two readings of one timestamp should give the same `beatAt`. If not, the source's clock has stepped: keep the first.
 */
function steadyBeat({ beatAt, tookMs }: Beat, beat: Beat): Beat {
  // Some sources count in whole seconds.
  return Math.abs(beat.beatAt - beatAt) <= 1_000 + tookMs + beat.tookMs ? beat : { beatAt, tookMs };
}

/** Reads each program's heartbeat in the background. The next pass gets the result. */
export class HeartbeatPoller {
  readonly #clock: Clock;
  readonly #read: ReadHeartbeat;
  readonly #polls: Jobs<Poll>;

  constructor(lifetime: Lifetime, read: ReadHeartbeat) {
    this.#clock = lifetime.clock;
    this.#polls = new Jobs(lifetime);
    this.#read = read;
  }

  /** `isDown`: an outage lasts. `hasResumed`: writes or programs have resumed in it. */
  take(
    group: FailoverGroup,
    primary: GroupNode | undefined,
    { isDown = false, hasResumed = false } = {},
  ): readonly HeartbeatView[] {
    return group.spec.units.flatMap((unit) => {
      const { name, heartbeat } = unit;
      if (heartbeat === undefined) return [];
      // Keyed by source: after an edit of the spec, a reading of the old source must not count for the new one.
      const poll = this.#polls.of(name, sourceHash(heartbeat));
      const isEager = hasResumed || (isDown && poll.result?.isSlow !== true);
      const periodMs = Math.min(
        isEager ? outagePollMs : maxPollMs,
        (heartbeat.staleAfterSeconds * 1000) / pollsPerTimeout,
      );
      if (primary !== undefined)
        poll.every(periodMs, () =>
          isDown
            ? this.#awaitBeat(poll, group, unit, primary, poll.result?.view.readAt ?? 0)
            : this.#ask(poll.result?.first, group, unit, primary),
        );
      return poll.result?.view ?? [];
    });
  }

  /** Looks for the first heartbeats after a start on `node` that was sent at `sentAt` (ms). */
  started(group: FailoverGroup, units: readonly string[], node: GroupNode | undefined, sentAt: number): void {
    for (const unit of group.spec.units) {
      if (unit.heartbeat === undefined || node === undefined || !units.includes(unit.name)) continue;
      // A reading of the old primary may be waiting for its timeout.
      const source = sourceHash(unit.heartbeat);
      const before = this.#polls.of(unit.name, source).result;
      this.#polls.cancel(unit.name);
      const poll = this.#polls.of(unit.name, source);
      poll.result = before;
      poll.once(() => this.#awaitBeat(poll, group, unit, node, sentAt));
    }
  }

  /**
   * Reads until the source has a heartbeat from after `since` (ms). The next pass may be seconds away, and a
   * reading then would date the end of the outage by a later heartbeat.
   */
  async #awaitBeat(
    poll: Job<Poll>,
    group: FailoverGroup,
    unit: UnitSpec,
    node: GroupNode,
    since: number,
  ): Promise<undefined> {
    for (let count = 1; !poll.signal.aborted; count += 1) {
      poll.result = await this.#ask(poll.result?.first, group, unit, node);
      const isNew = (earliestBeatIn(poll.result.view) ?? 0) > since;
      if (isNew || poll.result.isSlow || count === pollsInRow) return;
      await this.#clock.sleep(outagePollMs);
    }
  }

  async #ask(first: Poll['first'], group: FailoverGroup, unit: UnitSpec, primary: GroupNode): Promise<Poll> {
    const { name } = unit;
    const askedAt = this.#clock.now();
    const reply = await this.#read(group, unit, primary).catch((cause: unknown) =>
      unreadable(`${errorText(cause)}.`.slice(0, maxProblemLength)),
    );
    const readAt = this.#clock.now();
    const isSlow = readAt - askedAt >= slowReadMs;
    if (reply.kind !== 'done') return { first, isSlow, view: { unit: name, readAt, problem: reply.message } };
    const { ageSeconds, lagSeconds, stamp, ...details } = reply.value;
    const lag = lagSeconds === undefined ? {} : { lagMs: lagSeconds * 1000 };
    const view = { unit: name, readAt, ...lag, ...details };
    if (ageSeconds === undefined) return { first, isSlow, view };
    const beat = { beatAt: readAt - ageSeconds * 1000, tookMs: readAt - askedAt };
    if (stamp === undefined) return { first, isSlow, view: { ...view, ...beat } };
    const firstReading = first?.stamp === stamp ? first : { ...beat, stamp };
    return { first: firstReading, isSlow, view: { ...view, ...steadyBeat(firstReading, beat) } };
  }
}

/** How often (ms) each host is asked, and how often while a check runs there or blocks switchovers. */
const slowPollMs = 30_000;
const fastPollMs = 5_000;

/**
 * Polls the hosts in the background for the results of the `check` units ("rehearsals") and the hashes of `sameFiles`.
 */
class RehearsalPoller {
  readonly #clock: Clock;
  readonly #dueAt = new Map<string, number>();
  readonly #jobs: Jobs<RehearsalView>;
  #lastPids = '';

  constructor(lifetime: Lifetime) {
    this.#clock = lifetime.clock;
    this.#jobs = new Jobs(lifetime);
  }

  /** Returns the results that have arrived since the last pass, and starts the polls that are due. */
  take(spec: FailoverGroupSpec, nodes: Iterable<GroupNode>): Readonly<Record<string, RehearsalView>> {
    const query = checksAndFilesOf(spec);
    if (query.checks.length + query.files.length === 0) return {};
    const now = this.#clock.now();
    const answers: Record<string, RehearsalView> = {};
    for (const node of nodes) {
      const job = this.#jobs.of(node.name);
      const answer = job.collect();
      if (answer !== undefined) answers[node.name] = answer;
      if (now >= (this.#dueAt.get(node.name) ?? 0)) job.every(0, () => this.#ask(node, query));
    }
    return answers;
  }

  /** Checks have started on the node, so it is polled again soon for their results. */
  begun(node: string): void {
    this.#dueAt.set(node, this.#clock.now() + fastPollMs);
  }

  /**
   * Makes all polls due if a warm program has a new PID on any node, which may mean a deployment. Ignores crash loops.
   */
  noteStarts({ units }: FailoverGroupSpec, { nodes }: Memory): void {
    const pids = units
      .filter(hasTrackedCode)
      .flatMap(({ name }) => Object.values(nodes).map(({ unitRuns }) => unitRuns?.[name]))
      .map((run) => (isCrashLoop(run) ? undefined : run?.mainPid))
      .join();
    if (pids !== this.#lastPids) this.#dueAt.clear();
    this.#lastPids = pids;
  }

  async #ask({ name, host }: GroupNode, query: RehearsalQuestion): Promise<RehearsalView | undefined> {
    this.#dueAt.set(name, this.#clock.now() + slowPollMs);
    const reply = await host?.rehearsal?.(query).catch(() => undefined);
    if (reply === undefined || reply.kind === 'unknown') return undefined;
    if (reply.kind === 'refused') return { problem: reply.message };
    if (reply.value.checks.some(({ state }) => state === 'running' || state === 'failed')) this.begun(name);
    return reply.value;
  }
}

export function checksAndFilesOf({ units }: Pick<FailoverGroupSpec, 'units'>): RehearsalQuestion {
  return {
    checks: units.flatMap(({ check }) => check ?? []),
    files: [...new Set(units.flatMap(({ sameFiles = [] }) => sameFiles))],
  };
}
