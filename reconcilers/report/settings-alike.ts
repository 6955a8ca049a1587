import { forCount } from '../../crd/plural.ts';
import { isTrue } from '../facts/condition-of.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { firstFew } from '../facts/outside-text.ts';
import { missingModules, releaseOf } from '../facts/replication/server-abilities.ts';
import { type Finding, Reason } from '../reasons.ts';
import { configDifferences, tuningDifference } from './config-differences.ts';
import { fileDifferences } from './rehearsal-findings.ts';
import { userDifferences } from './user-differences.ts';

type Difference = Omit<Finding, 'reason'>;

const asFinding = (difference: Difference): Finding => ({ ...difference, reason: Reason.SettingsDiffer });

/** Name and Redis state of the primary (`primary`, `wanted`) and of a standby (`node`, `shown`). */
interface NodePair {
  readonly primary: string;
  readonly node: string;
  readonly wanted: ServerView;
  readonly shown: ServerView;
}

/** Reports where a standby differs from the primary, `from`: in version, modules, config, ACL users or files. */
export function settingsDifferences(group: GroupFacts, from: NodeFacts | undefined): Finding[] {
  const { nodes, spec, memory } = group;
  // Keep the previous result while a node is unreachable.
  if (from?.data === undefined || nodes.some(({ data }) => data === undefined))
    return recordedDifferences(group).map(asFinding);
  const { name: primary, data: wanted } = from;
  const differences = othersThan(nodes, from).flatMap((other) => {
    const { name: node, data: shown } = other;
    if (shown === undefined) return [];
    const pair = { primary, node, wanted, shown };
    return [
      ...versionDifference(pair).map((message) => ({ subject: `${node}/version`, message })),
      ...moduleDifferences(pair),
      ...configDifferences({ group, from, other }),
      ...userDifferences({ spec, memory, primary: from, standby: other }),
    ];
  });
  return [...differences, ...fileDifferences(group, from)].map(asFinding);
}

const recordedDifferences = ({ status }: GroupFacts): Difference[] =>
  (status.findings ?? []).filter(({ reason }) => reason === Reason.SettingsDiffer);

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

/** Notes the settings that differ without harm. They keep no condition from being True. */
export function tuningDifferences(group: GroupFacts, from: NodeFacts | undefined): Finding[] {
  if (from === undefined) return [];
  return othersThan(group.nodes, from).flatMap((other) => tuningDifference({ group, from, other }));
}
