import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { ReadHeartbeat } from '../../ports/heartbeat.ts';
import { HeartbeatWatch } from './heartbeat-watch.ts';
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
  readonly #rehearsals: RehearsalWatch;

  /** Without `read`, heartbeats are not read. */
  constructor(clock: Clock, read?: ReadHeartbeat) {
    this.#heartbeats = read === undefined ? undefined : new HeartbeatWatch(clock, read);
    this.#rehearsals = new RehearsalWatch(clock);
  }

  take(
    group: FailoverGroup,
    nodes: ReadonlyMap<string, GroupNode>,
    { currentPrimary = '', outage }: Status,
  ): ProgramLook {
    const isAwaited =
      outage?.endTime === undefined && (outage?.unitsStartTime ?? outage?.writesResumeTime) !== undefined;
    const heartbeats = this.#heartbeats?.take(group, nodes.get(currentPrimary), isAwaited) ?? [];
    const rehearsals = this.#rehearsals.take(group.spec, nodes.values());
    return {
      ...(heartbeats.length === 0 ? {} : { heartbeats }),
      ...(Object.keys(rehearsals).length === 0 ? {} : { rehearsals }),
    };
  }

  /** Takes note of the programs that a pass found started. */
  noteStarts({ spec }: FailoverGroup, memory: Memory): void {
    this.#rehearsals.noteStarts(spec, memory);
  }

  /** Checks were begun on this node. */
  rehearsing(node: string): void {
    this.#rehearsals.begun(node);
  }
}
