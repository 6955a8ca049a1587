import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Status } from '../../crd/status.ts';
import { conditionOf } from '../facts/condition-of.ts';
import { isSame } from '../facts/is-same.ts';
import type { WriteBlock } from '../facts/observation.ts';
import { isOriginal } from '../facts/replication/restoring.ts';
import { epochOf } from '../facts/situation.ts';
import { lacksWrites } from '../report/downtime/figures.ts';
import { recordedRival } from '../report/unconnected.ts';
import { isPlanned } from '../transition/change.ts';
import { type Knowledge, type NodeRole, rolesOf } from './node-roles.ts';
import { type Reader, readersOf } from './readers.ts';

/**
 * Why writes may fail. `unconfirmed`: the primary was just promoted. `unavailable`: it is unreachable, or has a fault.
 */
export type WriteObstacle = WriteBlock | 'noPrimary' | 'unconfirmed' | 'unavailable';

export interface Routes {
  readonly spec: FailoverGroupSpec;
  readonly epoch: number;
  /** undefined: no node is the primary, or it is being replaced. */
  readonly primary: string | undefined;
  /**
   * The unreachable primary that is being replaced, for clients that must be given some node. Fencing keeps that safe.
   */
  readonly outgoing: string | undefined;
  /**
   * False if this controller cannot tell the primary. Clients then ask another one, and proxies keep their last result.
   */
  readonly isKnown: boolean;
  /** True if the primary may change in a moment, so that a client that asks now should wait. */
  readonly isInDoubt: boolean;
  /** undefined: the primary accepts writes, as far as this controller knows. Informational: no route depends on it. */
  readonly writeObstacle: WriteObstacle | undefined;
  /** Nodes seen as primaries at the same time as `primary` (split brain). They must not be taken for its successor. */
  readonly extraPrimaries: readonly string[];
  /** Every node but the primary. */
  readonly readers: readonly Reader[];
}

/**
 * Decides which nodes clients are sent to. `before` is the previous result. Clients stay with a primary, even
 * a failing one, until it is known to have lost that role or a failover is decided: they lose nothing by
 * trying a node with no successor.
 */
export function routesOf(knowledge: Knowledge, before?: Routes): Routes {
  const { spec, status, probe } = knowledge;
  const roles = rolesOf(knowledge);
  const hasRival = recordedRival(status) !== undefined;
  const knowsNothing = probe === undefined && (hasRival || status.currentPrimary === undefined);
  // Normally status names the primary. In these cases roles may change without status showing it, so the probes decide.
  const goesByRoles =
    knowledge.isStale === true ||
    hasRival ||
    spec.paused ||
    status.currentPrimary === undefined ||
    roles.some(({ view }) => view?.otherAgent === true);
  // safeguard: route-by-role
  const candidate =
    promotedTarget(status, roles, before) ?? incumbentPrimary(status, roles, { goesByRoles, before });
  const isKnown =
    !knowsNothing &&
    !(knowledge.isStale === true && isFencedAlone(roles, candidate ?? status.currentPrimary));
  const isMember = (node: string | undefined): boolean =>
    !roles.some(({ name, isForeign }) => name === node && isForeign);
  const ifSafe = (node: string | undefined): string | undefined =>
    isKnown && isMember(node) && !hasLostOnlyCopy(status, roles, node) ? node : undefined;
  const primary = ifSafe(candidate);
  return {
    spec,
    epoch: epochOf(status),
    primary,
    outgoing: candidate === undefined ? ifSafe(unreachablePrimary(knowledge, roles)) : undefined,
    isKnown,
    isInDoubt:
      knowsNothing || hasExited(roles, primary) || (probe === undefined && isMoving(status, primary)),
    writeObstacle: writeObstacle(
      roles.find(({ name }) => name === primary),
      status,
    ),
    extraPrimaries: extraPrimaries(roles, primary, before),
    readers: readersOf(knowledge, roles, primary, before?.readers).filter(({ name }) => isMember(name)),
  };
}

/** Returns `outgoing`. An old primary that answers is withheld: it would serve stale data and unreplicated Pub/Sub. */
function unreachablePrimary({ status, probe }: Knowledge, roles: readonly NodeRole[]): string | undefined {
  const node = roles.find(({ name }) => name === status.currentPrimary);
  const role = (probe === undefined ? node?.recorded : node?.view)?.role ?? 'unknown';
  return role === 'unknown' ? node?.name : undefined;
}

/**
 * True if the only node with data after a restore has restarted, and may have older data. Clients then get no primary.
 */
function hasLostOnlyCopy(
  { internal }: Status,
  roles: readonly NodeRole[],
  primary: string | undefined,
): boolean {
  const copy = internal?.onlyCopy;
  // The copy is the data from before the restore, and another node is the primary now, so clients do not depend on it.
  if (isOriginal(copy) && primary !== copy.node) return false;
  return roles.some(
    ({ name, view }) => name === copy?.node && view !== undefined && view.runId !== copy.runId,
  );
}

/** Returns the target of the running change once it is promoted. Status shows that only after the next probe. */
function promotedTarget(
  { transition, currentPrimary }: Status,
  roles: readonly NodeRole[],
  before: Routes | undefined,
): string | undefined {
  if (transition === undefined || transition.to === currentPrimary) return undefined;
  const { to, from, fromEpoch } = transition;
  if (before?.primary === to && before.epoch > fromEpoch) return to;
  // A switchover demotes before it promotes. If both are primaries, the target has only restarted, and was
  // not promoted.
  const isReplaced = !isPlanned(transition) || roleOf(roles, from) !== 'primary';
  return isReplaced && roleOf(roles, to) === 'primary' ? to : undefined;
}

/**
 * Returns the primary when no transition has promoted one. Normally that is the recorded one, or none during
 * a failover. If it has become a replica, the only other primary replaces it. With `goesByRoles`, that also
 * holds if it is unreachable.
 */
function incumbentPrimary(
  status: Status,
  roles: readonly NodeRole[],
  { goesByRoles, before }: { readonly goesByRoles: boolean; readonly before: Routes | undefined },
): string | undefined {
  const { transition, currentPrimary } = status;
  const inFailover = transition !== undefined && !isPlanned(transition) && transition.to !== currentPrimary;
  const isRouteCurrent = goesByRoles && before !== undefined && before.epoch >= epochOf(status);
  const last = (isRouteCurrent ? before.primary : undefined) ?? (inFailover ? undefined : currentPrimary);
  const lastNode = roles.find(({ name }) => name === last);
  const mayBePrimary = lastNode !== undefined && lastNode.role !== 'replica';
  if (!goesByRoles && (mayBePrimary || inFailover)) return last;
  if (lastNode?.role === 'primary') return last;
  // While `last` may still be a primary, neither a fenced node nor a known extra primary counts as its successor.
  // In a failover, a fenced node is the one that is being replaced.
  const isRuledOut = ({ name, isFenced }: NodeRole): boolean =>
    isFenced ? mayBePrimary || inFailover : mayBePrimary && before?.extraPrimaries.includes(name) === true;
  const [other, second] = roles.filter((node) => node.role === 'primary' && !isRuledOut(node));
  if (other !== undefined && second === undefined) return other.name;
  return mayBePrimary ? last : undefined;
}

const roleOf = (roles: readonly NodeRole[], node: string | undefined): NodeRole['role'] | undefined =>
  roles.find(({ name }) => name === node)?.role;

const isMoving = ({ transition }: Status, primary: string | undefined): boolean =>
  transition !== undefined && transition.to !== primary;

function extraPrimaries(roles: readonly NodeRole[], primary: string | undefined, before?: Routes): string[] {
  const isPrimaryUp = roleOf(roles, primary) === 'primary';
  const isExtra = ({ name, role }: NodeRole): boolean =>
    before?.extraPrimaries.includes(name) ? role !== 'replica' : role === 'primary' && isPrimaryUp;
  return roles.filter((node) => node.name !== primary && isExtra(node)).map(({ name }) => name);
}

/** True if the primary may be on the losing side of a partition: it refuses writes, and another may have taken over. */
const isFencedAlone = (roles: readonly NodeRole[], primary: string | undefined): boolean =>
  roles.some(({ name, isFenced }) => name === primary && isFenced) &&
  roles.some(({ name, role, isPortClosed }) => name !== primary && role !== 'replica' && !isPortClosed);

/**
 * Whether the primary's port is closed. False while a replica is linked to it: then it is closed only to the
 * controller.
 */
const hasExited = (roles: readonly NodeRole[], primary: string | undefined): boolean =>
  roles.some(({ name, role, isPortClosed }) => name === primary && role === 'unknown' && isPortClosed);

/**
 * Why writes would fail. An unreachable node counts as writable if it is known as primary and status shows no fault.
 */
function writeObstacle(primary: NodeRole | undefined, status: Status): WriteObstacle | undefined {
  if (primary === undefined || primary.view?.role === 'replica') return 'noPrimary';
  const { role, view, isFenced } = primary;
  if (view?.role === 'primary') return view.writeBlock ?? (isFenced ? 'replicas' : undefined);
  const isFaulty = conditionOf(status, 'PrimaryAvailable')?.status === 'False' || lacksWrites(status.outage);
  return role === 'primary' && !isFaulty ? undefined : 'unavailable';
}

/** The routes after an action that promoted `primary`. Only the next probe shows that it accepts writes. */
export function promotedRoutes(before: Routes, primary: string, epoch: number): Routes {
  const readers = before.readers.filter(({ name }) => name !== primary);
  const settled = { outgoing: undefined, isKnown: true, isInDoubt: false };
  return { ...before, ...settled, epoch, primary, writeObstacle: 'unconfirmed', readers };
}

/** Returns the replicas to offer to read-only clients that ask for no particular node. */
export const offeredReplicas = ({ readers }: Pick<Routes, 'readers'>): readonly string[] =>
  readers.filter(({ hasData, isAnnounced }) => hasData && isAnnounced).map(({ name }) => name);

/** Whether clients would find the same nodes. The epoch does not matter. */
export const areSameRoutes = (one: Routes, other: Routes): boolean =>
  one.spec === other.spec &&
  one.primary === other.primary &&
  isSame(offeredReplicas(one), offeredReplicas(other));
