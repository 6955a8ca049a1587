/**
 * Changes the Redis password without downtime, in two phases. In the first (`status.newPassword`), every node accepts
 * the new password before the secret changes, so that no crash locks the controller out. The second
 * (`status.passwordRotation`) follows the change of the secret: replicas switch passwords, and the old one is revoked.
 */

import type { NewPassword } from '../../../crd/requests/password-request.ts';
import type { Status } from '../../../crd/status.ts';
import type { Effect } from '../../action.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { groupUser } from '../../facts/redis-command.ts';
import { observedMs } from '../../facts/time/observed-time.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { hasExpired } from '../../requests/accept.ts';
import { blocker, mayStart, works } from '../../requests/exclusions.ts';
import { firstPasswordActions, needsFirstPassword } from './first-password.ts';

const stepTimeoutMs = 20_000;

/** Returns the node's reply to the current step. It is only in memory: a new controller harmlessly asks again. */
function replyOf({ memory: { newPassword: reply } }: NodeFacts, { hash, step }: NewPassword) {
  return reply?.hash === hash && reply.isAccepted === (step === 'Adding') ? reply : undefined;
}

const isRunning = ({ step }: NewPassword): boolean => step === 'Adding' || step === 'Removing';

/** Advances `status.newPassword`: Adding, Added, InUse. A failure or a cancellation leads to Removing, then Removed. */
export function withNewPassword(group: GroupFacts): Status {
  const { status, overrides, now, wall } = group;
  const { newPassword: known, ...rest } = status;
  const request = overrides.newPassword;
  const isRequested = ({ hash }: NewPassword): boolean => request?.hash === hash;
  // The next request must not displace a password that is about to be written to the secret.
  const isAwaited = ({ step }: NewPassword): boolean =>
    step === 'Added' && works.password.isRunning(status, group);
  if (known !== undefined && (isRunning(known) || isRequested(known) || isAwaited(known))) {
    const next = nextStep(group, known);
    return next === undefined
      ? status
      : { ...rest, newPassword: { ...known, ...next, stepTime: stamp(wall, now) } };
  }
  if (request === undefined || hasExpired(request.at, group)) return known === undefined ? status : rest;
  const message = whyNotRotate(group);
  const first =
    message === undefined ? ({ step: 'Adding' } as const) : ({ step: 'Removed', message } as const);
  return { ...rest, newPassword: { hash: request.hash, stepTime: stamp(wall, now), ...first } };
}

function whyNotRotate(group: GroupFacts): string | undefined {
  const { spec, nodes } = group;
  if (spec.redis.auth === undefined) return 'Redis has no password in this group (spec.redis.auth).';
  if (spec.paused) return 'The group is paused.';
  const unreachable = nodes.find(({ data }) => data === undefined);
  const running = blocker(group, 'password', 'refused');
  return running?.message ?? (unreachable && `Redis on ${unreachable.name} is unreachable.`);
}

function nextStep(group: GroupFacts, known: NewPassword): Partial<NewPassword> | undefined {
  const { nodes, overrides, status, wall } = group;
  const { step, hash, stepTime } = known;
  if (step === 'Removed' || step === 'InUse') return undefined;
  if (step === 'Added' && status.passwordRotation !== undefined) return { step: 'InUse' };
  const pending = nodes.find((node) => replyOf(node, known) === undefined);
  const hasTimedOut = observedMs(group, instantOf(wall, stepTime)) > stepTimeoutMs;
  if (step === 'Removing') return pending === undefined || hasTimedOut ? { step: 'Removed' } : undefined;
  if (overrides.newPassword?.hash === hash && overrides.newPassword.isCancelled)
    return { step: 'Removing', message: 'The request was cancelled.' };
  // Only a cancellation removes an added password: the secret may have changed where the controller cannot see it yet.
  if (step === 'Added') return undefined;
  for (const node of nodes) {
    const refusal = replyOf(node, known)?.refusal;
    if (refusal !== undefined)
      return { step: 'Removing', message: `Redis on ${node.name} does not take a new password: ${refusal}` };
  }
  if (pending === undefined) return { step: 'Added' };
  const message = `Redis on ${pending.name} did not take the new password within ${stepTimeoutMs / 1000} s.`;
  return hasTimedOut ? { step: 'Removing', message } : undefined;
}

export function newPasswordActions({ nodes, status: { newPassword: known } }: GroupFacts): Effect[] {
  if (known === undefined || !isRunning(known)) return [];
  const { hash, step } = known;
  return nodes
    .filter((node) => node.data !== undefined && replyOf(node, known) === undefined)
    .map(({ name }) => ({ kind: 'setPasswordHash', node: name, hash, isAccepted: step === 'Adding' }));
}

type Nodes = readonly NodeFacts[];

// `data.password` says which passwords a Redis accepts: only the old one (`former`), the old and the new one
// (`both`), the new one and others that the controller never had (`accepted`), or only the new one (`only`).
const nodesOnOldPassword = (nodes: Nodes): NodeFacts[] =>
  nodes.filter((node) => node.data?.password === 'former' && !needsFirstPassword(node));

export const hasExtraPassword = ({ data }: NodeFacts): boolean =>
  data?.password === 'both' || data?.password === 'accepted';

/** True if every node accepts the new password, and has it in `masterauth`. */
const isAdopted = (nodes: Nodes): boolean =>
  nodes.every(({ data }) => data?.password !== undefined && data.replicationLogin === 'right');

/**
 * Computes `status.passwordRotation`, which lasts from the first node seen with the old password until none accepts it.
 * So even a controller without the old password knows of it. Passwords that we never had are left to the operator.
 */
export function passwordRotation(group: GroupFacts): Status['passwordRotation'] {
  const { status, nodes, now, wall } = group;
  const rotation = status.passwordRotation;
  // A node may return with a password that the primary has revoked. No client uses it, so it gets no grace period.
  const isRevoked = nodes.some(
    ({ name, data }) => name === status.currentPrimary && data?.password === 'only',
  );
  const started = { startTime: stamp(wall, now), ...(isRevoked && { formerUntil: stamp(wall, now) }) };
  if (nodesOnOldPassword(nodes).length > 0) {
    const continues = rotation !== undefined && (rotation.formerUntil === undefined || isRevoked);
    return continues ? rotation : started;
  }
  if (rotation === undefined)
    return nodes.some(({ data }) => data?.password === 'both') ? started : undefined;
  if (isOldPasswordGone(nodes) && disconnects(group).length === 0) return undefined;
  if (rotation.formerUntil !== undefined || !isAdopted(nodes)) return rotation;
  return { ...rotation, formerUntil: stamp(wall, now + keepFormerMs(group)) };
}

const isOldPasswordGone = (nodes: Nodes): boolean =>
  nodes.every((node) => node.data !== undefined && !hasExtraPassword(node));

/**
 * Disconnects clients after `rotate-password --finish`, so that any with the old password fails now, not in a failover.
 */
function disconnects({ nodes, status, overrides }: GroupFacts): Effect[] {
  const rotation = status.passwordRotation?.startTime;
  if (rotation === undefined || overrides.endFormerOf !== rotation) return [];
  return nodes
    .filter(({ memory }) => memory.disconnectedFor !== rotation)
    .map(({ name }) => ({ kind: 'disconnectClients', node: name, rotation }));
}

const keepFormerMs = ({ spec }: GroupFacts): number => (spec.redis.auth?.keepFormerSeconds ?? 0) * 1000;

function isRevokeDue(group: GroupFacts): boolean {
  const { startTime, formerUntil } = group.status.passwordRotation ?? {};
  if (startTime !== undefined && group.overrides.endFormerOf === startTime) return true;
  return (
    keepFormerMs(group) === 0 ||
    (formerUntil !== undefined && instantOf(group.wall, formerUntil) <= group.now)
  );
}

/** Returns the node whose passwords the others need during a rotation: the primary, unless it has only the new one. */
export function previousPasswordSource({ nodes, status }: GroupFacts): NodeFacts | undefined {
  const holders = nodes.filter(hasExtraPassword);
  return holders.find(({ name }) => name === status.currentPrimary) ?? holders[0];
}

/** Returns the nodes that have joined or restarted without the previous password, while clients may still use it. */
export function nodesWithoutPrevious(group: GroupFacts): NodeFacts[] {
  const { nodes, spec, status } = group;
  if (status.passwordRotation === undefined || isRevokeDue(group) || isOldPasswordGone(nodes)) return [];
  const digestsOn = (node: NodeFacts | undefined) => node?.data?.users?.[groupUser(spec)]?.passwords;
  const wanted = digestsOn(previousPasswordSource(group));
  return nodes.filter((node) => {
    if (!hasExtraPassword(node)) return node.data?.password === 'only';
    // Its other password may be an even earlier one.
    const own = digestsOn(node);
    return Array.isArray(wanted) && Array.isArray(own) && wanted.some((digest) => !own.includes(digest));
  });
}

function shares(group: GroupFacts): Effect[] {
  const from = previousPasswordSource(group)?.name;
  if (from === undefined) return [];
  return nodesWithoutPrevious(group).map(({ name }) => ({
    kind: 'rotatePassword',
    node: name,
    stage: 'share',
    from,
  }));
}

/** Plans the next stage of a rotation, in an order in which replication never uses a password that its peer refuses. */
export function rotationActions(group: GroupFacts): Effect[] {
  const { nodes, status } = group;
  const rotate = (stage: 'accept' | 'retire') => (node: NodeFacts) =>
    ({ kind: 'rotatePassword', node: node.name, stage }) as const;
  if (nodes.some(needsFirstPassword)) return firstPasswordActions(group);
  const outdatedNodes = nodesOnOldPassword(nodes);
  // First every reachable node accepts both passwords. Then redis-config.ts updates `masterauth`.
  if (outdatedNodes.length > 0) return outdatedNodes.map(rotate('accept'));
  if (isOldPasswordGone(nodes)) return disconnects(group);
  if (!isRevokeDue(group)) return shares(group);
  // Revoke the old password once every `masterauth` is new, and `keepFormerSeconds` has passed since (`formerUntil`).
  if (status.passwordRotation === undefined || !isAdopted(nodes)) return [];
  return mayStart(group, 'revokePassword') ? nodes.filter(hasExtraPassword).map(rotate('retire')) : [];
}

/** Whether the replicas' `masterauth` may change to the new password: no reachable node still refuses it. */
export function mayUpdateLogin(nodes: Nodes, { primary }: NodeFacts): boolean {
  return primary !== undefined && nodes.every(({ data }) => data?.password !== 'former');
}
