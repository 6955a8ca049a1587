/** Helps to prove from the AOFs that a restarted primary lost no write. Offsets cannot: its replication ID is new. */
import type { Observation, RedisView, ServerView } from '../../../../reconcilers/facts/observation.ts';
import type { AofSizes, SinceInSync } from '../../../ports/group-nodes.ts';

type ServerWithAof = ServerView & AofSizes;

interface InSyncProbe extends Omit<SinceInSync, 'appendedBytes'> {
  /** The same moment as `time`, on the monotonic clock. */
  readonly tick: number;
  readonly primaryName: string;
  readonly replica: ServerWithAof;
}

const hasStableAof = (redis: RedisView | undefined): redis is ServerWithAof =>
  redis?.state === 'answers' &&
  redis.aofBaseBytes !== undefined &&
  !redis.isAofRewriting &&
  !redis.isAofFailing;

/** Remembers the AOF sizes of each replica and its primary at the last probe that showed both at the same offset. */
export class InSyncProbes {
  readonly #probes = new Map<string, InSyncProbe>();
  /** A wall-clock time before this probe read its sizes. They are useless if the AOF was rewritten after that time. */
  #previousProbeAt = 0;
  #previousTick = 0;

  note({ nodes }: Observation): void {
    const [time, tick] = [this.#previousProbeAt, this.#previousTick];
    [this.#previousProbeAt, this.#previousTick] = [Date.now(), performance.now()];
    for (const { name, redis: replica } of nodes) {
      if (!hasStableAof(replica) || replica.role !== 'replica' || replica.link !== 'up') continue;
      for (const { name: primaryName, redis: primary } of nodes) {
        if (!hasStableAof(primary) || primary.role !== 'primary') continue;
        if (primary.replicationId === replica.replicationId && primary.offset === replica.offset)
          this.#probes.set(name, { time, tick, replica, primary, primaryName });
      }
    }
  }

  /** Returns the sizes from which `hasSameAppends` compares the two AOFs. If undefined, the caller compares keys. */
  since(pair: { replica: string; primary: string }, { nodes }: Observation): SinceInSync | undefined {
    const probe = this.#probes.get(pair.replica);
    const viewOf = (node: string): RedisView | undefined => nodes.find(({ name }) => name === node)?.redis;
    const replica = viewOf(pair.replica);
    if (probe?.primaryName !== pair.primary || !hasStableAof(viewOf(pair.primary))) return undefined;
    if (!hasStableAof(replica) || replica.role !== 'replica' || replica.runId !== probe.replica.runId)
      return undefined;
    // If the wall clock has been set back, a later AOF rewrite bears an earlier time. So move `time` back by as much.
    const time = Math.min(probe.time, Date.now() - (performance.now() - probe.tick));
    return { ...probe, time, appendedBytes: replica.aofBytes - probe.replica.aofBytes };
  }
}
