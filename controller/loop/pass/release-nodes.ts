/** Reverts the controller's changes to Redis: for a deleted group, a removed node, or a paused group at our exit. */

import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import { fenceSetting } from '../../../reconcilers/facts/closed-to-writes.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import type { GroupFacts } from '../../../reconcilers/facts/group-facts.ts';
import { emptyMemory, type Memory } from '../../../reconcilers/facts/memory.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { releaseGuard } from '../../../reconcilers/plan/admission.ts';
import { restoredSettings } from '../../../reconcilers/plan/settings/apply-imposed.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { admitReplicas, applyConfig, setGuard } from '../execute/roles.ts';
import { revokeAtRelease } from './release-password.ts';

interface ReleasedGroup {
  readonly group: Pick<FailoverGroup, 'spec'>;
  readonly nodes: ReadonlyMap<string, GroupNode>;
  readonly status: Status;
  readonly memory?: Memory;
}

export async function probeForRelease(released: ReleasedGroup, now: number): Promise<GroupFacts> {
  const { group, nodes, status, memory = emptyMemory } = released;
  const observations = await Promise.all(
    [...nodes].map(async ([name, { redis }]) => ({
      name,
      redis: await redis.observe(),
      host: { state: 'none' } as const,
    })),
  );
  const observation = { nodes: observations };
  const clocks = { now, wall: agreedWall };
  return derive({ spec: group.spec, status, generation: 0, overrides: {}, observation, memory, ...clocks });
}

/**
 * Restores overridden settings: all if `released`, which also ends a password rotation, else only temporary ones.
 * Warns of each node that may keep ours.
 */
export async function restoreSettings(
  group: GroupFacts,
  nodes: ReleasedGroup['nodes'],
  state: 'managed' | 'released',
): Promise<string[]> {
  const { currentPrimary, configNotSaved = [], epoch = 0 } = group.status;
  // A group that never had a primary has changed nothing.
  if (currentPrimary === undefined) return [];
  const warnings = group.nodes.map(async (facts): Promise<string[]> => {
    const [node, settings] = [nodes.get(facts.name), restoredSettings(group, facts, state)];
    if (node === undefined) return [];
    const needsRestore =
      Object.keys(settings).length > 0 || (state === 'released' && configNotSaved.includes(node.name));
    if (!needsRestore) return [];
    const outcome = facts.data && (await applyConfig(node, { settings, replicationLogin: false }, epoch));
    // Never advise lifting the write fence: the node could be a second primary by then.
    const earlier = Object.entries(settings).flatMap(([name, value]) =>
      name === fenceSetting ? [] : `${name} "${value}"`,
    );
    if (outcome?.kind === 'done' || earlier.length === 0) return [];
    const why = outcome === undefined ? 'is unreachable' : 'did not confirm the change';
    return [
      `Redis on ${node.name} ${why}, so it may keep the controller's settings. Check them in redis.conf. The earlier ones are: ${earlier.join(', ')}.`,
    ];
  });
  const unrestored = (await Promise.all(warnings)).flat();
  return state === 'released' ? [...unrestored, ...(await revokeAtRelease(group, nodes))] : unrestored;
}

/**
 * Undoes the temporary settings of a paused group, whose controller exits. The resync guard stays on, because a
 * primary may restart empty while no controller runs.
 */
export async function restoreTemporarySettings(released: ReleasedGroup, clock: Clock): Promise<void> {
  if (released.status.currentPrimary === undefined) return;
  await restoreSettings(await probeForRelease(released, clock.now()), released.nodes, 'managed');
}

/**
 * Returns a deleted group to ordinary replication: restores its settings and turns the resync guard off. Resolves
 * with warnings. For an unreachable Redis, `understudy-node release` lifts the write fence and the guard.
 */
export async function releaseNodes(released: ReleasedGroup, clock: Clock): Promise<string[]> {
  const { nodes, status } = released;
  if (status.currentPrimary === undefined) return [];
  const group = await probeForRelease(released, clock.now());
  const warnings = await restoreSettings(group, nodes, 'released');
  const { epoch = 0 } = status;
  for (const action of releaseGuard(group, 'deleted')) {
    const node = nodes.get(action.node);
    if (node === undefined) continue;
    await (action.kind === 'setGuard'
      ? setGuard(clock, node, action, epoch)
      : admitReplicas(node, action, epoch));
  }
  return warnings;
}

/**
 * Restores a removed node's settings, and its ordinary replication user, since no node admits its guard user any more.
 */
export async function releaseNode(
  node: GroupNode,
  { group, status }: Pick<ReleasedGroup, 'group' | 'status'>,
  clock: Clock,
): Promise<void> {
  const nodes = new Map([[node.name, node]]);
  const facts = await probeForRelease({ group, status, nodes }, clock.now());
  await restoreSettings(facts, nodes, 'released');
  if (facts.nodes.some(({ data }) => data?.guard?.isOn === true))
    await setGuard(clock, node, { on: false }, status.epoch ?? 0);
}
