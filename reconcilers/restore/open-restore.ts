import type { OnlyCopy, Restore, RestoreFailure } from '../../crd/requests/restore-request.ts';
import type { Status } from '../../crd/status.ts';
import { recordedPrimary } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isSidelined } from '../facts/replication/restoring.ts';
import { withOutcome } from '../facts/schedule-in-force.ts';
import { epochOf } from '../facts/situation.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { proofOfStop } from '../fencing/proofs.ts';
import { byPreference } from '../primary/choose-successor.ts';
import { hasExpired, isAnswered, withAnswer } from '../requests/accept.ts';
import { blocker } from '../requests/exclusions.ts';
import { hasRecentTimeout, holderAt } from './holders.ts';
import { lostCopy } from './only-copy.ts';
import { withResult } from './undo.ts';

type Placement = Pick<Restore, 'original' | 'to' | 'members' | 'bytes' | 'fromEpoch' | 'before'>;

const refusal = (message: string): RestoreFailure => ({ kind: 'Refused', message });

/**
 * Chooses the node that loads the backup (`to`), or returns why no restore may begin. `wanted` is the value
 * of `--node`.
 */
export function placement(group: GroupFacts, wanted: string | undefined): Placement | RestoreFailure {
  const { spec, status, nodes } = group;
  if (spec.paused) return refusal('The group is paused.');
  // Hide `status.restores`: this check runs again after the Prepare step, and the restore must not block itself.
  const otherWork = blocker({ ...group, status: { ...status, restores: undefined } }, 'restore');
  if (otherWork !== undefined) return refusal(otherWork.message);
  if (nodes.some(({ data }) => data?.otherAgent === true)) return refusal('A Sentinel monitors the group.');
  const lost = lostCopy(group);
  const choice = lost === undefined ? pickStandby(group, wanted) : pickAfterLostCopy(group, lost, wanted);
  if ('kind' in choice) return choice;
  const unreachable = nodes.find((node) => mayRunPrograms(group, node) && node.activeUnits === undefined);
  if (unreachable !== undefined)
    return refusal(
      `The host of ${unreachable.name} is unreachable, so its programs cannot be proved stopped.`,
    );
  return choice;
}

function pickStandby(group: GroupFacts, wanted: string | undefined): Placement | RestoreFailure {
  const { status, nodes } = group;
  const { name: from, primary } = recordedPrimary(group);
  const replicas = nodes.filter(({ inSyncWith }) => inSyncWith === from);
  const standbys = byPreference(group, replicas)
    .filter((node) => !node.isDrained)
    .map(({ name }) => name);
  const to = standbys.find((name) => name === (wanted ?? name));
  if (primary === undefined || to === undefined)
    return refusal(
      `A restore needs a standby that is in sync and not drained${wanted === undefined ? '' : `, and ${wanted} is not one`}. Such standbys now: ${standbys.join(', ') || 'none'}.`,
    );
  return {
    original: holderAt(from, primary),
    to,
    members: [from, ...replicas.map(({ name }) => name)],
    bytes: primary.usedMemoryBytes,
    fromEpoch: epochOf(status),
  };
}

/** Chooses the node after an earlier restore left the primary without a replica, and that primary crashed. */
function pickAfterLostCopy(
  group: GroupFacts,
  lost: OnlyCopy,
  wanted: string | undefined,
): Placement | RestoreFailure {
  const { node, runId, replicationId, before } = lost;
  // Use nodes whose data is in a backup ("sidelined"). The crashed node may have later writes, and loads only if asked.
  const members = group.nodes
    .filter(({ name, data }) => data !== undefined && (isSidelined(group.status, name) || name === wanted))
    .map(({ name }) => name);
  const to = members.find((name) => name === (wanted ?? name));
  if (to === undefined)
    return refusal(
      `Redis on ${wanted ?? 'the other nodes'} is unreachable, and must load the backup. To overwrite what ${node} has instead, add --node ${node}.`,
    );
  const original = { node, runId, replicationId };
  return { original, to, members, before, bytes: 0, fromEpoch: epochOf(group.status) };
}

export const mayRunPrograms = (group: GroupFacts, node: NodeFacts): boolean =>
  proofOfStop(node, group) === undefined;

/** Handles a new `understudy restore` request: begins it in `status.restores.open`, or records why it is refused. */
export function withRequestedRestore(group: GroupFacts): Status {
  const { status, overrides, now, wall } = group;
  if (overrides.restore === undefined) return status;
  const { time: request, backup, node, directory, supplier } = overrides.restore;
  const at = Date.parse(request);
  const known = status.restores;
  // Record a second request in `refused`, not in `last`: the CLI of the running restore waits for its result in `last`.
  if (known?.open !== undefined) {
    const asked = { request, at };
    const restores = withAnswer(group, { kind: 'restore', asked, known, begin: () => undefined });
    return withOutcome(status, 'restores', restores);
  }
  const lastAt = Date.parse(known?.last?.request ?? '');
  // Ignore a request that is no newer than the last one, unless a wrong clock has dated that one far ahead.
  const isOlder = at <= lastAt && !hasExpired(lastAt, group);
  if (hasExpired(at, group) || isOlder || isAnswered(known, request)) return status;
  const choice = placement(group, node);
  // Do not refuse yet if a node has only just timed out, since it may answer again. A later pass decides.
  if ('kind' in choice && hasRecentTimeout(group)) return status;
  const time = stamp(wall, now);
  if ('kind' in choice)
    return { ...status, restores: withResult(known, { request, completionTime: time, failure: choice }) };
  const open: Restore = {
    request,
    ...(backup === undefined ? {} : { backup }),
    ...(directory === undefined ? {} : { directory }),
    // A `supplier` is a CLI command that reads and writes the backups, because the controller cannot reach them.
    ...(supplier === undefined ? {} : { supplied: true, wantsAhead: true }),
    ...choice,
    startTime: time,
    step: 'Prepare',
    stepTime: time,
  };
  return { ...status, restores: { ...known, open } };
}
