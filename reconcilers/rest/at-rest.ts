import type { Status } from '../../crd/status.ts';
import { isStandbyReady } from '../facts/condition-of.ts';
import type { NodeObservation } from '../facts/observation.ts';
import { isInSync } from '../facts/replication/replication-link.ts';
import type { Situation } from '../facts/situation.ts';
import type { Decision } from '../reconcile.ts';
import { isIdle } from '../requests/exclusions.ts';

/** Whether a full pass found the group healthy and converged, with no request, no recorded work and nothing to wait for. */
export function isAtRest(situation: Situation, decision: Decision): boolean {
  const { spec, overrides, problem, now } = situation;
  const { verdict, actions, status, lookAgainInMs } = decision;
  return (
    actions.length === 0 &&
    lookAgainInMs === undefined &&
    verdict.settled &&
    problem === undefined &&
    Object.keys(overrides).length === 0 &&
    // The age of a heartbeat is an input that grows by itself.
    spec.units.every(({ heartbeat }) => heartbeat === undefined) &&
    isHealthy(spec, status) &&
    isIdle({ status, now }) &&
    status.failedAttempt === undefined &&
    // The end of a collapse depends on the key count, which may differ between probes at rest.
    status.keyCollapse === undefined &&
    (status.notices?.outbox ?? []).length === 0 &&
    hasMargins(situation)
  );
}

const isHealthy = (spec: Situation['spec'], { conditions = [], findings }: Status): boolean =>
  isStandbyReady(spec, { conditions, findings }) &&
  conditions.every(
    ({ type, status }) => type === 'FailoverReady' || status === (type === 'Paused' ? 'False' : 'True'),
  );

/** Whether every value that may differ between two probes at rest is on the healthy side of its limit. */
export function hasMargins({ spec, status, observation: { nodes } }: Situation): boolean {
  const primary = nodes.find(({ name }) => name === status.currentPrimary)?.redis;
  if (primary?.state !== 'answers' || primary.role !== 'primary') return false;
  if (!primary.replicas.every(({ lagSeconds }) => isRecent(lagSeconds))) return false;
  return nodes.every((node) => {
    const { redis } = node;
    if (redis.state !== 'answers' || !hasRoom(node, redis.usedMemoryBytes)) return false;
    if (redis.role === 'primary') return redis === primary;
    return isRecent(redis.lastIoSeconds) && isInSync(redis, primary, spec.failover);
  });
}

/** Primary and replica exchange a PING and an acknowledgement every second. */
const isRecent = (seconds: number | undefined): boolean => seconds === 0 || seconds === 1;

function hasRoom({ host }: NodeObservation, bytes: number): boolean {
  if (host.state !== 'answers') return host.state === 'none';
  return host.freeDiskBytes === undefined || host.freeDiskBytes >= bytes;
}
