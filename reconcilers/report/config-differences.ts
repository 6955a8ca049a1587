/** Reports the settings that differ between the primary and a standby, in one finding however many they are. */
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { excerpt, firstFew } from '../facts/outside-text.ts';
import { releaseOf } from '../facts/replication/server-abilities.ts';
import { hiddenValuePrefix, laterName, type SettingKind, settingKind } from '../facts/setting-kinds.ts';
import { worded } from '../facts/wording.ts';
import { comparedSettings } from '../plan/settings/redis-config.ts';
import { presentCost, specEdit } from '../plan/settings/setting-advice.ts';
import { type Finding, Reason } from '../reasons.ts';

interface Pair {
  readonly group: GroupFacts;
  /** The primary. */
  readonly from: NodeFacts;
  readonly other: NodeFacts;
}

interface DifferingSetting {
  readonly name: string;
  readonly onPrimary: string;
  readonly onStandby: string;
}

/** The higher of two values takes nothing away. */
const upperLimits = [
  'maxmemory',
  'maxclients',
  'databases',
  'proto-max-bulk-len',
  'client-query-buffer-limit',
];

/** Their defaults are the same in every supported server, so they are compared between different releases too. */
const stableSettings = [...comparedSettings, ...upperLimits, 'appendfsync', 'timeout'];

/** The most settings that a message describes. It names a few more, and counts the rest. */
const maxDescribed = 4;

/** A setting that `spec.acknowledge` names gets a finding of its own, so that it does not hide the others. */
export function configDifferences(pair: Pair): Finding[] {
  const subjects = new Set(pair.group.spec.acknowledge?.map(({ subject }) => subject));
  const { named = [], others = [] } = Object.groupBy(differingSettings(pair, 'behaviour'), (setting) =>
    subjects.has(subjectOf(pair, setting)) ? 'named' : 'others',
  );
  return others.length > 1
    ? [severalSettings(pair, others), ...named.map((setting) => oneSetting(pair, setting))]
    : [...others, ...named].map((setting) => oneSetting(pair, setting));
}

export function tuningDifference(pair: Pair): Finding[] {
  const { from, other } = pair;
  const names = differingSettings(pair, 'tuning').map(({ name }) => name);
  if (names.length === 0) return [];
  const fact = `${other.name} and ${from.name} differ in ${firstFew(names)}.`;
  const why = 'That affects only speed, memory use or logs.';
  return [worded({ reason: Reason.TuningDiffers, subject: other.name, fact, why, more: rewriteNote(pair) })];
}

/** Settings in spec.redis.config are left out: the controller keeps them the same everywhere. */
function differingSettings({ group, from, other }: Pair, kind: SettingKind): DifferingSetting[] {
  const [ones, theirs] = [from.data, other.data];
  if (ones === undefined || theirs === undefined) return [];
  const all = isSameRelease(ones, theirs) ? Object.keys(ones.allSettings ?? {}).sort() : [];
  const inSpec = Object.keys(group.spec.redis.config).map(laterName);
  return [...new Set([...stableSettings, ...all])].flatMap((name) => {
    const [onPrimary, onStandby] = [valueOn(ones, name), valueOn(theirs, name)];
    if (onPrimary === undefined || onStandby === undefined || onPrimary === onStandby) return [];
    const isAlias = laterName(name) !== name && all.includes(laterName(name));
    if (isAlias || settingKind(name) !== kind || inSpec.includes(laterName(name))) return [];
    return [{ name, onPrimary, onStandby }];
  });
}

function isSameRelease({ version: one }: ServerView, { version: other }: ServerView): boolean {
  const [first, second] = [releaseOf(one), releaseOf(other)];
  return first?.server === second?.server && first?.release === second?.release;
}

const valueOn = ({ config, allSettings }: ServerView, name: string): string | undefined =>
  comparedSettings.includes(name) ? config[name] : allSettings?.[name];

const subjectOf = ({ other }: Pair, { name }: DifferingSetting): string => `${other.name}/${excerpt(name)}`;

function oneSetting(pair: Pair, setting: DifferingSetting): Finding {
  return worded({
    reason: Reason.SettingsDiffer,
    subject: subjectOf(pair, setting),
    fact: factOf(pair, setting),
    step: howToAlign(pair, setting),
    more: needsRewriteNote(setting) ? rewriteNote(pair) : undefined,
  });
}

function severalSettings(pair: Pair, settings: readonly DifferingSetting[]): Finding {
  const { from, other } = pair;
  const described = settings
    .slice(0, maxDescribed)
    .map((one) => `${factOf(pair, one)} ${howToAlign(pair, one)}`);
  const rest = settings.slice(maxDescribed).map(({ name }) => name);
  return worded({
    reason: Reason.SettingsDiffer,
    subject: `${other.name}/settings`,
    fact: `${other.name} and ${from.name} differ in ${firstFew(settings.map(({ name }) => name))}.`,
    why: [...described, ...(rest.length === 0 ? [] : [`Also compare ${firstFew(rest)}.`])].join(' '),
    more: settings.some(needsRewriteNote) ? rewriteNote(pair) : undefined,
  });
}

function factOf({ from, other }: Pair, { name, onPrimary, onStandby }: DifferingSetting): string {
  if ([onPrimary, onStandby].some((value) => value.startsWith(hiddenValuePrefix)))
    return `${excerpt(name)} differs between ${other.name} and ${from.name}.`;
  return `${excerpt(name)} is ${quoted(onStandby)} on ${other.name} and ${quoted(onPrimary)} on ${from.name}.`;
}

/** The others are known to change at run time, and their advice is an edit of the spec. */
const needsRewriteNote = ({ name }: DifferingSetting): boolean =>
  name === 'databases' || !stableSettings.includes(name);

/** Without the start hook, an edit of redis.conf lasts only if Redis restarts before the controller's next save. */
function rewriteNote({ from, other }: Pair): string | undefined {
  const rewritten = [other, from].filter(
    ({ host }) => host.state === 'none' || (host.state === 'answers' && !host.hasStartHook),
  );
  if (rewritten.length === 0) return undefined;
  const names = rewritten.map(({ name }) => name).join(' and ');
  return `On ${names}, the controller saves roles with CONFIG REWRITE, which puts the running values back into redis.conf. Edit that file only on a standby, just before you restart its Redis.`;
}

/** Does not simply suggest the primary's value: the primary may just have moved to the node that lacks the setting. */
function howToAlign({ group, from, other }: Pair, { name, onPrimary, onStandby }: DifferingSetting): string {
  const either = 'Either may be the one that your programs need.';
  if (!stableSettings.includes(name)) return `${either} Set it in the redis.conf of both nodes.`;
  const value = saferValue(name, onPrimary, onStandby);
  // A value that the message has shortened cannot be pasted.
  if (value === undefined || excerpt(value) !== value)
    return `${either} To choose, set spec.redis.config.${name}.`;
  const lacking = onPrimary === value ? other : from;
  if (name === 'databases')
    return `Set it to ${value} in the redis.conf of ${lacking.name}, and restart Redis while that node is a standby.`;
  const cost = presentCost(group, name, value);
  if (cost !== undefined) return `${cost} Fix that first.`;
  const proviso =
    name === 'maxmemory' ? 'If each machine has the memory' : 'To use the value that takes nothing away';
  return `${proviso}, ${specEdit(name, value)}.`;
}

/** Splits a value of `notify-keyspace-events` into flags, and expands the alias `A`. */
const flagsOf = (value: string): string[] => [...value.replace('A', 'Ag$lshzxetd')];

/**
 * Returns the value that loses no keys, events, connections or persistence, or undefined if the operator must choose.
 */
function saferValue(name: string, one: string, other: string): string | undefined {
  const both = [one, other];
  // Without a limit, a cache grows until the kernel kills it.
  if (name === 'maxmemory-policy' || (name === 'maxmemory' && both.includes('0'))) return undefined;
  if (name === 'appendonly') return 'yes';
  if (name === 'save') return both.includes('') ? one + other : undefined;
  if (upperLimits.includes(name)) return String(Math.max(...both.map(Number)));
  if (name !== 'notify-keyspace-events') return undefined;
  const all = [...new Set(one + other)];
  return both.find((value) => all.every((flag) => flagsOf(value).includes(flag))) ?? all.join('');
}

const quoted = (value: string): string => (/^[\w-]+$/.test(value) ? excerpt(value) : `"${excerpt(value)}"`);
