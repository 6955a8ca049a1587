/**
 * Withholds a value of `spec.redis.config` that would cost keys, persistence or writes, such as a `maxmemory` below the
 * memory in use. An edit of that value is applied once, whatever it costs. Without an edit, `isCostAcceptable` decides.
 */

import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import type { ServerView } from '../../facts/observation.ts';
import { excerpt } from '../../facts/outside-text.ts';
import { isAofUnsaved } from './first-aof.ts';
import { isManaged } from './imposed-settings.ts';
import { canonical } from './redis-config.ts';
import { type Cost, costOf, loadOf, mayCost } from './setting-costs.ts';

type Setting = NonNullable<Status['settings']>[number];
type Group = Pick<GroupFacts, 'spec' | 'status' | 'generation' | 'nodes'>;

const costlySettings = ({ redis }: FailoverGroupSpec): [name: string, wanted: string][] =>
  Object.entries(redis.config).filter(([name]) => mayCost(name));

/** While a Secret is missing, status reports the new generation, although the previous spec is in force. */
const mayBeNewGeneration = ({ status, generation }: Group): boolean =>
  (status.observedGeneration ?? generation) !== generation || status.internal?.isSpecPending === true;

/**
 * Returns the node's fields in `status.settings`. `edit` is present while an edited value has yet to reach the node.
 */
export function editOnRecord(
  group: Group,
  { name: node, data }: NodeFacts,
  name: string,
): Pick<Setting, 'wanted' | 'edit'> {
  const { spec, status } = group;
  const wanted = spec.redis.config[name];
  if (wanted === undefined || !mayCost(name)) return {};
  const entries = (status.settings ?? []).filter((one) => one.name === name);
  const nodeEntry = entries.find((one) => one.node === node);
  // Status keeps the spec's value as `wanted`, so a different value in the spec now shows an edit.
  const last = nodeEntry ?? entries[0];
  // A setting that returns to the spec (`leftOver`) counts as edited. Without any entry, only a new generation does, so
  // a new group or a lost status shows no edit. Nor does an entry without `wanted`.
  const isEdited =
    last === undefined
      ? mayBeNewGeneration(group)
      : last.leftOver !== undefined || canonical(last.wanted ?? wanted) !== canonical(wanted);
  const from = nodeEntry?.edit === undefined ? last?.wanted : nodeEntry.edit.from;
  // `from` is the spec's value before the edit. A return to it before the edit was applied cancels that edit.
  const isReverted =
    from !== undefined && last?.leftOver === undefined && canonical(from) === canonical(wanted);
  const newEdit: Setting['edit'] = from === undefined ? {} : { from };
  const edit = isReverted ? undefined : isEdited ? newEdit : nodeEntry?.edit;
  const shown = data?.config[name];
  if (edit === undefined) return { wanted };
  if (shown === undefined) return { wanted, edit };
  const present = excerpt(shown);
  const replaces = excerpt(edit.replaces ?? shown);
  // `replaces` is the node's value at the time of the edit. The edit ends once it is applied, or somebody changes that.
  const hasEnded = replaces !== present || canonical(shown) === canonical(wanted);
  return hasEnded ? { wanted } : { wanted, edit: { ...edit, replaces } };
}

interface CostlyChange {
  readonly name: string;
  readonly shown: string;
  readonly wanted: string;
  readonly cost: Cost;
  readonly isEdited: boolean;
}

function costlyChanges(group: Group, node: NodeFacts): CostlyChange[] {
  const { data } = node;
  const primary = group.nodes.find(({ name }) => name === group.status.currentPrimary)?.data;
  return costlySettings(group.spec).flatMap(([name, wanted]) => {
    const shown = data?.config[name];
    const cost = shown === undefined ? undefined : costOf(name, shown, wanted, loadOf(data, primary));
    if (shown === undefined || cost === undefined) return [];
    const primaryHasIt = canonical(primary?.config[name] ?? shown) === canonical(wanted);
    if (isCostAcceptable(cost, node, primary, primaryHasIt)) return [];
    return { name, shown, wanted, cost, isEdited: editOnRecord(group, node, name).edit !== undefined };
  });
}

function isCostAcceptable(
  { kind }: Cost,
  node: NodeFacts,
  primary: ServerView | undefined,
  primaryHasIt: boolean,
): boolean {
  const { data } = node;
  switch (kind) {
    // Allow the primary's value in a cache: that is always full, and its replica holds no more than the primary does.
    case 'memory':
      return (
        primaryHasIt &&
        data?.evictsAsReplica !== true &&
        primary?.config['maxmemory-policy']?.startsWith('allkeys') === true
      );
    // A server that no controller has configured yet gives up its defaults, unless they protect keys.
    case 'persistence':
      return !isManaged(node) && (primaryHasIt || (data?.keys === 0 && (primary?.keys ?? 0) === 0));
    case 'margin':
      return !isManaged(node);
    case 'writes':
      return false;
  }
}

/** Returns the costly changes that are not applied to the node, because no edit of the spec asks for them. */
export const withheldChanges = (group: Group, node: NodeFacts): CostlyChange[] =>
  costlyChanges(group, node).filter(({ isEdited }) => !isEdited);

export const isWithheld = (group: Group, node: NodeFacts, setting: string): boolean =>
  mayCost(setting) && withheldChanges(group, node).some(({ name }) => name === setting);

export interface SettingCost {
  readonly node: string;
  readonly setting: string;
  readonly message: string;
}

export function pendingEditCosts(group: Group): SettingCost[] {
  return group.nodes.flatMap((node) =>
    costlyChanges(group, node)
      .filter(({ isEdited }) => isEdited)
      .map(({ name, wanted, cost }) => ({
        node: node.name,
        setting: name,
        message: `With ${name} "${wanted}", Redis on ${node.name} would ${cost.effect}.`,
      })),
  );
}

/**
 * Returns the value for the next start. `appendonly` stays `no` until an AOF is complete, or Redis would start empty.
 */
const valueToSave = (view: ServerView, name: string): string | undefined =>
  name === 'appendonly' && !view.aofBaseBytes && (view.isAofRewriting || view.isAofRewriteFailing)
    ? 'no'
    : view.config[name];

/**
 * Returns the server's values of costly settings that differ from the spec. They are saved, so a restart keeps them.
 */
export function deviatingSettings(spec: FailoverGroupSpec, view: ServerView): (readonly [string, string])[] {
  return costlySettings(spec).flatMap(([name, wanted]) => {
    const value = valueToSave(view, name);
    const isApplied = canonical(view.config[name] ?? wanted) === canonical(wanted);
    return value === undefined || isApplied ? [] : [[name, value]];
  });
}

/** True if a restart might revert a new AOF, or a costly setting that somebody else has changed. It is then saved. */
export function hasUnsavedSetting(group: Group, node: NodeFacts): boolean {
  const { data, memory } = node;
  const before = memory.previousView;
  if (isAofUnsaved(group, node)) return true;
  if (data === undefined || !isManaged(node)) return false;
  if (before?.runId !== data.runId) return withheldChanges(group, node).length > 0;
  return costlySettings(group.spec).some(([name]) => {
    const [was, is] = [valueToSave(before, name), valueToSave(data, name)];
    const accepted = memory.acceptedConfig?.[name];
    // `shown` is unset until the first probe after our own CONFIG SET, so this probe shows the controller's change.
    const isOurs = accepted !== undefined && accepted.shown === undefined;
    return was !== undefined && was !== is && !isOurs;
  });
}
