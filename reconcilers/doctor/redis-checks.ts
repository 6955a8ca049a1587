import type { NodeFacts } from '../facts/group-facts.ts';
import { keepInConfig, redisCommand } from '../facts/redis-command.ts';
import {
  type Declaration,
  mustBeUnique,
  placeName,
  rewriteHazard,
  type StartupConfig,
} from '../plan/settings/config-rewrite.ts';
import { replicaBuffer } from '../plan/settings/resync-buffer.ts';
import { presentCost, specEdit } from '../plan/settings/setting-advice.ts';
import type { Finding, Reason } from '../reasons.ts';
import type { WithFix } from './doctor-finding.ts';
import type { ExaminedGroup, ExaminedNode } from './examined-group.ts';

interface RiskySetting {
  /** The name of the Redis setting, which is also the reason of its finding. */
  readonly setting: Reason;
  readonly isRisky: (value: string, node: ExaminedNode, examined: ExaminedGroup) => boolean;
  readonly why: string;
  readonly better: string | ((node: ExaminedNode, examined: ExaminedGroup) => string);
  /** What the better value may cost later. Such a setting gets no command. */
  readonly caution?: string;
}

const mib = 1_048_576;
/** The replication backlog must cover a network partition of this many seconds. */
const partitionSeconds = 60;

/** The backlog size that holds a minute of writes at the highest observed rate. */
function backlogFor({ group }: ExaminedGroup): number {
  const rate = group.status.primaryLastSeen?.bytesPerSecond ?? 0;
  return Math.max(mib, Math.ceil((rate * partitionSeconds) / mib) * mib);
}

const riskySettings: readonly RiskySetting[] = [
  {
    setting: 'appendfsync',
    isRisky: (value, { settings }) => value === 'no' && settings.appendonly === 'yes',
    why: 'leaves it to the kernel when its append-only file reaches the disk: a power cut costs up to 30 s of writes',
    better: 'everysec',
  },
  {
    setting: 'maxmemory',
    isRisky: (value, { machine }) => Number(value) > (machine?.memoryBytes ?? Number.POSITIVE_INFINITY) * 0.9,
    why: 'may use more memory than its machine has: the kernel kills it one day',
    better: ({ machine }) => String(Math.floor(((machine?.memoryBytes ?? 0) * 0.6) / mib) * mib),
    caution: 'At a lower limit, Redis evicts keys or refuses writes sooner.',
  },
  {
    setting: 'repl-backlog-size',
    isRisky: (value, _node, examined) => Number(value) < backlogFor(examined),
    why: 'remembers less than a minute of writes for its replicas (repl-backlog-size): after a short cut of the network they copy everything again, and none can take over meanwhile',
    better: (_node, examined) => String(backlogFor(examined)),
    caution: 'A larger backlog takes that much memory on every node.',
  },
  {
    setting: 'client-output-buffer-limit',
    isRisky: (value) => (replicaBuffer(value)?.hard || Number.POSITIVE_INFINITY) < 64 * mib,
    why: 'drops a replica that is a few megabytes behind (client-output-buffer-limit): it may never get in sync',
    better: 'replica 268435456 67108864 60',
  },
  {
    setting: 'repl-timeout',
    isRisky: (value) => Number(value) < 20,
    why: 'gives its replication link up after a short silence (repl-timeout): a busy moment costs a whole copy',
    better: '60',
  },
  {
    setting: 'stop-writes-on-bgsave-error',
    isRisky: (value) => value === 'no',
    why: 'goes on when it cannot write to its disk (stop-writes-on-bgsave-error no): nobody notices that nothing is saved',
    better: 'yes',
    caution: 'With yes, Redis refuses all writes whenever a snapshot has failed.',
  },
  {
    setting: 'replica-priority',
    isRisky: (value) => value === '0',
    why: 'is never to be promoted (replica-priority 0)',
    better: '100',
  },
  {
    setting: 'timeout',
    isRisky: (value) => Number(value) > 0 && Number(value) < 300,
    why: 'closes the connections of programs that say nothing for a while (timeout): some do not come back',
    better: '0',
  },
  {
    setting: 'maxclients',
    isRisky: (value) => Number(value) < 100,
    why: 'takes so few connections (maxclients) that the controller may find no place when it matters',
    better: '10000',
  },
  {
    setting: 'auto-aof-rewrite-percentage',
    isRisky: (value, { settings }) => value === '0' && settings.appendonly === 'yes',
    why: 'lets its append-only file grow without end (auto-aof-rewrite-percentage 0)',
    better: '100',
  },
];

/** The settings that the doctor asks for. None of them is a secret. */
export const examinedSettings: readonly string[] = [
  ...riskySettings.map(({ setting }) => setting),
  'appendonly',
  'bind',
];

/** Runs doctor's checks of each Redis: risky settings, and config files that would keep it from starting. */
export const redisFindings = (examined: ExaminedGroup): WithFix<Finding>[] => [
  ...configFindings(examined),
  ...examined.nodes.flatMap((node) =>
    riskySettings.flatMap((risk) => riskFinding(risk, node, examined) ?? []),
  ),
];

function riskFinding(risk: RiskySetting, node: ExaminedNode, examined: ExaminedGroup): Finding | undefined {
  const { setting, why, better, caution } = risk;
  const { group, nodes } = examined;
  const value = node.settings[setting];
  if (value === undefined || !risk.isRisky(value, node, examined)) return undefined;
  const wanted = typeof better === 'string' ? better : better(node, examined);
  const found = (advice: string): Finding => ({
    reason: setting,
    subject: node.facts.name,
    message: `Redis on ${node.facts.name} ${why}. ${advice}`,
  });
  const valueOn = (facts: NodeFacts) => nodes.find((one) => one.facts.name === facts.name)?.settings[setting];
  const cost = presentCost(group, setting, wanted, valueOn);
  if (cost !== undefined) return found(`${cost} Fix that first.`);
  if (caution !== undefined) return found(`${caution} To accept that, ${specEdit(setting, wanted)}.`);
  // The controller would undo a command.
  if (Object.hasOwn(group.spec.redis.config, setting))
    return found(`To change that, ${specEdit(setting, wanted)}.`);
  const command = redisCommand(group.spec, node.facts, ['CONFIG', 'SET', setting, wanted]);
  return { ...found(`The command changes the setting. ${keepInConfig}`), remedies: [command] };
}

/** Reports config files that Redis cannot start from, or else an unsafe CONFIG REWRITE if no start hook sets roles. */
const configFindings = ({ nodes }: ExaminedGroup): WithFix<Finding>[] =>
  nodes.flatMap(({ facts: { name }, config, lacksStartHook }) => {
    if (config === undefined) return [];
    const damage = [...duplicates(name, config), ...usersBesideAclFile(name, config)];
    const findings = damage.length > 0 || lacksStartHook === false ? damage : unsafeRewrite(name, config);
    return findings.map((one) => ({ ...one, on: name, subject: name }));
  });

function duplicates(node: string, { loaded, declared = [] }: StartupConfig): Finding[] {
  const byName = Map.groupBy(declared.filter(mustBeUnique), ({ kind, name }) => `${kind} ${name}`);
  return [...byName.values()].flatMap(([first, second]): Finding[] => {
    if (first === undefined || second === undefined) return [];
    const isFatal = loaded.rejectsDuplicates || second.kind === 'loadmodule';
    const extra = second.place === loaded.file ? first : second;
    const message = `Redis on ${node} will not start ${isFatal ? 'again' : 'after an upgrade to Redis 7'}: '${second.kind} ${second.name}' is declared twice, in ${placeName(first)} and in ${placeName(second)}. Remove the duplicate from ${placeName(extra)}.`;
    return [{ reason: 'config-damaged', ...(isFatal ? {} : { severity: 'info' }), message }];
  });
}

function usersBesideAclFile(node: string, { declared = [] }: StartupConfig): Finding[] {
  const find = (kind: Declaration['kind']) => declared.find((one) => one.kind === kind);
  const [user, aclFile] = [find('user') ?? find('role'), find('aclfile')];
  if (user === undefined || aclFile === undefined) return [];
  const message = `Redis on ${node} will not start again: it has an aclfile, and ${placeName(user)} declares '${user.kind} ${user.name}'. Move every ${user.kind} line to ${aclFile.name}.`;
  return [{ reason: 'config-damaged', message }];
}

function unsafeRewrite(node: string, { loaded, declared }: StartupConfig): Finding[] {
  // If the files could not be read, an earlier rewrite does not prove that one is safe: it may have done the damage.
  const wasRewritten = loaded.wasRewritten && declared !== undefined;
  const hazard = rewriteHazard({ loaded: { ...loaded, wasRewritten }, declared });
  if (hazard === undefined) return [];
  const message = `CONFIG REWRITE is not known to be safe on ${node}: ${hazard}`;
  return [{ reason: 'config-rewrite', message }];
}
