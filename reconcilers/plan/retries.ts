/** Decides when to retry a failed backup, program check or save. */
import type { Status } from '../../crd/status.ts';
import type { EffectOf, RepairPlan } from '../action.ts';
import { damagedAof } from '../facts/causes/damaged-aof.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { mayRepair, type Repair } from '../facts/repairs.ts';
import { mayRunCommands } from '../facts/replication/server-abilities.ts';
import { type Clocks, instantOf, offWall, pastInstantOf } from '../facts/time/wall-clock.ts';

const minWaitMs = 60_000;
/** Retries end once a run fails this long (ms) after the first failure. */
const retryWindowMs = 450_000;

/** True if a scheduled job that first failed at `firstAt`, and last at `lastAt`, should be retried now. */
export function isRetryDue(firstAt: number, lastAt: number, now: number): boolean {
  const failingMs = lastAt - firstAt;
  // The wait doubles, which gives at most four retries: after about 1, 2, 4 and 8 minutes.
  return failingMs < retryWindowMs && now - lastAt >= Math.max(minWaitMs, failingMs);
}

/** True if `status.repairs` has a backup retry newer than `lastTime`. The backup poller carries it out. */
export const isBackupRetryOpen = ({ repairs = [] }: Status, lastTime: string, clocks: Clocks): boolean =>
  repairs.some(
    ({ kind, time }) =>
      kind === 'failedBackups' && pastInstantOf(clocks, time) > instantOf(clocks.wall, lastTime),
  );

/** Retries a failed scheduled backup, unless it stored something: repeats of that would displace older backups. */
export function backupRetries(group: GroupFacts, primary: NodeFacts): Repair[] {
  const { status, now, wall } = group;
  const due = group.reports.backupDue;
  const last = status.backups?.last;
  if (due === undefined || last?.problem === undefined || last.id !== undefined) return [];
  if (isBackupRetryOpen(status, last.time, group)) return [];
  const lastAt = instantOf(wall, last.time);
  const repair: Repair = { kind: 'failedBackups', node: primary.name };
  const dueAt = offWall(wall, due.at);
  return lastAt >= dueAt && isRetryDue(dueAt, lastAt, now) && mayRepair(group, repair) ? [repair] : [];
}

/**
 * How long (ms) to wait before retrying a save on the primary, so that a switchover can move the clients away first.
 */
const switchoverFirstMs = 30_000;

/**
 * Plans a BGSAVE where a save failed: Redis reports the failure until one succeeds, but retries only at save
 * points. Plans a rewrite of an AOF that may be damaged, also on a drained node, which is about to restart.
 */
export function saveRetries(group: GroupFacts, primary: NodeFacts): RepairPlan {
  const repairOf = ({ node }: { readonly node: string }): Repair => ({ kind: 'failedSaves', node });
  const actions = group.nodes
    .flatMap((node): EffectOf<'rewriteAof' | 'saveSnapshot'>[] => {
      if (couldSaveNow(node) && !node.isDrained && isSafeToSave(group, node, primary))
        return [{ kind: 'saveSnapshot', node: node.name }];
      return damagedAof(group, node) && couldRewriteNow(node)
        ? [{ kind: 'rewriteAof', node: node.name }]
        : [];
    })
    .filter((action) => mayRepair(group, repairOf(action)));
  return { actions, repairs: actions.map(repairOf) };
}

/** Without a host, only the writes that succeed again show that the disk has room. */
function couldRewriteNow({ data, host }: NodeFacts): boolean {
  if (data === undefined || data.isAofFailing || data.isAofRewriting || data.isSaving) return false;
  return host.state !== 'answers' || (host.freeDiskBytes ?? 0) >= data.usedMemoryBytes;
}

/**
 * Whether a failed save can be retried. Without room, the attempt would fill the disk again for everything else on it.
 */
function couldSaveNow({ data, host }: NodeFacts): boolean {
  if (data?.diskFailing !== true || data.isSaving === true || host.state !== 'answers') return false;
  const { usedMemoryBytes } = data;
  const isAllowed = mayRunCommands(data, 'bgsave');
  // safeguard: retry-save
  return isAllowed && host.freeDiskBytes !== undefined && host.freeDiskBytes >= usedMemoryBytes;
}

/** BGSAVE overwrites the RDB, so a standby must be in sync: otherwise that file may be the only copy of some writes. */
function isSafeToSave({ now }: GroupFacts, node: NodeFacts, primary: NodeFacts): boolean {
  if (node.name !== primary.name) return node.inSyncWith === primary.name;
  return now - (node.memory.diskFailingSince ?? now) >= switchoverFirstMs;
}
