import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Status } from '../../crd/status.ts';
import { conditionOf } from '../facts/condition-of.ts';
import { isSame } from '../facts/is-same.ts';
import type { WriteBlock } from '../facts/observation.ts';
import { isOriginal } from '../facts/replication/restoring.ts';
import { epochOf } from '../facts/situation.ts';
import { lacksWrites } from '../report/downtime/faults.ts';
import { recordedRival } from '../report/unconnected.ts';
import { isPlanned } from '../transition/change.ts';
import { type Knowledge, type NodeRole, rolesOf } from './node-roles.ts';
import { type Reader, readersOf } from './readers.ts';

/** unconfirmed: it was just promoted. unavailable: it is unreachable, or status has a fault. */
export type WriteObstacle = WriteBlock | 'noPrimary' | 'unconfirmed' | 'unavailable';

/** Where the clients of a group go. */
export interface Routes {
  readonly spec: FailoverGroupSpec;
  readonly epoch: number;
  /** undefined: no node is the primary, or it is being replaced. */
  readonly primary: string | undefined;
  /** The primary that is being replaced, while it is unreachable. Its fences protect a client that must be given a node. */
  readonly outgoing: string | undefined;
  /** False: this controller does not know. Clients ask another one, and proxies keep their last answer. */
  readonly isKnown: boolean;
  /** Another primary may follow in a moment, so a client that asks now does well to wait for it. */
  readonly isInDoubt: boolean;
  /** undefined: the primary accepts writes, as far as this controller knows. Informational: no route depends on it. */
  readonly writeObstacle: WriteObstacle | undefined;
  /** Nodes that were primaries beside it, and so did not take over from it. */
  readonly extraPrimaries: readonly string[];
  /** Every node but the primary. */
  readonly readers: readonly Reader[];
}

/**
 * The only rule for routing. A primary stays named until it is known not to be the primary, or a failover has been decided.
 * Its health has no say: a client loses nothing by trying a node that has no successor. `before`: the previous answer.
 */
export function routesOf(known: Knowledge, before?: Routes): Routes {
  const { spec, status, probe } = known;
  const roles = rolesOf(known);
  const hasRival = recordedRival(status) !== undefined;
  const isBlind = probe === undefined && (hasRival || status.currentPrimary === undefined);
  // Roles may have changed without an entry in this record.
  const goesByRoles =
    known.isStale === true ||
    hasRival ||
    spec.paused ||
    status.currentPrimary === undefined ||
    roles.some(({ view }) => view?.otherAgent === true);
  // safeguard: route-by-role
  const found =
    promotedTarget(status, roles, before) ?? standingPrimary(status, roles, { goesByRoles, before });
  const isKnown = !isBlind && !(known.isStale === true && isFencedAlone(roles, found));
  const isMember = (node: string | undefined): boolean =>
    !roles.some(({ name, isForeign }) => name === node && isForeign);
  const ifSafe = (node: string | undefined): string | undefined =>
    isKnown && isMember(node) && !hasLostOnlyCopy(status, roles, node) ? node : undefined;
  const primary = ifSafe(found);
  return {
    spec,
    epoch: epochOf(status),
    primary,
    outgoing: found === undefined ? ifSafe(unreachablePrimary(known, roles)) : undefined,
    isKnown,
    isInDoubt: isBlind || hasExited(roles, primary) || (probe === undefined && isMoving(status, primary)),
    writeObstacle: writeObstacle(
      roles.find(({ name }) => name === primary),
      status,
    ),
    extraPrimaries: extraPrimaries(roles, primary, before),
    readers: readersOf(known, roles, primary, before?.readers).filter(({ name }) => isMember(name)),
  };
}

/** The recorded primary, if unreachable. One that answers would silently serve old data, or messages that stay local. */
function unreachablePrimary({ status, probe }: Knowledge, roles: readonly NodeRole[]): string | undefined {
  const node = roles.find(({ name }) => name === status.currentPrimary);
  const role = (probe === undefined ? node?.recorded : node?.view)?.role ?? 'unknown';
  return role === 'unknown' ? node?.name : undefined;
}

/** A restore has left the data on one node, and that has restarted, perhaps with older data. */
function hasLostOnlyCopy(
  { internal }: Status,
  roles: readonly NodeRole[],
  primary: string | undefined,
): boolean {
  const copy = internal?.onlyCopy;
  // A third node has taken over.
  if (isOriginal(copy) && primary !== copy.node) return false;
  return roles.some(
    ({ name, view }) => name === copy?.node && view !== undefined && view.runId !== copy.runId,
  );
}

/** The target of the open change, once it is the primary. Status says so only after the next probe. */
function promotedTarget(
  { transition, currentPrimary }: Status,
  roles: readonly NodeRole[],
  before: Routes | undefined,
): string | undefined {
  if (transition === undefined || transition.to === currentPrimary) return undefined;
  const { to, from, fromEpoch } = transition;
  if (before?.primary === to && before.epoch > fromEpoch) return to;
  // In a planned change, both are primaries only if the target has restarted.
  const isReplaced = !isPlanned(transition) || roleOf(roles, from) !== 'primary';
  return isReplaced && roleOf(roles, to) === 'primary' ? to : undefined;
}

function standingPrimary(
  status: Status,
  roles: readonly NodeRole[],
  { goesByRoles, before }: { readonly goesByRoles: boolean; readonly before: Routes | undefined },
): string | undefined {
  const { transition, currentPrimary } = status;
  const isReplaced = transition !== undefined && !isPlanned(transition) && transition.to !== currentPrimary;
  const isNewer = goesByRoles && before !== undefined && before.epoch >= epochOf(status);
  const last = (isNewer ? before.primary : undefined) ?? (isReplaced ? undefined : currentPrimary);
  const named = roles.find(({ name }) => name === last);
  const stands = named !== undefined && named.role !== 'replica';
  if (!goesByRoles && (stands || isReplaced)) return last;
  if (named?.role === 'primary') return last;
  const [other, second] = roles.filter(
    ({ name, role, isFenced }) =>
      role === 'primary' && !(stands && (isFenced || before?.extraPrimaries.includes(name))),
  );
  if (other !== undefined && second === undefined) return other.name;
  return stands ? last : undefined;
}

const roleOf = (roles: readonly NodeRole[], node: string | undefined): NodeRole['role'] | undefined =>
  roles.find(({ name }) => name === node)?.role;

const isMoving = ({ transition }: Status, primary: string | undefined): boolean =>
  transition !== undefined && transition.to !== primary;

function extraPrimaries(roles: readonly NodeRole[], primary: string | undefined, before?: Routes): string[] {
  const isBeside = roleOf(roles, primary) === 'primary';
  const isExtra = ({ name, role }: NodeRole): boolean =>
    before?.extraPrimaries.includes(name) ? role !== 'replica' : role === 'primary' && isBeside;
  return roles.filter((node) => node.name !== primary && isExtra(node)).map(({ name }) => name);
}

/** The losing side of a network partition: its fence refuses writes, and another node may have taken over. */
const isFencedAlone = (roles: readonly NodeRole[], primary: string | undefined): boolean =>
  roles.some(({ name, isFenced }) => name === primary && isFenced) &&
  roles.some(({ name, role, isPortClosed }) => name !== primary && role !== 'replica' && !isPortClosed);

/** Whether the primary's port is closed. False while a replica is linked to it: then it is closed only to the controller. */
const hasExited = (roles: readonly NodeRole[], primary: string | undefined): boolean =>
  roles.some(({ name, role, isPortClosed }) => name === primary && role === 'unknown' && isPortClosed);

/** Why writes would fail. Without a reply, a linked replica or the record must show a primary, and status no fault. */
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

/** The replicas for readers who name no node. */
export const offeredReplicas = ({ readers }: Pick<Routes, 'readers'>): readonly string[] =>
  readers.filter(({ hasData, isAnnounced }) => hasData && isAnnounced).map(({ name }) => name);

/** Whether clients would find the same nodes. The epoch does not matter. */
export const areSameRoutes = (one: Routes, other: Routes): boolean =>
  one.spec === other.spec &&
  one.primary === other.primary &&
  isSame(offeredReplicas(one), offeredReplicas(other));
