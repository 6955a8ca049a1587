/** Tracks `spec.redis.config` in `status.settings`, to report a setting that left the spec but that Redis keeps. */

import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { instantOf, stampSecond } from '../../facts/time/wall-clock.ts';
import { worded } from '../../facts/wording.ts';
import { withFields } from '../../fields.ts';
import { type Finding, Reason } from '../../reasons.ts';
import { editOnRecord } from './costly-settings.ts';
import { implicitSettings } from './imposed-settings.ts';
import { canonical } from './redis-config.ts';
import { presentCost, specEdit } from './setting-advice.ts';

type Setting = NonNullable<Status['settings']>[number];

/**
 * How long (ms) a leftover is reported. The report expires because the operator may have moved the value to redis.conf.
 */
const reportMs = 24 * 3_600_000;

/**
 * False for the settings that the controller imposes, which it goes on managing, and for passwords, which
 * status must not hold.
 */
const isTracked = (name: string): boolean => !implicitSettings.includes(name) && !/(-pass|auth)$/.test(name);

/** Redis accepts values of any length, but status must stay small. A longer one is not recorded. */
const maxValueLength = 1_024;

export const settingsOnRecord = (group: GroupFacts): Setting[] =>
  group.nodes.flatMap((node) => [...specEntries(group, node), ...leftOver(group, node)]);

/** The node's entries for the spec's settings. A new one is stored before CONFIG SET, to save the `previous` value. */
function specEntries(group: GroupFacts, facts: NodeFacts): Setting[] {
  const [{ spec, status }, { name: node, data }] = [group, facts];
  return Object.entries(spec.redis.config).flatMap(([name, wanted]) => {
    const recorded = status.settings?.find((one) => one.node === node && one.name === name);
    const edited = editOnRecord(group, facts, name);
    if (recorded !== undefined)
      return withFields(recorded, { leftOver: undefined, edit: undefined, ...edited });
    const shown = data?.config[name];
    // If the node's value is unknown, record only a pending edit (costly-settings.ts), to apply when it is back.
    if (shown === undefined) return edited.edit === undefined ? [] : { node, name, ...edited };
    if (!isTracked(name)) return [];
    const isKept = canonical(shown) !== canonical(wanted) && shown.length <= maxValueLength;
    return { node, name, ...(isKept && { previous: shown }), ...edited };
  });
}

/** Returns the entries of removed settings, until their report expires or their value on the node changes. */
function leftOver({ spec, status, now, wall }: GroupFacts, { name: node, data }: NodeFacts): Setting[] {
  return (status.settings ?? []).flatMap((setting) => {
    if (setting.node !== node || Object.hasOwn(spec.redis.config, setting.name)) return [];
    const [value, report] = [data?.config[setting.name], setting.leftOver];
    if (report !== undefined)
      return now < instantOf(wall, report.until) && (value ?? report.value) === report.value ? setting : [];
    if (data === undefined) return setting;
    if (value === undefined || value === setting.previous || value.length > maxValueLength) return [];
    return { ...setting, leftOver: { value, until: stampSecond(wall, now + reportMs) } };
  });
}

/**
 * Reports each leftover without reverting it, because an earlier `maxmemory` or `appendonly` could cost data by now.
 */
export function leftOverSettings(group: GroupFacts): Finding[] {
  return group.nodes.flatMap((node) =>
    leftOver(group, node).flatMap(({ name, previous, leftOver: report }) => {
      if (report === undefined) return [];
      const remedy =
        previous === undefined
          ? 'No earlier value is known.'
          : (presentCost(group, name, previous) ??
            `To restore the earlier value, ${specEdit(name, previous)}.`);
      return worded({
        reason: Reason.SettingLeftOver,
        subject: `${node.name}/${name}`,
        fact: `${name} has left spec.redis.config, but is still "${report.value}" on ${node.name}.`,
        step: `To keep it, check that redis.conf has it; this report ends at ${report.until}.`,
        more: remedy,
      });
    }),
  );
}
