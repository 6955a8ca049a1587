/** A value of spec.redis.config that has a cost is applied only for an edit of that value, and only once. */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import type { ServerView } from '../../facts/observation.ts';
import { isManaged } from './overrides.ts';
import { canonical } from './redis-config.ts';
import { type Cost, costOf, loadOf, mayCost } from './setting-costs.ts';

type Setting = NonNullable<Status['settings']>[number];
type Group = Pick<GroupFacts, 'spec' | 'status' | 'generation' | 'nodes'>;

const costlySettings = ({ redis }: FailoverGroupSpec): [name: string, wanted: string][] =>
  Object.entries(redis.config).filter(([name]) => mayCost(name));

/** What status keeps to tell an edit of this setting from a change on the node. */
export function editOnRecord(
  group: Group,
  { name: node, data }: NodeFacts,
  name: string,
): Pick<Setting, 'wanted' | 'edit'> {
  const { spec, status, generation } = group;
  const wanted = spec.redis.config[name];
  if (wanted === undefined || !mayCost(name)) return {};
  const entries = (status.settings ?? []).filter((one) => one.name === name);
  const own = entries.find((one) => one.node === node);
  const last = own ?? entries[0];
  // A new group has no earlier spec, nor has one whose status was lost. Earlier releases did not record the value.
  const isEdited =
    last === undefined
      ? (status.observedGeneration ?? generation) !== generation
      : last.leftOver !== undefined || canonical(last.wanted ?? wanted) !== canonical(wanted);
  const from = own?.edit === undefined ? last?.wanted : own.edit.from;
  const isReverted =
    from !== undefined && last?.leftOver === undefined && canonical(from) === canonical(wanted);
  const newEdit: Setting['edit'] = from === undefined ? {} : { from };
  const edit = isReverted ? undefined : isEdited ? newEdit : own?.edit;
  const shown = data?.config[name];
  if (edit === undefined) return { wanted };
  if (shown === undefined) return { wanted, edit };
  const { replaces = shown } = edit;
  // It has been applied, or somebody has set another value since.
  const isOver = replaces !== shown || canonical(shown) === canonical(wanted);
  return isOver ? { wanted } : { wanted, edit: { ...edit, replaces } };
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
    if (isFree(cost, node, primary, primaryHasIt)) return [];
    return { name, shown, wanted, cost, isEdited: editOnRecord(group, node, name).edit !== undefined };
  });
}

function isFree(
  { kind }: Cost,
  node: NodeFacts,
  primary: ServerView | undefined,
  primaryHasIt: boolean,
): boolean {
  const { data } = node;
  switch (kind) {
    // A cache is always full, and its replica holds no more than the primary has kept.
    case 'memory':
      return (
        primaryHasIt &&
        data?.evictsAsReplica !== true &&
        primary?.config['maxmemory-policy']?.startsWith('allkeys') === true
      );
    // A server that joins the group gives up its defaults, unless they protect keys.
    case 'persistence':
      return !isManaged(node) && (primaryHasIt || (data?.keys === 0 && (primary?.keys ?? 0) === 0));
    case 'margin':
      return !isManaged(node);
    case 'writes':
      return false;
  }
}

export const withheldOn = (group: Group, node: NodeFacts): CostlyChange[] =>
  costlyChanges(group, node).filter(({ isEdited }) => !isEdited);

export const isWithheld = (group: Group, node: NodeFacts, setting: string): boolean =>
  mayCost(setting) && withheldOn(group, node).some(({ name }) => name === setting);

export interface SettingCost {
  readonly node: string;
  readonly setting: string;
  readonly message: string;
}

/** What the edits that are still to be applied cost. */
export function editCosts(group: Group): SettingCost[] {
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

/** The value for the next start. With `appendonly yes` before its first AOF is complete, Redis would start empty. */
const valueToSave = (view: ServerView, name: string): string | undefined =>
  name === 'appendonly' && !view.aofBaseBytes && (view.isAofRewriting || view.isAofRewriteFailing)
    ? 'no'
    : view.config[name];

/** The values that a server has in place of the spec's. Its next start must not apply the spec's either. */
export function deviatingSettings(spec: FailoverGroupSpec, view: ServerView): (readonly [string, string])[] {
  return costlySettings(spec).flatMap(([name, wanted]) => {
    const value = valueToSave(view, name);
    const isApplied = canonical(view.config[name] ?? wanted) === canonical(wanted);
    return value === undefined || isApplied ? [] : [[name, value]];
  });
}

/** Whether the node may start with another value than it has now, because somebody else has set that. */
export function hasUnsavedSetting(group: Group, node: NodeFacts): boolean {
  const { data, memory } = node;
  const before = memory.previousView;
  if (data === undefined || !isManaged(node)) return false;
  if (before?.runId !== data.runId) return withheldOn(group, node).length > 0;
  return costlySettings(group.spec).some(([name]) => {
    const [was, is] = [valueToSave(before, name), valueToSave(data, name)];
    const accepted = memory.acceptedConfig?.[name];
    const isOurs = accepted !== undefined && accepted.shown === undefined;
    return was !== undefined && was !== is && !isOurs;
  });
}
