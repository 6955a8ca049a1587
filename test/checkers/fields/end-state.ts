import type { Status } from '../../../crd/status.ts';
import { comparedSettings, managedSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import type { FieldStage } from './field-stage.ts';

const nowhere = 'nowhere';

/** Figures and times move with the way that was taken; what is left must not. */
const withoutFigures = (text: string): string =>
  text.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME').replaceAll(/@\d+|"\d+"/g, '#');

function conditionsOf({ conditions = [] }: Status): unknown {
  return conditions
    .filter(({ type }) => type !== 'SettingsAlike')
    .map(({ type, status, reason, message }) => [type, status, reason, withoutFigures(message)]);
}

function statusOf({ spec, status }: FieldStage): unknown {
  const {
    currentPrimary,
    lastRequestedPrimary,
    demoting,
    configNotSaved,
    stoppedRedis,
    fences,
    failedAttempt,
  } = status;
  const placeOf = (name: string) => spec.nodes.find((node) => node.name === name);
  return {
    currentPrimary,
    lastRequestedPrimary,
    open: status.transition?.kind,
    demoting,
    // A config write to an unreachable node stays pending, and is reported.
    configNotSaved: (configNotSaved ?? []).filter((name) => placeOf(name)?.redis.host !== nowhere),
    stoppedRedis,
    // For an unreachable host, the proof that it is off depends on its last observation.
    fences: (fences ?? [])
      .filter(({ node }) => placeOf(node)?.ssh?.host !== nowhere)
      .map(({ node, proof }) => [node, proof]),
    failedAttempt: failedAttempt && [failedAttempt.to, failedAttempt.back, failedAttempt.reason],
    rotating: status.passwordRotation !== undefined,
    replicaLagBytes: status.replicaLagBytes,
    conditions: conditionsOf(status),
  };
}

/**
 * Each node as status shows it. For a node that cannot be reached, older values are left out. A node that was taken out of the
 * spec goes on as a replica outside the group.
 */
function nodesOf({ spec, status }: FieldStage): unknown {
  return status.nodes?.map(({ lastIoSecondsAgo: _io, usedMemoryBytes: _memory, ...node }) => {
    const { outsideReplica: _left, ...rest } = node;
    const lease = node.lease && { ...node.lease, runId: undefined };
    const { redis, ssh } = spec.nodes.find(({ name }) => name === node.name) ?? {};
    return {
      ...rest,
      ...(redis?.host === nowhere ? { inSync: undefined, lagBytes: undefined, lease } : {}),
      ...(ssh?.host === nowhere ? { lease: undefined } : {}),
    };
  });
}

function pick(config: Readonly<Record<string, string>>, names: readonly string[]): unknown {
  return names.map((name) => [name, config[name]]);
}

/** Everything that a person could see of the group at rest, except times, epochs and counts. */
export function endState(stage: FieldStage): Record<string, unknown> {
  const { spec, world } = stage;
  // What a previous spec set and this one does not name is left as it is, and compared between the nodes.
  const settings = managedSettings(spec)
    .filter((name) => Object.hasOwn(spec.redis.config, name) || !comparedSettings.includes(name))
    .sort();
  // Hosts that the spec does not lead to, though their Redis is in it: what runs there is not known.
  const unseen = new Set(spec.nodes.flatMap(({ redis, ssh }) => (ssh?.host === nowhere ? [redis.host] : [])));
  const machines = spec.nodes.map(({ redis }) => redis.host.replace(/-too$/, ''));
  const onStage = [...world.redis.values()].filter(({ name }) => machines.includes(name));
  // A unit that was removed from the spec is left as it is.
  const wanted = new Set(spec.units.map(({ name }) => name));
  return {
    status: statusOf(stage),
    nodes: nodesOf(stage),
    redis: onStage.map((redis) => [
      redis.name,
      redis.process,
      redis.role,
      redis.of,
      redis.role === 'replica' ? redis.link : undefined,
      redis.pausedUntil > world.now,
    ]),
    configs: onStage.map((redis) => [redis.name, pick(redis.config, settings)]),
    files: onStage.map((redis) => [redis.name, redis.savedRole, pick(redis.savedConfig, settings)]),
    units: [...world.hosts.values()].map(({ name, units }) => [
      name,
      [...units].flatMap(([unit, { state }]) => (state === 'running' && wanted.has(unit) ? [unit] : [])),
    ]),
    leases: [...world.hosts.values()].map(({ name, leaseUntil }) => [
      name,
      unseen.has(name) ? undefined : leaseUntil !== undefined,
    ]),
    violations: stage.violations,
  };
}

/** The paths at which two end states differ, with both values. */
export function differences(one: unknown, other: unknown, path = ''): string[] {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null)
    return Object.is(one, other) ? [] : [`${path}: ${JSON.stringify(one)} ≠ ${JSON.stringify(other)}`];
  const keys = new Set([...Object.keys(one), ...Object.keys(other)]);
  return [...keys].flatMap((key) =>
    differences(Reflect.get(one, key), Reflect.get(other, key), `${path}/${key}`),
  );
}
