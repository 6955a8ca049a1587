/**
 * Decides how to bring a stopped or blocked Redis back without a failover, and what to advise if that takes
 * an operator.
 */

import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import type { Status } from '../../crd/status.ts';
import type { EffectOf } from '../action.ts';
import { backoffLeftMs } from '../backoff.ts';
import { runOn, say } from '../facts/advice.ts';
import { lastingError } from '../facts/causes/failed-commands.ts';
import { redisLog } from '../facts/causes/redis-log.ts';
import { isFencedForGood, isStoppedForRoom } from '../facts/clients/admits-nobody.ts';
import { isStoppedByWatchdog } from '../facts/clients/turned-away.ts';
import { closedToWrites, isClosedToWrites } from '../facts/closed-to-writes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { type RedisView, redisUnitOn, type UnitView } from '../facts/observation.ts';
import { endedUnit, processEvidence } from '../facts/process-evidence.ts';
import { recordFile } from '../facts/programs/unit-folders.ts';
import { failedRepairs, isRepairOn, recentRepair } from '../facts/repairs.ts';
import { journalOf } from '../facts/replication/node-journal.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { worded } from '../facts/wording.ts';
import type { Advice } from '../reasons.ts';

export type Remedy =
  | { readonly kind: 'endScript' | 'makeRoom' | 'stopFull' | 'startRedis'; readonly node: string }
  | { readonly kind: 'fence'; readonly node: string; readonly method: 'stopRedis' }
  | EffectOf<'applyConfig'>;

/** Closes a primary that has restarted with less data while its failover waits: its writes would be given up. */
export function closingRemedy({ name, primary }: NodeFacts): Remedy | undefined {
  if (primary === undefined || isClosedToWrites(primary)) return undefined;
  return {
    kind: 'applyConfig',
    node: name,
    settings: closedToWrites,
    replicationLogin: false,
    mayPass: true,
  };
}

/**
 * Returns SCRIPT KILL as the remedy for a BUSY Redis, unless that has failed already because the script has written.
 */
export function scriptToEnd({ name, redis, memory }: NodeFacts): Remedy | undefined {
  const canEnd = redis.state === 'busy' && memory.scriptStays !== true;
  return canEnd ? { kind: 'endScript', node: name } : undefined;
}

/** Frees connections on a primary at maxclients that refuses writes until the controller or a replica can connect. */
export function maxclientsRemedy(group: GroupFacts, node: NodeFacts): Remedy | undefined {
  const { name, redis, host } = node;
  // safeguard: make-room
  const isStranded =
    redis.state === 'unusable' && host.state === 'answers' && host.lease?.isStranded === true;
  if (isStranded) return { kind: 'makeRoom', node: name };
  // safeguard: stop-full
  const needsRestart = isFencedForGood(group, node) && savesAllAtExit(group.status, node);
  return needsRestart ? { kind: 'stopFull', node: name } : undefined;
}

/** Whether a Redis that exits on SIGTERM comes back with all its data. One that fails to save an RDB does not exit. */
function savesAllAtExit({ internal }: Status, { name, host }: NodeFacts): boolean {
  const persistence = internal?.persistence?.find(({ node }) => node === name);
  const hasFirstAof = internal?.firstAofs?.some(({ node }) => node === name) === true;
  const isDiskFull = host.state === 'answers' && host.freeDataBytes === 0;
  return persistence?.isOn === true && persistence.mayExitUnsaved !== true && !hasFirstAof && !isDiskFull;
}

/** Whether its own host has stopped this Redis, for the controller to start it again at once. */
export const isStoppedByHost = (node: NodeFacts): boolean =>
  isStoppedByWatchdog(node) || (isStoppedForRoom(node) && endedUnit(node) !== undefined);

/** Chooses a Redis to start when no node can replace the dead primary, preferably that primary. */
export function redisToStart(
  { nodes, status, now }: GroupFacts,
  primary: NodeFacts,
  others: readonly NodeFacts[] = othersThan(nodes, primary),
): Remedy | undefined {
  // It must have failed or been fenced, not stopped by an operator. No start may overwrite another node's newer data.
  // If its host reports the primary's last save, its port may be unreachable: the node opens it to writes by itself.
  const down = [primary, ...others].filter(
    (node) =>
      hasUnitFailed(node) || isOursToStart({ status }, node) || (node === primary && hasSavedForHost(node)),
  );
  const node = down.find(({ name }) =>
    name === primary.name ? !mayWipeReplica(status, primary, others) : !wouldOverwrite(name, primary),
  );
  if (node === undefined || inBackoff(node, now)) return undefined;
  // safeguard: start-redis
  return { kind: 'startRedis', node: node.name };
}

/** True if the last primary has data but is now a replica of `name`, so starting `name` would overwrite that data. */
const wouldOverwrite = (name: string, { data, follows }: NodeFacts): boolean =>
  data !== undefined && data.keys > 0 && follows === name;

function hasCrashed(group: Pick<GroupFacts, 'status' | 'now' | 'wall'>, node: NodeFacts): boolean {
  if (!hasUnitFailed(node)) return false;
  // Not every failure is a crash: an operator's slow stop ends as `timeout`. That counts only after a start of ours.
  const isTimeout = redisUnitOn(node.host)?.result === 'timeout';
  return !isTimeout || recentRepair(group, { kind: 'crashedRedis', node: node.name }) !== undefined;
}

/** Whether the controller starts the Redis of this standby, now or after a backoff. */
export const willRestart = (group: GroupFacts, node: NodeFacts): boolean =>
  isRepairOn(group.spec, 'crashedRedis') && !node.isDrained && hasCrashed(group, node);

/** Says what the controller will do, or the operator must do, about a standby whose Redis has exited. */
export function standbyAdvice(group: GroupFacts, node: NodeFacts): Advice | undefined {
  if (group.whyIdle !== undefined || !willRestart(group, node)) return manualStartAdvice(group, node);
  if (failedRepairs(group, { kind: 'crashedRedis', node: node.name }) < 2)
    return worded({ why: 'It has crashed, and the controller starts it again.' });
  return worded(
    { why: 'It does not stay up, and the controller keeps starting it.' },
    redisLog(group.spec, node),
  );
}

function manualStartAdvice({ spec, status }: GroupFacts, node: NodeFacts): Advice | undefined {
  if (node.spec?.local === undefined) return howToStart(node);
  if (status.stoppedRedis?.includes(node.name)) return undefined;
  if (node.redis.state === 'refused' && node.host.state === 'answers' && node.host.redisUnit === undefined)
    return worded({
      why: `The controller cannot start it, because ${node.spec.local.directory} has no ${redisUnitOf(spec, node.name)}.`,
      step: 'Start it yourself.',
    });
  const start = howToStart(node);
  if (start === undefined || hasUnitFailed(node)) return start;
  return worded(
    { why: 'It was stopped cleanly (SHUTDOWN or SIGTERM), so the controller leaves it stopped.' },
    start,
  );
}

/**
 * True if Redis has exited with an error or a timeout, and systemd is not restarting it. A clean stop is no failure.
 */
function hasUnitFailed({ redis, host }: NodeFacts): boolean {
  const unit = redisUnitOn(host);
  // Its host can report a crash even while its port is unreachable.
  const hasExited = redis.state === 'refused' || (redis.state === 'silent' && unit?.state === 'failed');
  if (!hasExited || unit === undefined) return false;
  return unit.state === 'failed' || (unit.state === 'stopped' && unit.result !== 'success');
}

/** True if the controller must start this Redis: fencing stopped it, or it is a local one that has never run. */
export function isOursToStart({ status }: Pick<GroupFacts, 'status'>, node: NodeFacts): boolean {
  const isFenced = status.stoppedRedis?.includes(node.name) === true || isStoppedByHost(node);
  return (isFenced && endedUnit(node) !== undefined) || isNeverStarted(node);
}

export function firstStart({ nodes, now }: GroupFacts): Remedy | undefined {
  const node = nodes.find((one) => isNeverStarted(one) && !inBackoff(one, now));
  return node === undefined ? undefined : { kind: 'startRedis', node: node.name };
}

const inBackoff = ({ memory }: NodeFacts, now: number): boolean => backoffLeftMs(memory.redisStarts, now) > 0;

/**
 * True if starting the primary could destroy newer data: without an AOF it loads its last RDB, which replicas
 * then copy.
 */
function mayWipeReplica(status: Status, primary: NodeFacts, others: readonly NodeFacts[]): boolean {
  if (primary.lastSeen?.aofBytes !== undefined || hasSavedForHost(primary)) return false;
  const hasGuard = status.internal?.resyncGuard === 'Verified';
  // A replica behind the resync guard is safe. An unreachable one that was in sync is at risk: it may still be running.
  return others.some((node) => {
    const { data, follows, recorded } = node;
    if (hasGuard && isGuarded({ data })) return false;
    if (data !== undefined) return data.keys > 0 && follows === primary.name;
    return recorded?.inSync === true && !isKnownDown(node);
  });
}

/** The host stops Redis with SIGTERM, so one that has exited cleanly has a complete snapshot. */
function hasSavedForHost(node: NodeFacts): boolean {
  if (!isStoppedByHost(node) || processEvidence(node.host) !== 'stoppedCleanly') return false;
  if (isStoppedForRoom(node)) return true;
  const last = journalOf(node.host)?.at(-1);
  return node.memory.isPersistent ?? (last?.event === 'stop' && last.isClean);
}

/** A machine that has shut down closes no port, so its host's last report counts too. */
function isKnownDown({ redis, host, off, memory }: NodeFacts): boolean {
  if (redis.state === 'refused' || off !== undefined) return true;
  const { redisProcess, hostHeardAt = 0, redisHeardAt = 0 } = memory;
  const says = redis.state === 'silent' && hostHeardAt >= redisHeardAt ? redisProcess?.says : undefined;
  return says === 'crashed' || says === 'stoppedCleanly' || (says === 'stopping' && host.state === 'silent');
}

/** Says what the controller will do, or the operator must do, about a dead primary that no node can replace. */
export function startAdvice(
  { whyIdle, spec, status, nodes, now }: GroupFacts,
  primary: NodeFacts,
  remedy: Remedy | undefined,
  others: readonly NodeFacts[] = othersThan(nodes, primary),
): Advice | undefined {
  const willAct = whyIdle === undefined;
  const isRisky = mayWipeReplica(status, primary, others);
  const { redisStarts, redisHeardAt = 0 } = primary.memory;
  if (willAct && !isRisky && hasUnitFailed(primary) && (redisStarts?.at ?? 0) > redisHeardAt)
    return worded(
      { why: `Redis on ${primary.name} does not stay up, and the controller keeps starting it.` },
      redisLog(spec, primary),
    );
  const error = lastingError(primary, 'startRedis', now);
  if (willAct && error !== undefined) return worded({ why: `The start of Redis keeps failing: ${error}` });
  if (willAct && remedy !== undefined) return say`The controller starts Redis on ${remedy.node} again.`;
  const start = howToStart(primary);
  const why = 'A start may give up the writes since its last snapshot, because a replica may copy its data.';
  return start && isRisky && hasUnitFailed(primary) ? worded({ why }, start) : start;
}

/** Tells the operator how to start a Redis that has exited. It does not check whether the data on its disk is old. */
export function howToStart(node: NodeFacts): Advice | undefined {
  const { name, spec } = node;
  const unit = endedUnit(node);
  if (unit === undefined || isNeverStarted(node)) return undefined;
  // A local node has no systemd. Without its record file, Redis counts as never started, and the controller starts it.
  if (spec?.local !== undefined)
    return say`To have the controller start Redis on ${name} again, run: ${runOn(name, 'rm', recordFile(spec.local.directory, unit.name))}`;
  const why = `${unit.name} timed out. If it was loading its data, raise its TimeoutStartSec first.`;
  const step = say`To start Redis on ${name} with the data on its disk, run there: ${runOn(name, 'systemctl', 'start', unit.name)}`;
  return unit.result === 'timeout' ? worded({ why, step }) : step;
}

/** Explains a port that gives no answer, although its host reports that Redis's unit is active. */
export function whyRunningIsUnreachable(redis: RedisView, { name, isUntracked }: UnitView): string {
  if (isUntracked === true) return `${name} has no main PID, so systemd cannot tell whether Redis runs.`;
  return redis.state === 'silent' && redis.detail === undefined
    ? 'Its machine answers, so Redis hangs or a firewall drops its packets.'
    : `Yet ${name} is active there.`;
}

/** Advises on an unreachable standby. Its data comes from the primary, so a restart of Redis is safe to suggest. */
export function howToReach(
  { name, redis, host, spec }: NodeFacts,
  { primary }: NodeFacts,
): Advice | undefined {
  if ('isForeign' in redis) return undefined;
  const replicates = primary?.replicas.some(
    (one) =>
      one.host === spec?.redis.host &&
      one.port === spec.redis.port &&
      one.state === 'online' &&
      one.lagSeconds <= 2,
  );
  if (redis.state === 'silent' && replicates === true)
    return say`It was replicating a moment ago. If this lasts, check the network between the controller and ${name}.`;
  if (redis.state === 'silent' && host.state === 'silent')
    return say`Nor does its machine: switch it on, or look at its network.`;
  const unit = redisUnitOn(host);
  if (unit?.state !== 'running' || spec?.local !== undefined) return undefined;
  const why = whyRunningIsUnreachable(redis, unit);
  const restart = runOn(name, 'systemctl', 'restart', unit.name);
  if (unit.isUntracked === true)
    return worded({ why, step: say`If Redis has ended or hangs, run there: ${restart}` });
  if (redis.state === 'refused')
    return worded({ why, step: 'If this lasts, check bind, port and the firewall.' });
  if (redis.state !== 'silent' || redis.detail !== undefined) return undefined;
  const step = say`If it hangs, run there: ${restart}`;
  return worded({ why, step });
}

/**
 * True if Redis has not run since boot on a node with `spec.nodes[].local`, where the controller starts it,
 * not systemd.
 */
function isNeverStarted(node: NodeFacts): boolean {
  const unit = node.spec?.local === undefined ? undefined : endedUnit(node);
  return unit?.state === 'stopped' && unit.result === 'success' && unit.endedSeconds === undefined;
}
