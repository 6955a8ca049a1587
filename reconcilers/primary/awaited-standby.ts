/**
 * Decides how long a restarted primary waits for a standby that is not back yet
 * (docs/design/lineage.md#a-standby-that-is-not-back-yet).
 */
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { endedHistories, lastSeenOnRecord, pastOf } from '../facts/last-seen.ts';
import type { ServerView } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { isPersistent } from '../facts/replication/server-abilities.ts';
import { worded } from '../facts/wording.ts';
import { endOfHistory } from '../lineage/history.ts';
import { leadInBytes } from '../lineage/ranking.ts';
import { hasAofGrown, verdictOn } from '../lineage/verdict.ts';
import type { Advice } from '../reasons.ts';

interface RestartedPrimary {
  readonly name: string;
  readonly data: ServerView;
  /** The time since its first reply. */
  readonly waitedMs: number;
}

/** How long (s) a primary without a known loss waits, by what the standby's Redis does. */
const waitSeconds = { refused: 30, unreachable: 90, loading: 600 } as const;

/** Returns the wait for a standby that may have newer data, or undefined if there is none or it is over. */
export function waitForStandby(group: GroupFacts, primary: RestartedPrimary): Advice | undefined {
  const { name, data, waitedMs } = primary;
  const awaited = group.nodes.filter((node) => node.name !== name && mayBeAhead(group, node, data));
  const verdict = awaited.length === 0 ? 'whole' : verdictAtRestart(group, primary);
  if (verdict === 'whole') return undefined;
  const command = acceptDataOf(group, name);
  const keeper = awaited.find((node) => verdict === 'lacksWrites' && savesItsData(group, node, primary));
  if (keeper !== undefined)
    return worded({
      why: `${name} is back ${data.keys === 0 ? 'without any data' : 'with less data than it had'}, so the controller waits for ${keeper.name}, which may have more.`,
      step: `Bring ${keeper.name} back.`,
      more: say`If ${keeper.name} will not return, give that data up and continue with ${name}: ${command}`,
    });
  // A node that is off is not on its way back.
  const node = awaited.find((one) => one.off === undefined && waitedMs < secondsFor(group, one) * 1000);
  if (node === undefined) return undefined;
  return worded({
    why: `The controller waits up to ${secondsFor(group, node)} s for ${node.name}, which may have newer data.`,
    more: say`To give that up and continue with ${name} now, run: ${command}`,
  });
}

/** A Redis that loads its data may miss a probe. It still counts as loading for this long (ms) after its last reply. */
const loadingGapMs = 5_000;

function secondsFor({ now }: GroupFacts, { redis, memory }: NodeFacts): number {
  const { reportedBusyAt = Number.NEGATIVE_INFINITY, redisUnreachableAt } = memory;
  if (redis.state === 'loading' || now - reportedBusyAt < loadingGapMs) return waitSeconds.loading;
  // A machine that boots refuses connections just before its Redis starts.
  const hasStayedUp = redis.state === 'refused' && redisUnreachableAt === undefined;
  return hasStayedUp ? waitSeconds.refused : waitSeconds.unreachable;
}

/** True if the node does not answer or is about to stop, and may have newer data than the restarted primary. */
function mayBeAhead(group: GroupFacts, node: NodeFacts, primary: ServerView): boolean {
  const { data, recorded, memory } = node;
  if (data !== undefined && !node.isLeaving) return false;
  if (recorded?.inSync === true || group.status.transition?.to === node.name) return true;
  if (recorded?.inSync === undefined) return false;
  // A standby recorded as out of sync may have stopped just before its primary, as when a whole site shuts down.
  const { replicationId = '', syncedOffset: offset = 0 } = group.status.primaryLastSeen ?? {};
  return leadInBytes(pastOf(group), memory.run?.position ?? { replicationId, offset }, primary) > 0;
}

/** Whether the node's Redis saved its data when it last answered a controller. undefined: it never has answered. */
export const lastPersistence = (status: Status, { name, memory }: NodeFacts): boolean | undefined =>
  memory.isPersistent ?? status.internal?.persistence?.find(({ node }) => node === name)?.isOn;

/** Whether an absent standby has persistence. One that no controller has seen is taken to be like its primary. */
const savesItsData = ({ status }: GroupFacts, standby: NodeFacts, primary: RestartedPrimary): boolean =>
  lastPersistence(status, standby) ?? isPersistent(primary.data);

/** Says whether the restart lost writes, by comparing the primary's data with its last probe before that restart. */
function verdictAtRestart(
  group: GroupFacts,
  { name, data }: RestartedPrimary,
): 'lacksWrites' | 'unknown' | 'whole' {
  const [last] = endedHistories(group, name);
  const seen = last ?? lastSeenOnRecord(group.status, name);
  if (seen === undefined) return 'unknown';
  const { kind, by } = verdictOn(ledgerOf(group), data, seen);
  // Clients may have deleted most keys since that probe, as in a queue. The AOF has then grown.
  if (kind === 'lacksWrites') return by !== 'history' && hasAofGrown(data, seen) ? 'unknown' : kind;
  if (hasSavedAll(group, name)) return 'whole';
  // Status may be from before the first write, so it cannot vouch for a primary that has loaded nothing.
  const hasLoadedNothing = data.keys === 0 && (data.aofBytes ?? 0) === 0;
  if (last === undefined && kind === 'unknown' && hasLoadedNothing) return 'lacksWrites';
  if (last !== undefined || kind === 'unknown') return kind;
  // Here `seen` is from status and may be hours old. So `whole` needs proof that the primary has that entire stream.
  const streamEnd = { replicationId: seen.replicationId, offset: endOfHistory };
  return verdictOn(ledgerOf(group), data, streamEnd).kind === 'whole' ? 'whole' : 'unknown';
}

/** True if the node was seen to stop cleanly, and no standby may have been promoted since. */
function hasSavedAll({ status }: GroupFacts, name: string): boolean {
  const stop = status.internal?.cleanStop;
  return stop?.node === name && stop.offset !== undefined && status.transition === undefined;
}
