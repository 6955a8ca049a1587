import type { FailoverGroup, UnitSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { HeartbeatView, Observation } from '../../../reconcilers/facts/observation.ts';
import { sourceOf } from '../../../reconcilers/facts/programs/heartbeat.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { ReadHeartbeat } from '../../ports/heartbeat.ts';
import { unreadable } from '../../ports/sign-of-life.ts';
import { RehearsalWatch } from './rehearsal-watch.ts';

/** What a look says about the programs themselves. The sources are slow, so no look waits for them. */
export type ProgramLook = Pick<
  Observation,
  | 'findings'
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
      unreadable(`${cause instanceof Error ? cause.message : String(cause)}.`.slice(0, longestProblem)),
    );
    poll.isPending = false;
    const readAt = this.#clock.now();
    if (reply.kind !== 'done') {
      poll.view = { unit: name, readAt, problem: reply.message };
      return;
    }
    const { ageSeconds, lagSeconds, ...said } = reply.value;
    const tookMs = readAt - askedAt;
    const beat = ageSeconds === undefined ? {} : { beatAt: readAt - ageSeconds * 1000, tookMs };
    const lag = lagSeconds === undefined ? {} : { lagMs: lagSeconds * 1000 };
    poll.view = { unit: name, readAt, ...beat, ...lag, ...said };
  }
}
