import type { FailoverGroup, FailoverGroupSpec, UnitSpec } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Memory } from '../../../../reconcilers/facts/memory.ts';
import type { HeartbeatView, Observation, RehearsalView } from '../../../../reconcilers/facts/observation.ts';
import { sourceOf } from '../../../../reconcilers/facts/programs/heartbeat.ts';
import { hasWatchedCode } from '../../../../reconcilers/facts/programs/loaded-code.ts';
import { isLoop } from '../../../../reconcilers/facts/programs/unit-run.ts';
import type { Clock } from '../../../ports/clock.ts';
import { wordsOf } from '../../../ports/error-code.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { ReadHeartbeat } from '../../../ports/heartbeat.ts';
import type { RehearsalQuestion } from '../../../ports/host.ts';
import { unreadable } from '../../../ports/sign-of-life.ts';

/** What a look says about the programs themselves. The sources are slow, so no look waits for them. */
export type ProgramLook = Pick<
  Observation,
  | 'findings'
  | 'source'
  | 'pods'
  | 'heartbeats'
  | 'rehearsals'
  | 'sinks'
  | 'drillDue'
  | 'drillProbe'
  | 'restoreJob'
  | 'backupDue'
  | 'backupSince'
  | 'backup'
>;

/** Asks whether the programs work, and whether they could run on the other nodes. */
export class ProgramWatch {
  readonly #heartbeats: HeartbeatWatch | undefined;
  readonly rehearsals: RehearsalWatch;

  /** Without `read`, heartbeats are not read. */
  constructor(clock: Clock, read?: ReadHeartbeat) {
    this.#heartbeats = read === undefined ? undefined : new HeartbeatWatch(clock, read);
    this.rehearsals = new RehearsalWatch(clock);
  }

  take(
    group: FailoverGroup,
    nodes: ReadonlyMap<string, GroupNode>,
    { currentPrimary = '', outage }: Status,
  ): ProgramLook {
    const isAwaited =
      outage?.endTime === undefined && (outage?.unitsStartTime ?? outage?.writesResumeTime) !== undefined;
    const heartbeats = this.#heartbeats?.take(group, nodes.get(currentPrimary), isAwaited) ?? [];
    const rehearsals = this.rehearsals.take(group.spec, nodes.values());
    return {
      ...(heartbeats.length === 0 ? {} : { heartbeats }),
      ...(Object.keys(rehearsals).length === 0 ? {} : { rehearsals }),
    };
  }
}

/** How often a source is asked: so many times in the time that a program may be silent, and at least this often (ms). */
const asksPerSilence = 6;
const rarestMs = 10_000;
/** The same while the next heartbeat would end an outage. */
const awaitedMs = 250;
const longestProblem = 300;

/** The polling of one source. An edit replaces it, so that a reading of the old source never proves the new one. */
interface Poll {
  readonly source: string;
  askedAt: number;
  isPending: boolean;
  view?: HeartbeatView;
  /** The first reading of the latest stamp. */
  first?: Beat & { readonly stamp: number };
}

interface Beat {
  readonly beatAt: number;
  readonly tookMs: number;
}

/** A stamp that is as before is no heartbeat, even if a step of the source's clock has changed its age. */
function steadyBeat(poll: Poll, beat: Beat, stamp: number | undefined): Beat {
  if (stamp === undefined) return beat;
  if (poll.first?.stamp !== stamp) poll.first = { ...beat, stamp };
  const { beatAt, tookMs } = poll.first;
  // Some sources count in whole seconds.
  return Math.abs(beat.beatAt - beatAt) <= 1_000 + tookMs + beat.tookMs ? beat : { beatAt, tookMs };
}

/** Asks the sources of the programs' heartbeats. No look waits for them: each answer goes with the next look. */
export class HeartbeatWatch {
  readonly #clock: Clock;
  readonly #read: ReadHeartbeat;
  readonly #polls = new Map<string, Poll>();

  constructor(clock: Clock, read: ReadHeartbeat) {
    this.#clock = clock;
    this.#read = read;
  }

  /** The last answers. Asks again when it is time. */
  take(group: FailoverGroup, primary: GroupNode | undefined, isAwaited = false): readonly HeartbeatView[] {
    return group.spec.units.flatMap((unit) => {
      const { name, heartbeat } = unit;
      if (heartbeat === undefined) return [];
      const periodMs = Math.min(
        isAwaited ? awaitedMs : rarestMs,
        (heartbeat.staleAfterSeconds * 1000) / asksPerSilence,
      );
      const poll = this.#pollOf(name, sourceOf(heartbeat));
      const isDue = this.#clock.now() - poll.askedAt >= periodMs && !poll.isPending;
      if (isDue && primary !== undefined) void this.#ask(poll, group, unit, primary);
      return poll.view ?? [];
    });
  }

  #pollOf(unit: string, source: string): Poll {
    const known = this.#polls.get(unit);
    if (known?.source === source) return known;
    const poll = { source, askedAt: Number.NEGATIVE_INFINITY, isPending: false };
    this.#polls.set(unit, poll);
    return poll;
  }

  async #ask(poll: Poll, group: FailoverGroup, unit: UnitSpec, primary: GroupNode): Promise<void> {
    const { name } = unit;
    const askedAt = this.#clock.now();
    poll.askedAt = askedAt;
    poll.isPending = true;
    const reply = await this.#read(group, unit, primary).catch((cause: unknown) =>
      unreadable(`${wordsOf(cause)}.`.slice(0, longestProblem)),
    );
    poll.isPending = false;
    const readAt = this.#clock.now();
    if (reply.kind !== 'done') {
      poll.view = { unit: name, readAt, problem: reply.message };
      return;
    }
    const { ageSeconds, lagSeconds, stamp, ...said } = reply.value;
    const tookMs = readAt - askedAt;
    const beat =
      ageSeconds === undefined ? {} : steadyBeat(poll, { beatAt: readAt - ageSeconds * 1000, tookMs }, stamp);
    const lag = lagSeconds === undefined ? {} : { lagMs: lagSeconds * 1000 };
    poll.view = { unit: name, readAt, ...beat, ...lag, ...said };
  }
}

/** How often (ms) each host is asked, and how often while a check runs there or blocks switchovers. */
const askAgainMs = 30_000;
const askSoonMs = 5_000;

/** Asks the hosts how the checks of the programs went, and for hashes of their files. No look waits for the answers. */
class RehearsalWatch {
  readonly #clock: Clock;
  readonly #dueAt = new Map<string, number>();
  readonly #answers = new Map<string, RehearsalView>();
  readonly #pending = new Set<string>();
  #processes = '';

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** What the hosts have answered since the last look. Asks again when it is time. */
  take(spec: FailoverGroupSpec, nodes: Iterable<GroupNode>): Readonly<Record<string, RehearsalView>> {
    const asked = questionOf(spec);
    if (asked.checks.length + asked.files.length === 0) return {};
    const now = this.#clock.now();
    for (const node of nodes) {
      const isDue = now >= (this.#dueAt.get(node.name) ?? 0) && !this.#pending.has(node.name);
      if (!isDue || node.host === undefined) continue;
      this.#dueAt.set(node.name, now + askAgainMs);
      void this.#ask(node, asked);
    }
    const answers = Object.fromEntries(this.#answers);
    this.#answers.clear();
    return answers;
  }

  /** Checks were begun there: their end is awaited. */
  begun(node: string): void {
    this.#dueAt.set(node, this.#clock.now() + askSoonMs);
  }

  /** A warm program that starts on any node may follow a deployment, so all hosts are asked at once. A crash loop does not count. */
  noteStarts({ units }: FailoverGroupSpec, { nodes }: Memory): void {
    const processes = units
      .filter(hasWatchedCode)
      .flatMap(({ name }) => Object.values(nodes).map(({ unitRuns }) => unitRuns?.[name]))
      .map((run) => (isLoop(run) ? undefined : run?.life))
      .join();
    if (processes !== this.#processes) this.#dueAt.clear();
    this.#processes = processes;
  }

  async #ask({ name, host }: GroupNode, asked: RehearsalQuestion): Promise<void> {
    this.#pending.add(name);
    const reply = await host?.rehearsal?.(asked).catch(() => undefined);
    this.#pending.delete(name);
    if (reply === undefined || reply.kind === 'unknown') return;
    if (reply.kind === 'refused') {
      this.#answers.set(name, { problem: reply.message });
      return;
    }
    this.#answers.set(name, reply.value);
    if (reply.value.checks.some(({ state }) => state === 'running' || state === 'failed')) this.begun(name);
  }
}

export function questionOf({ units }: Pick<FailoverGroupSpec, 'units'>): RehearsalQuestion {
  return {
    checks: units.flatMap(({ check }) => check ?? []),
    files: [...new Set(units.flatMap(({ sameFiles = [] }) => sameFiles))],
  };
}
