/**
 * Redis keeps a setting that leaves spec.redis.config. It is reported and not reverted, because an earlier maxmemory or
 * appendonly could cost data by now.
 */

import type { Status } from '../../../crd/status.ts';
import { say } from '../../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { lastingRedisCommand } from '../../facts/redis-command.ts';
import { instantOf, stampSecond } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { type Finding, Reason } from '../../reasons.ts';
import { editOnRecord } from './costly-settings.ts';
import { implicitSettings } from './overrides.ts';
import { canonical } from './redis-config.ts';

type Setting = NonNullable<Status['settings']>[number];

/** The report expires (ms), because the operator may have moved the value into redis.conf. */
const reportMs = 24 * 3_600_000;

/** The controller goes on managing an implicit setting, and status must hold no password. */
const isTracked = (name: string): boolean => !implicitSettings.includes(name) && !/(-pass|auth)$/.test(name);

export const settingsOnRecord = (group: GroupFacts): Setting[] =>
  group.nodes.flatMap((node) => [...inSpec(group, node), ...leftOver(group, node)]);

/** The node's entries for spec.redis.config. Status is written first, so a new one has what the plan overwrites. */
function inSpec(group: GroupFacts, facts: NodeFacts): Setting[] {
  const [{ spec, status }, { name: node, data }] = [group, facts];
  return Object.entries(spec.redis.config).flatMap(([name, wanted]) => {
    const recorded = status.settings?.find((one) => one.node === node && one.name === name);
    const edited = editOnRecord(group, facts, name);
    if (recorded !== undefined)
      return withFields(recorded, { leftOver: undefined, edit: undefined, ...edited });
    const shown = data?.config[name];
    // An edit waits for a node that is unreachable.
    if (shown === undefined) return edited.edit === undefined ? [] : { node, name, ...edited };
    if (!isTracked(name)) return [];
    return { node, name, ...(canonical(shown) === canonical(wanted) ? {} : { previous: shown }), ...edited };
  });
}

function leftOver({ spec, status, now, wall }: GroupFacts, { name: node, data }: NodeFacts): Setting[] {
  return (status.settings ?? []).flatMap((setting) => {
    if (setting.node !== node || Object.hasOwn(spec.redis.config, setting.name)) return [];
    const [value, report] = [data?.config[setting.name], setting.leftOver];
    if (report !== undefined)
      return now < instantOf(wall, report.until) && (value ?? report.value) === report.value ? setting : [];
    if (data === undefined) return setting;
    if (value === undefined || value === setting.previous) return [];
    return { ...setting, leftOver: { value, until: stampSecond(wall, now + reportMs) } };
  });
}

export function leftOverSettings(group: GroupFacts): Finding[] {
  return group.nodes.flatMap((node) =>
    leftOver(group, node).flatMap(({ name, previous, leftOver: report }) => {
      if (report === undefined) return [];
      const remedy =
        previous === undefined
          ? 'No earlier value is known. For another one, use CONFIG SET and edit redis.conf.'
          : say`To restore the earlier value${/^(maxmemory|appendonly|save)/.test(name) ? ', which may give up keys or their persistence' : ''}, run on ${node.name}: ${lastingRedisCommand(group.spec, node, ['CONFIG', 'SET', name, previous])}`;
      return {
        reason: Reason.SettingLeftOver,
        subject: `${node.name}/${name}`,
        ...say`${name} has left spec.redis.config, but is still "${report.value}" on ${node.name}. To keep it, check that redis.conf has it; this report ends at ${report.until}. ${remedy}`,
      };
    }),
  );
}
