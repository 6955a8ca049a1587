import { forCount } from '../../crd/plural.ts';
import { conditionOf, isTrue } from '../facts/condition-of.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { excerpt, firstFew } from '../facts/outside-text.ts';
import { missingModules, releaseOf } from '../facts/replication/server-abilities.ts';
import { worded } from '../facts/wording.ts';
import { comparedSettings } from '../plan/settings/redis-config.ts';
import { presentCost, specEdit } from '../plan/settings/setting-advice.ts';
import { type Finding, Reason } from '../reasons.ts';
import { fileDifferences } from './rehearsal-findings.ts';
import { userDifferences } from './user-differences.ts';

type Difference = Omit<Finding, 'reason'>;

const asFinding = (difference: Difference): Finding => ({ ...difference, reason: Reason.SettingsDiffer });

/**
 * Name, Redis state and facts of the primary (`primary`, `wanted`, `from`) and a standby (`node`, `shown`, `other`).
 */
interface NodePair {
  readonly group: GroupFacts;
  readonly spec: GroupFacts['spec'];
  readonly primary: string;
  readonly node: string;
  readonly wanted: ServerView;
  readonly shown: ServerView;
  readonly from: NodeFacts;
  readonly other: NodeFacts;
}

/** Reports where a standby differs from the primary, `from`: in version, modules, config, ACL users or files. */
export function settingsDifferences(group: GroupFacts, from: NodeFacts | undefined): Finding[] {
  const { nodes, spec } = group;
  // Keep the previous result while a node is unreachable.
  if (from?.data === undefined || nodes.some(({ data }) => data === undefined))
    return recordedDifferences(group).map(asFinding);
  const { name: primary, data: wanted } = from;
  const differences = othersThan(nodes, from).flatMap((other) => {
    const { name: node, data: shown } = other;
    if (shown === undefined) return [];
    const pair = { group, spec, primary, node, wanted, shown, from, other };
    return [
      ...versionDifference(pair).map((message) => ({ subject: `${node}/version`, message })),
      ...moduleDifferences(pair),
      ...configDifferences(pair),
      ...userDifferences({ spec, primary: from, standby: other }),
    ];
  });
  return [...differences, ...fileDifferences(group, from)].map(asFinding);
}

/** Returns the differences stored in status. An older release stored only the SettingsAlike condition. */
function recordedDifferences({ status }: GroupFacts): Difference[] {
  const listed = (status.findings ?? []).filter(({ reason }) => reason === Reason.SettingsDiffer);
  const before = conditionOf(status, 'SettingsAlike');
  return listed.length === 0 && before?.status === 'False' ? [{ message: before.message }] : listed;
}

/** Returns why the SettingsAlike condition is Unknown, or undefined if there is a comparison or an earlier result. */
export function whyNotCompared(
  { nodes, status }: GroupFacts,
  primary: NodeFacts | undefined,
): string | undefined {
  const unreachable = nodes.filter(({ data }) => data === undefined).map(({ name }) => name);
  if ((primary !== undefined && unreachable.length === 0) || isTrue(status, 'SettingsAlike'))
    return undefined;
  const who =
    unreachable.length === 0
      ? 'No primary is known'
      : `${unreachable.join(', ')} ${forCount(unreachable.length, 'does', 'do')} not answer`;
  return `${who}, so the settings cannot be compared.`;
}

/**
 * Reports different servers or minor versions: the RDB format may change with each, and an older Redis cannot load it.
 */
function versionDifference({ primary, node, wanted, shown }: NodePair): string[] {
  const [one, other] = [releaseOf(wanted.version), releaseOf(shown.version)];
  if (one === undefined || other === undefined) return [];
  const both = `${node} runs ${shown.version} and ${primary} ${wanted.version}.`;
  if (one.server !== other.server)
    return [`${both} One may not be able to load the other's data. Run the same server on both.`];
  if (one.release === other.release) return [];
  // For example, 7.0 refuses the data of 8.0 with "Can't handle RDB format version 12", and stays empty.
  const [older, newer] = one.release < other.release ? [primary, node] : [node, primary];
  return [
    `${both} While ${newer} is primary, ${older} may not be able to load its data, and is no standby then. Upgrade Redis on ${older}.`,
  ];
}

/**
 * Modules that one node lacks. Skipped for different releases, which bundle different ones and are reported already.
 */
function moduleDifferences(pair: NodePair): Difference[] {
  if (versionDifference(pair).length > 0) return [];
  const { primary, node, wanted, shown } = pair;
  return [
    ...lackingModules(node, missingModules(shown, wanted)),
    ...lackingModules(primary, missingModules(wanted, shown)),
  ];
}

function lackingModules(node: string, modules: readonly string[]): Difference[] {
  if (modules.length === 0) return [];
  const names = firstFew(modules);
  return [
    modules.length === 1
      ? {
          subject: `${node}/module/${names}`,
          message: `The module ${names} is missing on ${node}. As a replica, ${node} drops that module's writes. Add its loadmodule line to ${node}'s redis.conf and restart Redis there.`,
        }
      : {
          subject: `${node}/module`,
          message: `The modules ${names} are missing on ${node}. As a replica, ${node} drops their writes. Add their loadmodule lines to ${node}'s redis.conf and restart Redis there.`,
        },
  ];
}

/** Settings in spec.redis.config are left out: the controller keeps them the same everywhere. */
function configDifferences(pair: NodePair): Difference[] {
  const { spec, primary, node, wanted, shown } = pair;
  return comparedSettings.flatMap((name) => {
    const [one, other] = [wanted.config[name], shown.config[name]];
    if (one === undefined || other === undefined || one === other || Object.hasOwn(spec.redis.config, name))
      return [];
    // Do not simply suggest the primary's value: the primary may just have moved to the node that lacks the setting.
    const step = howToAlign(pair, name, saferValue(name, one, other));
    const fact = `${name} is ${quoted(other)} on ${node} and ${quoted(one)} on ${primary}.`;
    return worded({ subject: `${node}/${name}`, fact, step });
  });
}

function howToAlign({ group, from, other }: NodePair, name: string, value: string | undefined): string {
  const choose = `To choose, set spec.redis.config.${name}.`;
  // A value that the message has shortened cannot be pasted.
  if (value === undefined || excerpt(value) !== value)
    return `Either may be the one that your programs need. ${choose}`;
  const lacking = from.data?.config[name] === value ? other : from;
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
  if (name !== 'notify-keyspace-events') return String(Math.max(...both.map(Number)));
  const all = [...new Set(one + other)];
  return both.find((value) => all.every((flag) => flagsOf(value).includes(flag))) ?? all.join('');
}

const quoted = (value: string): string => (/^[\w-]+$/.test(value) ? excerpt(value) : `"${excerpt(value)}"`);
