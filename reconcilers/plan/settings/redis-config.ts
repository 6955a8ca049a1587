/** Keeps each node's Redis settings equal to `spec.redis.config` plus the controller's own, and tracks refusals. */

import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { Effect, EffectOf, Refused } from '../../action.ts';
import { backoffLeftMs } from '../../backoff.ts';
import { firstAmong } from '../../checklist.ts';
import { logSettings } from '../../facts/causes/redis-log.ts';
import { awakeFence, fenceSetting, fenceValues, isDormant } from '../../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { type AcceptedSetting, type Memory, nodeMemory, withNodeMemory } from '../../facts/memory.ts';
import { chartPodOf } from '../../facts/pods.ts';
import { certificateSettings } from '../../facts/redis-command.ts';
import { asSentence, type Wording, worded } from '../../facts/wording.ts';
import { type Finding, Reason } from '../../reasons.ts';
import { isUnsettled } from './config-files.ts';
import { backlogSize, bufferLimit, temporaryOn } from './earlier-settings.ts';
import { forcedSettings, imposedSettings, lastingValues } from './imposed-settings.ts';
import { mayUpdateLogin } from './password-rotation.ts';
import { canBeReplaced, dormancyChange, wantedFence } from './write-fence.ts';

/** The compared settings that every full probe reads. The others are read less often, as `allSettings`. */
export const comparedSettings: readonly string[] = [
  'maxmemory',
  'maxmemory-policy',
  'appendonly',
  'save',
  'databases',
  'notify-keyspace-events',
  'maxclients',
];

/** Returns the settings that every node should have. The controller's own are set first, and win over the spec's. */
export function wantedEverywhere(spec: FailoverGroupSpec): Record<string, string> {
  const defaults = lastingValues(imposedSettings.filter(({ isDefaultFor }) => isDefaultFor?.(spec)));
  // safeguard: imposed-settings
  return { ...forcedSettings, ...defaults, ...spec.redis.config, ...forcedSettings };
}

/** Returns the names of all settings that the controller sets or compares. A probe reads them with CONFIG GET. */
export function managedSettings(spec: FailoverGroupSpec, { settings = [] }: Status = {}): string[] {
  const names = [...Object.keys(wantedEverywhere(spec)), ...settings.map(({ name }) => name)];
  const listens = spec.address === undefined ? [] : ['bind'];
  return [
    ...new Set([
      ...names,
      fenceSetting,
      ...comparedSettings,
      ...listens,
      ...(spec.redis.tls?.clientCertFrom === undefined ? [] : certificateSettings),
      bufferLimit,
      backlogSize,
      ...logSettings,
    ]),
  ];
}

const byteUnits: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  k: 1000,
  kb: 1024,
  m: 1000 ** 2,
  mb: 1024 ** 2,
  g: 1000 ** 3,
  gb: 1024 ** 3,
};

/**
 * Normalises a value for comparison: '512mb' equals '536870912' (redis.conf: 1k is 1000, 1kb is 1024,
 * case-insensitive).
 */
export function canonical(value: string): string {
  const match = /^(\d+)\s*([kmg]?b?)$/i.exec(value.trim());
  if (match === null) return value.trim().replace(/\s+/g, ' ').toLowerCase();
  return String(Number(match[1]) * (byteUnits[(match[2] ?? '').toLowerCase()] ?? 1));
}

const isSame = (shown: string, wanted: string): boolean =>
  shown === wanted || canonical(shown) === canonical(wanted);

/** Settings that CONFIG GET shows in another form than they were set in. */
const reformatted: readonly string[] = ['notify-keyspace-events', bufferLimit];

/** Returns the wanted settings that a server has, for its next start. A refused one is left to its config file. */
export function appliedSettings(
  spec: FailoverGroupSpec,
  config: Readonly<Record<string, string>>,
): (readonly [string, string])[] {
  return Object.entries(wantedEverywhere(spec)).flatMap(([name, wanted]) => {
    // Ignore a temporary `min-replicas-max-lag 0` (a dormant write fence): Redis must never start with it.
    const shown = name in awakeFence && isDormant({ config }) ? wanted : config[name];
    return shown !== undefined && (isSame(shown, wanted) || reformatted.includes(name))
      ? [[name, shown]]
      : [];
  });
}

/** Plans CONFIG SET for each setting that differs. `lift`, if given, already turns off `min-replicas-to-write`. */
export function configActions(
  group: GroupFacts,
  primary: NodeFacts,
  repoints: readonly Effect[],
  lift: Effect | undefined,
  isWithheld: (node: NodeFacts, setting: string) => boolean,
): Effect[] {
  const { nodes, spec, now } = group;
  const everywhere = wantedEverywhere(spec);
  const isReplaceable = canBeReplaced(group, primary);
  const isLifted = lift !== undefined;
  const changesRole = (name: string): boolean =>
    repoints.some((action) => 'node' in action && action.node === name);
  const changes = nodes.flatMap((node): Effect[] => {
    const { name, data } = node;
    // A node that changes its role in this plan gets its settings in the next one, for its new role.
    if (data === undefined || changesRole(name)) return [];
    const fence =
      isLifted && name === primary.name ? {} : { [fenceSetting]: wantedFence(node, primary, isReplaceable) };
    // Skip temporary settings, values that would cost keys, persistence or writes, and the lag of a dormant fence.
    const wanted = Object.entries({ ...fence, ...everywhere }).filter(
      ([key]) =>
        temporaryOn(group.status, name, key) === undefined &&
        !isWithheld(node, key) &&
        !(key in awakeFence && name === primary.name && isDormant(data)),
    );
    const settings = Object.fromEntries(wanted.filter(([key, value]) => isToBeSet(node, key, value, now)));
    const isComplete = Object.keys(settings).length === 0;
    const replicationLogin = data.replicationLogin === 'wrong' && mayUpdateLogin(nodes, primary);
    if (isComplete && !replicationLogin) return [];
    const mayPass =
      !replicationLogin &&
      name === primary.name &&
      // `mayPass` postpones CONFIG REWRITE. If no standby can take over, the fence will not return soon, so save now.
      isReplaceable &&
      mayRevert(node, settings, now);
    return [{ kind: 'applyConfig', node: name, settings, replicationLogin, ...(mayPass ? { mayPass } : {}) }];
  });
  return [...changes, ...(changesRole(primary.name) ? [] : dormancyChange(primary, isReplaceable))];
}

function isToBeSet(node: NodeFacts, setting: string, wanted: string, now: number): boolean {
  const shown = node.data?.config[setting];
  if (shown === undefined || isSame(shown, wanted) || isInBackoff(node, setting, wanted, now)) return false;
  const accepted = node.memory.acceptedConfig?.[setting];
  // A value that Redis accepted, but shows in another form, counts as set.
  return setting === fenceSetting || accepted?.wanted !== wanted || accepted.shown !== shown;
}

/** True if only `min-replicas-to-write` changes, and may soon change back because a stalled standby may recover. */
function mayRevert(primary: NodeFacts, settings: Readonly<Record<string, string>>, now: number): boolean {
  if (Object.keys(settings).some((name) => name !== fenceSetting)) return false;
  return settings[fenceSetting] === fenceValues.off || isUnsettled(primary, now);
}

/** Whether the setting waits because the server has just refused it. The controller's own settings never wait. */
export function isInBackoff({ memory }: NodeFacts, name: string, value: string, now: number): boolean {
  const refused = memory.refusedConfig;
  if (refused === undefined || Object.hasOwn(forcedSettings, name) || refused.settings[name] !== value)
    return false;
  return backoffLeftMs(refused, now) > 0;
}

/** Reports a setting of `spec.redis.config` that a server refuses or does not know. The other settings still apply. */
export function refusedSetting(group: GroupFacts): Finding | undefined {
  const { nodes, spec } = group;
  const finding = firstAmong(nodes, (node) => {
    const why = whyNotSet(node, spec.redis.config);
    if (why === undefined) return undefined;
    const fact = `Redis on ${node.name} refuses a setting of spec.redis.config.`;
    return worded({ reason: Reason.SettingRefused, fact, ...why });
  });
  return finding ?? recordedRefusal(group);
}

/** Reads the refusal from status, since `understudy status` or a new controller has not seen CONFIG SET fail. */
function recordedRefusal({ nodes, spec, status, generation }: GroupFacts): Finding | undefined {
  const message = status.internal?.refusedSetting;
  if (message === undefined || status.observedGeneration !== generation) return undefined;
  const stillDiffers = nodes.some(
    ({ data, memory }) =>
      data !== undefined &&
      memory.acceptedConfig === undefined &&
      Object.entries(spec.redis.config).some(([name, wanted]) => !isSame(data.config[name] ?? '', wanted)),
  );
  return stillDiffers ? { reason: Reason.SettingRefused, message } : undefined;
}

/** Directives of a config file that CONFIG GET does not show. */
const directives: readonly string[] = ['include', 'loadmodule', 'rename-command', 'user'];

function startOnlyAdvice(node: NodeFacts, names: readonly string[]): string {
  const value = names.every((name) => name === 'loadmodule') ? 'modules' : 'startConfig';
  const place =
    chartPodOf(node) === undefined
      ? 'the config file of Redis on each node, where a restart applies it'
      : `the Redis chart's value ${value}`;
  return `Redis takes ${names.join(', ')} only at start. Move that from spec.redis.config to ${place}.`;
}

function whyNotSet(node: NodeFacts, config: FailoverGroupSpec['redis']['config']): Wording | undefined {
  const { data: view, memory } = node;
  if (view === undefined) return undefined;
  const names = Object.keys(config);
  const refused = memory.refusedConfig;
  const rejected = names.filter((name) => refused?.settings[name] === config[name]);
  if (refused !== undefined && rejected.length > 0) {
    const startOnly = rejected.filter((name) => refused.startOnly?.includes(name));
    const fix = `Fix ${startOnly.length === 0 ? 'that value' : 'any other value'}, or remove it.`;
    const why = `It says: ${asSentence(refused.message)}`;
    if (startOnly.length === rejected.length) return { why, step: startOnlyAdvice(node, startOnly) };
    const step = startOnly.length === 0 ? fix : `${startOnlyAdvice(node, startOnly)} ${fix}`;
    return { why, step, more: 'The controller tries again, less and less often.' };
  }
  // A server that shows no settings at all does not let the controller run CONFIG GET.
  const unknown = names.find((name) => view.config[name] === undefined);
  if (unknown === undefined || view.config[fenceSetting] === undefined) return undefined;
  return directives.includes(unknown)
    ? { step: startOnlyAdvice(node, [unknown]) }
    : { why: `It does not know ${unknown}.`, step: 'Fix that name, or remove it.' };
}

/** Notes in memory which settings Redis refused. They are retried with backoff, together with earlier refusals. */
export function noteRefusedConfig(
  before: Memory,
  action: EffectOf<'applyConfig'>,
  refusal: Refused,
  at: number,
): Memory {
  const { node } = action;
  // If the refusal names no settings, all count as refused.
  const { settings: names, message } = refusal;
  const settingsIf = (isRefused: boolean) =>
    Object.fromEntries(
      Object.entries(action.settings).filter(([name]) => (names?.includes(name) ?? true) === isRefused),
    );
  const memory = noteAcceptedConfig(before, node, settingsIf(false));
  const earlier = nodeMemory(memory, node).refusedConfig;
  const settings = { ...earlier?.settings, ...settingsIf(true) };
  const count = (earlier?.count ?? 0) + 1;
  const startOnly = [...new Set([...(earlier?.startOnly ?? []), ...(refusal.startOnly ?? [])])];
  return withNodeMemory(memory, node, { refusedConfig: { settings, startOnly, count, at, message } });
}

/** Notes in memory that Redis accepted `settings`. The values that it shows next count as the ones that were set. */
export function noteAcceptedConfig(
  memory: Memory,
  node: string,
  settings: Readonly<Record<string, string>>,
): Memory {
  const accepted: Record<string, AcceptedSetting> = { ...nodeMemory(memory, node).acceptedConfig };
  for (const [name, wanted] of Object.entries(settings)) accepted[name] = { wanted };
  const { refusedConfig: refused } = nodeMemory(memory, node);
  const stillRefused =
    refused !== undefined && Object.keys(settings).every((name) => refused.settings[name] !== settings[name]);
  return withNodeMemory(memory, node, {
    refusedConfig: stillRefused ? refused : undefined,
    acceptedConfig: accepted,
  });
}
