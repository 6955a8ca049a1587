import type { NodeStatus } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { failedChecks } from '../facts/programs/failed-checks.ts';
import { isCrashLooping } from '../facts/programs/unit-failures.ts';
import { integrityOnRecord } from '../facts/replication/integrity.ts';
import { lagBytes } from '../facts/replication/replication-link.ts';
import { recordedState, unmanagedUnits } from '../fencing/units-set-up.ts';
import { holdsLostData, whyUnverified } from '../primary/stale-primary.ts';

/** The nodes as status shows them. `inSync` is updated only while the primary is alive and has lost no data. */
export function nodeStatuses(group: GroupFacts, current: string | undefined): NodeStatus[] {
  const primary = current === undefined ? undefined : nodeOf(group, current);
  return group.nodes.map((node) => {
    const inSync =
      primary === undefined || node.name === primary.name ? undefined : syncVerdict(group, node, primary);
    const failed = failedChecks(group, node);
    return {
      ...(node.host.state === 'answers' ? {} : unmanagedUnits(node.recorded)),
      ...picture(node),
      ...leaseOf(node, group.spec.failover.leaseSeconds),
      ...(node.hasOutsideReplica ? { outsideReplica: true } : {}),
      ...(node.runsOutsideUnit ? { redisOutsideUnit: true } : {}),
      ...(inSync === undefined ? {} : { inSync }),
      ...lagOf(node, primary),
      ...(failed.length === 0 ? {} : { failedChecks: failed }),
      ...integrityOnRecord(node.integrity, node.recorded?.integrity),
    };
  });
}

function syncVerdict(group: GroupFacts, node: NodeFacts, primary: NodeFacts): boolean | undefined {
  const before = node.recorded?.inSync;
  if (primary.primary === undefined) return before;
  if (node.inSyncWith === primary.name) return true;
  // The primary lost data that this replica still has. It stays recorded as in sync, so that it can take over.
  if (before === true && holdsLostData(group, node, primary)) return true;
  if (whyUnverified(group, primary) !== undefined) return before;
  return before === undefined ? undefined : false;
}

/** While the primary is gone, the last known lag stays: it decides whether the replica may take over. */
function lagOf(
  { name, replica, recorded }: NodeFacts,
  primary: NodeFacts | undefined,
): Pick<NodeStatus, 'lagBytes'> {
  const view = primary?.primary;
  if (view === undefined && name !== primary?.name)
    return recorded?.lagBytes === undefined ? {} : { lagBytes: recorded.lagBytes };
  if (view === undefined || replica?.replicationId !== view.replicationId) return {};
  return { lagBytes: lagBytes(replica, view) };
}

/** The last report of its watch: while the host is silent, the end of the lease is counted from it. */
function leaseOf({ host, memory, recorded }: NodeFacts, leaseSeconds: number): Pick<NodeStatus, 'lease'> {
  if (host.state !== 'answers') return recorded?.lease === undefined ? {} : { lease: recorded.lease };
  if (host.lease === undefined) return {};
  const { state, refusesAll, killAfterSeconds } = host.lease;
  const last = state === 'absent' ? 0 : (recorded?.lease?.seconds ?? 0);
  // Until a look has announced a shorter lease to the node, the longer one lasts there.
  const announced = memory.leaseTold === leaseSeconds ? leaseSeconds : Math.max(leaseSeconds, last);
  const refusal = refusesAll === true ? { refusesAll } : {};
  const kill = killAfterSeconds === undefined ? {} : { killAfterSeconds };
  return { lease: { state, seconds: leaseSeconds > 0 ? announced : last, ...refusal, ...kill } };
}

function picture(node: NodeFacts): NodeStatus {
  const { name, redis, host, data, replica } = node;
  const units =
    host.state === 'answers' && host.units.length > 0
      ? {
          units: host.units.map((unit) => ({
            name: unit.name,
            state: isCrashLooping(node, unit.name) ? 'crashLooping' : recordedState(unit),
          })),
        }
      : {};
  if (data === undefined) return { name, role: 'unknown', reachable: false, reason: redis.state, ...units };
  return {
    name,
    role: data.role,
    reachable: true,
    ...(replica === undefined ? {} : { linkStatus: replica.link }),
    ...(replica?.lastIoSeconds === undefined ? {} : { lastIoSecondsAgo: replica.lastIoSeconds }),
    usedMemoryBytes: data.usedMemoryBytes,
    ...units,
  };
}
