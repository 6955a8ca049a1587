/** Returns a group's servers to ordinary replication, as a controller does when the group is deleted. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../../../../reconcilers/facts/group-facts.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { isGuarded } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import { releaseGuard } from '../../../../reconcilers/plan/admission.ts';
import { restoredSettings } from '../../../../reconcilers/plan/settings/apply-imposed.ts';
import { unsavedDetail } from '../../../../reconcilers/plan/settings/config-files.ts';
import { isManaged } from '../../../../reconcilers/plan/settings/imposed-settings.ts';
import { monotonicClock } from '../../../adapters/time/monotonic-clock.ts';
import { inOrder } from '../../../loop/execute/outcomes.ts';
import { persist } from '../../../loop/execute/persist.ts';
import { probeForRelease, releaseNodes } from '../../../loop/pass/release-nodes.ts';
import { removeAllWatchdogs } from '../../../loop/pass/retire.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { type NodeSource, usingNodes } from '../../operations/connect-nodes.ts';
import type { ChangeFlags } from './changes.ts';

/** How long a running controller gets to release the servers of a deleted group (ms). */
const controllerMs = 10_000;

const usingServers = <T>(
  source: NodeSource,
  status: Status,
  use: (nodes: ReadonlyMap<string, GroupNode>, probe: () => Promise<GroupFacts>) => Promise<T>,
): Promise<T> =>
  usingNodes(
    source,
    (connected) => {
      const nodes = new Map(connected.map((node) => [node.name, node]));
      return use(nodes, () => probeForRelease({ group: source.group, nodes, status }, Date.now()));
    },
    { status },
  );

const namesOf = (nodes: readonly NodeFacts[]): string => nodes.map(({ name }) => name).join(', ');

const isUnreleased = (group: GroupFacts, node: NodeFacts): boolean =>
  node.data !== undefined &&
  (isGuarded(node) || Object.keys(restoredSettings(group, node, 'released')).length > 0);

export interface Releasable {
  readonly primary: string;
  /** To release the servers with. It names no primary if they have nothing of a controller's. */
  readonly status: Status;
}

/** Throws UnderstudyError if the servers still need a controller. */
export function checkReleasable(source: NodeSource, status: Status): Promise<Releasable> {
  return usingServers(source, status, async (_, probe) => {
    const group = await probe();
    const primaries = group.nodes.filter(({ primary }) => primary !== undefined);
    const [primary, second] = primaries;
    // Status may have been lost with the controller's volume, so the servers are asked too.
    const isUntouched = group.nodes.every((node) => node.data !== undefined && !isManaged(node));
    if (status.currentPrimary === undefined && isUntouched) {
      const only = second === undefined ? primary : undefined;
      return { status, primary: only?.name ?? source.group.spec.primary };
    }
    const released = releaseGuard(group, 'deleted').map(({ node }) => node);
    const held = group.nodes.filter((node) => isGuarded(node) && !released.includes(node.name));
    const refusal = (why: string): UnderstudyError =>
      new UnderstudyError(
        'EditFailed',
        `Nothing was changed, because ${why}. Let the controller settle that, and then run this again.`,
      );
    if (primary === undefined) throw refusal('no node answers as the primary');
    if (second !== undefined) throw refusal(`${namesOf(primaries)} all answer as primaries`);
    if (held.length > 0) throw refusal(`a resync could cost the data on ${namesOf(held)}`);
    const isCertain =
      primary.name === status.currentPrimary || group.nodes.every(({ data }) => data !== undefined);
    if (isCertain) return { primary: primary.name, status: { ...status, currentPrimary: primary.name } };
    throw refusal(`${primary.name} is not the recorded primary, and another node is unreachable`);
  });
}

export interface RotationPlan {
  readonly notes: readonly string[];
  /** The teardown itself ends the rotation, so clients may still need the new password from its file. */
  readonly revokesPassword: boolean;
}

export const noRotation: RotationPlan = { notes: [], revokesPassword: false };

/**
 * Returns what a teardown does about a password rotation, which would never end without a controller. If the controller
 * can still finish it, that comes first, since only it checks which clients would be locked out. Except in a dry run,
 * this then throws UnderstudyError.
 */
export async function checkRotation(
  access: GroupAccess,
  { dryRun }: Pick<ChangeFlags, 'dryRun'>,
): Promise<RotationPlan> {
  if ((await access.record()).status.passwordRotation === undefined) return noRotation;
  const fact = 'a password rotation is unfinished';
  if (access.group.spec.paused || !(await access.isControllerRunning())) {
    const effect = 'the previous password is revoked, so every client needs the new one, whose file is kept';
    return { notes: [`${fact}: ${effect}`], revokesPassword: true };
  }
  const step = `Give every client the new password, and then run: ${operatorCommand(access, 'rotate-password', '--finish')}`;
  if (dryRun === true)
    return { ...noRotation, notes: [`${fact}, so the teardown would be refused. ${step}`] };
  throw new UnderstudyError('EditFailed', `Nothing was changed, because ${fact}. ${step}`);
}

interface ReleaseOptions {
  /** A controller runs and has lost the group, so it releases the servers first. */
  readonly hasController: boolean;
  readonly warn: (message: string) => void;
}

/**
 * Releases the servers and saves that for their next start. Returns them as they are afterwards. Throws
 * UnderstudyError if one is left, after doing what it can for the others.
 */
export function releaseRedis(
  source: NodeSource,
  status: Status,
  { hasController, warn }: ReleaseOptions,
): Promise<readonly NodeFacts[]> {
  const { currentPrimary, epoch = 0 } = status;
  return usingServers(source, status, async (nodes, probe) => {
    if (currentPrimary === undefined) return (await probe()).nodes;
    for (const end = performance.now() + controllerMs; hasController && performance.now() < end;) {
      await delay(500);
      const group = await probe();
      if (!group.nodes.some((node) => isUnreleased(group, node))) break;
    }
    const withWatchdog = await removeAllWatchdogs(nodes.values(), epoch);
    await releaseNodes({ group: source.group, nodes, status }, monotonicClock());
    const group = await probe();
    const left = group.nodes.filter(
      (node) => node.data === undefined || isUnreleased(group, node) || withWatchdog.includes(node.name),
    );
    for (const facts of group.nodes) {
      const node = nodes.get(facts.name);
      if (node === undefined || left.includes(facts)) continue;
      // No probe shows what the file has, so it is saved even if nothing has changed now.
      const saved = await inOrder([() => node.redis.claim(epoch), () => persist(node, epoch)]);
      if (saved.kind !== 'done') left.push(facts);
      else if (saved.detail?.[unsavedDetail] !== undefined)
        warn(
          `Redis on ${node.name} cannot save its settings, so it restarts with those of its own configuration. Check the password and min-replicas-to-write there, and that it makes ${currentPrimary} the primary. The cause: ${saved.detail[unsavedDetail]}`,
        );
    }
    if (left.length === 0) return group.nodes;
    throw new UnderstudyError(
      'EditFailed',
      `${namesOf(left)} did not confirm the change, and may keep the controller's settings. Any other node is back to ordinary replication.`,
    );
  });
}
