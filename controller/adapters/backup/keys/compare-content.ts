import { isDeepStrictEqual } from 'node:util';
import type { ContentResult } from '../../../../reconcilers/lineage/content.ts';
import type { BulkReply } from '../../../ports/direct-client.ts';
import type { ComparisonRequest, GroupNode } from '../../../ports/group-nodes.ts';
import { fromPayload, hasOnlyExpiredFields, isSameValue } from '../rdb/stored-value.ts';
import { LiveKeys } from './live-keys.ts';
import { relativeSlackMs } from './live-primary.ts';

/**
 * Compares a disconnected replica with its primary, and stops at the first difference. It uses SCAN and DUMP,
 * since such a replica refuses PSYNC. Memory holds one batch of values. Rejects if a server refuses a command
 * or has restarted.
 */
export async function compareContent(
  replicaNode: Pick<GroupNode, 'direct' | 'bulk'>,
  primaryNode: GroupNode,
  { replicaRunId, primaryRunId, isPromoted, signal }: ComparisonRequest,
): Promise<ContentResult> {
  const [replica, primary] = [new LiveKeys(replicaNode, signal), new LiveKeys(primaryNode, signal)];
  try {
    const counts = await Promise.all([replica.open(replicaRunId), primary.open(primaryRunId)]);
    // Different key counts prove a difference, unless hash fields have TTLs: a replica still counts a fully
    // expired hash.
    const mayBeEqual = replica.hasExpiringHashes || primary.hasExpiringHashes || haveSameCounts(...counts);
    // With `isPromoted` the replica is a primary by now. Its keys keep changing, so it counts as different unread.
    const found = isPromoted !== true && mayBeEqual ? await firstDifference(replica, primary) : 'other';
    if (found !== undefined) {
      // If the primary has run no write since it started, it restarted with other data. A standby may then replace it.
      const isPrimaryUnchanged = !(await primary.hasRunWrites());
      const nameBytes = await meanNameBytes(replica).catch(() => undefined);
      return {
        state: 'different',
        isPrimaryUnchanged,
        ...(found === 'missingKey' && { lacksKey: true }),
        ...(nameBytes !== undefined && { nameBytes }),
      };
    }
    // Check the run IDs again, in case a server restarted during the comparison.
    await Promise.all([replica.open(replicaRunId), primary.open(primaryRunId)]);
    return { state: 'equal' };
  } finally {
    replica.close();
    primary.close();
  }
}

const sampledKeys = 200;

/** Samples the length of key names. It tells how much the deletions of expired keys have added to an AOF. */
async function meanNameBytes(server: LiveKeys): Promise<number | undefined> {
  const all: Buffer[] = [];
  const expiring: Buffer[] = [];
  for (const database of server.databases) {
    const keys: Buffer[] = [];
    await server.select(database);
    for await (const batch of server.scan()) if (keys.push(...batch) >= sampledKeys) break;
    if (keys.length === 0) continue;
    const times = await server.read('PTTL', keys);
    all.push(...keys);
    expiring.push(...keys.filter((_, at) => times[at] !== ':-1'));
  }
  const names = expiring.length > 0 ? expiring : all;
  return names.length === 0 ? undefined : Buffer.concat(names).length / names.length;
}

const haveSameCounts = (one: ReadonlyMap<number, number>, other: ReadonlyMap<number, number>): boolean =>
  [...one.keys(), ...other.keys()].every(
    (database) => (one.get(database) ?? 0) === (other.get(database) ?? 0),
  );

async function firstDifference(
  replica: LiveKeys,
  primary: LiveKeys,
): Promise<'missingKey' | 'other' | undefined> {
  if (!isDeepStrictEqual(await replica.libraries(), await primary.libraries())) return 'other';
  for (const database of new Set([...replica.databases, ...primary.databases])) {
    await Promise.all([replica.select(database), primary.select(database)]);
    for await (const keys of replica.scan()) {
      const unequalKeys = await diffTwice(keys, replica, primary);
      if (unequalKeys.length > 0)
        return (await primary.read('EXISTS', unequalKeys)).includes(':0') ? 'missingKey' : 'other';
    }
    // Check the other direction too: a key that only the primary has may mean that the primary has lost a deletion.
    for await (const keys of primary.scan()) {
      const existsReplies = await replica.read('EXISTS', keys);
      const absentKeys = keys.filter((_, at) => existsReplies[at] === ':0');
      if ((await diffTwice(absentKeys, replica, primary)).length > 0) return 'other';
    }
  }
  return undefined;
}

/** Returns the keys that differ twice in a row. Once is not enough: a key may expire between the two servers' reads. */
async function diffTwice(keys: readonly Buffer[], replica: LiveKeys, primary: LiveKeys): Promise<Buffer[]> {
  return differing(await differing(keys, replica, primary), replica, primary);
}

async function differing(keys: readonly Buffer[], replica: LiveKeys, primary: LiveKeys): Promise<Buffer[]> {
  if (keys.length === 0) return [];
  const [own, theirs] = await Promise.all([replica.values(keys), primary.values(keys)]);
  const slackMs = own.isRelative || theirs.isRelative ? relativeSlackMs : 0;
  // A match allows a resync, so a field counts as expired only if the clocks of both servers agree on that.
  const now = Math.min(replica.now, primary.now);
  return keys.filter((_, at) => {
    if (isAbsent(own.payloads[at], now) && isAbsent(theirs.payloads[at], now)) return false;
    const [one = -1, other = -1] = [own.expiries[at], theirs.expiries[at]];
    const hasSameExpiry = one < 0 || other < 0 ? one === other : Math.abs(one - other) <= slackMs;
    return !hasSameExpiry || !isSamePayload(own.payloads[at], theirs.payloads[at], now);
  });
}

const isAbsent = (payload: BulkReply | undefined, now: number): boolean =>
  payload === null || (payload instanceof Buffer && hasOnlyExpiredFields(fromPayload(payload), now));

function isSamePayload(one: BulkReply | undefined, other: BulkReply | undefined, now: number): boolean {
  if (!(one instanceof Buffer && other instanceof Buffer)) return false;
  return isSameValue(fromPayload(one), fromPayload(other), now);
}
