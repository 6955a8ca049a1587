/**
 * Records, sets and restores the Redis settings that the controller changes for its own needs (imposed-settings.ts). A
 * lasting value ends when the node is released from its group, and a temporary one once it is no longer wanted. Status
 * first records the user's original value: in `earlierSettings`, or as `earlier` in a `TemporaryValue`.
 */
import type { Status } from '../../../crd/status.ts';
import type { Effect, RepairPlan } from '../../action.ts';
import { fenceNamed, fenceSetting, fenceValues, hasWriteFence } from '../../facts/closed-to-writes.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { acknowledging } from '../../facts/observation.ts';
import { mayRepair, type Repair } from '../../facts/repairs.ts';
import {
  bufferLimit,
  earlierSettingsOn,
  type TemporaryValue,
  temporaryOn,
  temporaryValues,
  withEarlier,
  withTemporaryValues,
} from './earlier-settings.ts';
import {
  ignoresDiskErrors,
  imposedSettings,
  isManaged,
  isOurValue,
  maxLag,
  restorable,
} from './imposed-settings.ts';
import { replicaBuffer } from './resync-buffer.ts';

const temporaryRules = new Map(
  imposedSettings.flatMap(({ name, temporary }) =>
    temporary === undefined ? [] : [[name, temporary] as const],
  ),
);

/** The node's current value of a setting, in the form that CONFIG SET takes. */
function liveValue({ data }: NodeFacts, name: string): string | undefined {
  const shown = data?.config[name];
  return name === bufferLimit ? replicaBuffer(shown)?.setting : shown;
}

const isWanted = (group: GroupFacts, node: NodeFacts, name: string): boolean =>
  !group.spec.paused && temporaryRules.get(name)?.isWanted(group, node) === true;

function repairsOf({ node, name }: Pick<TemporaryValue, 'node' | 'name'>): Repair[] {
  const kind = temporaryRules.get(name)?.repair;
  return kind === undefined ? [] : [{ kind, node }];
}

const mayBegin = (group: GroupFacts, one: TemporaryValue): boolean =>
  repairsOf(one).every((repair) => mayRepair(group, repair));

/** Returns status with the current value of each setting that the plan will override. Status is written first. */
export function withEarlierSettings(group: GroupFacts): Status {
  let { status } = group;
  for (const { node } of status.internal?.earlierSettings ?? [])
    if (nodeOf(group, node).spec === undefined) status = withEarlier(status, node, {});
  // A server shows the user's own values only until a controller configures it.
  for (const node of group.nodes)
    if (node.data !== undefined && !isManaged(node))
      status = withEarlier(status, node.name, userValues(status, node));
  // Keep the record of a temporary value while Redis may still have that value, or while it is wanted.
  const records = temporaryValues(status).filter(({ node: on, name, value }) => {
    const node = nodeOf(group, on);
    return (
      node.spec !== undefined && ((liveValue(node, name) ?? value) === value || isWanted(group, node, name))
    );
  });
  for (const node of group.nodes)
    for (const [name, { valueFor }] of temporaryRules) {
      if (!isWanted(group, node, name) || temporaryOn(status, node.name, name) !== undefined) continue;
      const [earlier, value] = [liveValue(node, name), valueFor(group, node)];
      if (earlier === undefined || value === undefined || value === earlier) continue;
      const one = { node: node.name, name, earlier, value };
      if (mayBegin(group, one)) records.push(one);
    }
  return withTemporaryValues(status, records);
}

/** Returns the user's own values of the settings that we override. A value of ours never replaces a recorded one. */
function userValues(status: Status, node: NodeFacts): Record<string, string> {
  const values = { ...earlierSettingsOn(status, node.name) };
  for (const row of restorable) {
    const shown = temporaryOn(status, node.name, row.name)?.earlier ?? liveValue(node, row.name);
    if (shown === undefined || (row.name in values && isOurValue(row, shown))) continue;
    values[row.name] = row.name === fenceSetting && isOurFence(status, node, shown) ? fenceValues.off : shown;
  }
  return values;
}

/** True if Understudy set this `min-replicas-to-write`. Of our values, 1 (`fenced`) is one that a user may also set. */
function isOurFence({ currentPrimary }: Status, { name, host }: NodeFacts, value: string): boolean {
  const fence = fenceNamed(value);
  // The Redis chart sets 1 on every pod, and a node without a host counts as a pod. A controller sets 1 on
  // the primary.
  return fence === 'fenced' ? host.state === 'none' || name === currentPrimary : fence !== undefined;
}

/**
 * Returns the user's values to restore on a node: for temporary values that have ended, or for all once the node is
 * `released` from its group. Skips values that somebody else has set. An unreachable node is assumed to have ours.
 */
export function restoredSettings(
  group: GroupFacts,
  node: NodeFacts,
  state: 'managed' | 'released',
): Record<string, string> {
  const settings: Record<string, string> = {};
  for (const { node: on, name, earlier, value } of temporaryValues(group.status)) {
    const hasEnded = on === node.name && (state === 'released' || !isWanted(group, node, name));
    if (hasEnded && (liveValue(node, name) ?? value) === value) settings[name] = earlier;
  }
  if (state === 'managed') return settings;
  const recorded = earlierSettingsOn(group.status, node.name);
  for (const row of restorable) {
    const { name, lasting } = row;
    const shown = settings[name] ?? (node.data === undefined ? lasting : liveValue(node, name));
    if (shown === undefined || !isOurValue(row, shown)) continue;
    if (row.isDefaultFor !== undefined && Object.hasOwn(group.spec.redis.config, name)) continue;
    // If no original is recorded, our value (`lasting`) stays. The write fence goes off: no controller would lift it.
    const value = safeValue(group, node, name, recorded?.[name] ?? lasting ?? fenceValues.off);
    if (value !== undefined && value !== shown) settings[name] = value;
  }
  return settings;
}

/** Returns the value to restore, which is `original` unless that would do harm. undefined: our value stays. */
function safeValue(group: GroupFacts, node: NodeFacts, name: string, original: string): string | undefined {
  const { primary, replica } = node;
  // Without our value, a Redis 7 replica whose disk is failing would exit.
  if (name === ignoresDiskErrors && replica?.diskFailing === true) return undefined;
  if (primary === undefined || (name !== fenceSetting && name !== maxLag)) return original;
  const isTruePrimary =
    node.name === group.status.currentPrimary ||
    group.spec.nodes.every((one) => one.name === node.name || nodeOf(group, one.name).replica !== undefined);
  // A second primary keeps its write fence, so that it does not become writable.
  if (hasWriteFence(primary) && !isTruePrimary) return undefined;
  // If the user's own fence needs more replicas than acknowledge now, it would refuse all writes. Turn it off instead.
  return name === fenceSetting && acknowledging(primary, 1) < Number(original) ? fenceValues.off : original;
}

/**
 * Plans CONFIG SET for the temporary values that are wanted, without saving them, and reverts those that no longer are.
 */
export function temporaryChanges(group: GroupFacts): RepairPlan {
  const values = temporaryValues(group.status);
  const due = values.filter((one) => {
    const node = nodeOf(group, one.node);
    return (
      liveValue(node, one.name) === one.earlier && isWanted(group, node, one.name) && mayBegin(group, one)
    );
  });
  const change = { kind: 'applyConfig', replicationLogin: false } as const;
  const restores = group.nodes.flatMap((node): Effect[] => {
    const settings = restoredSettings(group, node, 'managed');
    const isDue = node.data !== undefined && Object.keys(settings).length > 0;
    return isDue ? [{ ...change, node: node.name, settings }] : [];
  });
  const sets = due.map(
    ({ node, name, value }): Effect => ({ ...change, node, settings: { [name]: value }, isTransient: true }),
  );
  return { actions: [...sets, ...restores], repairs: due.flatMap(repairsOf) };
}
