import type { Action } from '../../../reconcilers/action.ts';
import { type Memory, nodeMemory } from '../../../reconcilers/facts/memory.ts';
import type { NodeObservation, Observation } from '../../../reconcilers/facts/observation.ts';
import { epochOf, type Overrides, type Situation } from '../../../reconcilers/facts/situation.ts';
import type { Wall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { renewals } from '../../../reconcilers/fencing/lease.ts';
import { withoutWaiting } from '../../../reconcilers/plan/repeated-actions.ts';
import type { Finding } from '../../../reconcilers/reasons.ts';
import { type Decision, decide } from '../../../reconcilers/reconcile.ts';
import { secondsSinceReplaced } from '../../../reconcilers/transition/history.ts';
import { withoutSecrets } from '../../adapters/secrets/masked-status.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { LeaseOptions } from '../../ports/host.ts';
import type { Masker } from '../../ports/secret.ts';
import type { StoredGroup } from '../../ports/store.ts';
import { type ActionDependencies, type ActionEvent, carryOut, reportOutcome } from './carry-out.ts';
import { readClientNeeds } from './client-needs.ts';
import { beginsDeferrableMove } from './deferrable-move.ts';
import { readFreshHashes } from './fresh-hashes.ts';
import type { KeepLeases } from './lease-keeper.ts';
import type { Observer } from './observe.ts';
import { overridesOf } from './overrides.ts';

export interface PassDependencies extends ActionDependencies {
  readonly observer: Observer;
  /** What the background work has found, given the nodes as they were just seen. Absent: there is none. */
  readonly reports?: (seen: Observation, overrides: Overrides) => Omit<Observation, 'nodes'>;
  /** Why the newest version of the group's spec is not in force. */
  readonly problem?: Finding | undefined;
  /** Runs the work of a pass and renews the leases meanwhile. Absent: no work takes that long. */
  readonly keepLeases?: KeepLeases;
  /** Asked after the observation. False: another controller manages these servers, and the pass ends. */
  readonly mayAct?: (observation: Observation) => Promise<boolean>;
  /**
   * Replaces the planner, to reuse a decision. The model checker, for one, repeats a pass many times and decides once.
   */
  readonly decide?: (situation: Situation) => Decision;
  /** Masks known secrets in status. Absent: only text that looks like a secret is masked. */
  readonly masker?: Masker | undefined;
  readonly isElected?: boolean | undefined;
  readonly wall: Wall;
  /** Called for every step, for logs and tests. */
  readonly emit: (event: PassEvent) => void;
}

export type PassEvent =
  { readonly kind: 'decided'; readonly decision: Decision; readonly situation: Situation } | ActionEvent;

export interface PassResult {
  readonly memory: Memory;
  /** acted: probe again at once; failed: after a short pause; idle: on an event, or at the next probe. */
  readonly result: 'acted' | 'failed' | 'idle';
  readonly lookAgainInMs?: number;
}

/** Observes, decides, records and acts, once. Actions that depend on one that was not done wait for the next pass. */
export async function reconcilePass(
  dependencies: PassDependencies,
  stored: StoredGroup,
  memory: Memory,
): Promise<PassResult> {
  const { clock, observer, nodes, emit, slow } = dependencies;
  // Continue the actions that an earlier pass suspended, if the calls that they were waiting for have returned.
  const finished = (await slow?.resume(epochOf(stored.status))) ?? [];
  // End the pass here: a finished `record` action may have changed the status that it began with.
  if (finished.length > 0)
    return {
      memory: finished.reduce((noted, one) => reportOutcome(dependencies, noted, one), memory),
      result: 'acted',
    };
  for (const node of nodes.values()) node.noteRecord?.(stored.status);
  const leases = renewals(stored.group.spec, stored.status, memory);
  const seen = await observer.observe(nodes.values(), leases);
  const isPlacingUnits = slow
    ?.under(epochOf(stored.status))
    .some(({ kind }) => kind === 'startUnits' || kind === 'stopUnits');
  const overrides = overridesOf(stored.group.metadata.annotations ?? {});
  const observation: Observation = {
    ...seen,
    ...dependencies.reports?.(seen, overrides),
    ...(isPlacingUnits === true ? { isPlacingUnits } : {}),
  };
  let situation: Situation = {
    spec: stored.group.spec,
    generation: stored.group.metadata.generation ?? 0,
    overrides,
    status: stored.status,
    observation,
    memory,
    now: clock.now(),
    wall: dependencies.wall,
    ...(dependencies.isElected === true && { isElected: true }),
    ...(dependencies.problem === undefined ? {} : { problem: dependencies.problem }),
    ...(stored.commandOptions === undefined ? {} : { commandOptions: stored.commandOptions }),
  };
  if (dependencies.mayAct !== undefined && !(await dependencies.mayAct(observation)))
    return { memory, result: 'idle' };
  const decideNow = (): Decision => (dependencies.decide ?? decide)(situation);
  let decided = decideNow();
  // Before a switchover that can wait, read the ACL users and hash the files, and decide again on those.
  if (beginsDeferrableMove(situation, decided)) {
    const hashed = await readFreshHashes(dependencies, situation.spec, observation);
    const checked = await readClientNeeds([...nodes.values()], hashed);
    situation = { ...situation, observation: checked };
    if (checked !== observation) decided = decideNow();
  }
  const decision = withoutSecrets(decided, situation, dependencies.masker);
  const probedAt = situation.now;
  const answering = observation.nodes.flatMap(({ name, redis }) => (redis.state === 'answers' ? [name] : []));
  emit({ kind: 'decided', decision, situation });
  redirectClients(nodes, situation, decision);
  if (decision.actions.length === 0) updateStartRecords(nodes, situation);
  // Status is recorded first, so pass its group ID on now: a new group's servers get resync guard and mark at once.
  else for (const node of nodes.values()) node.noteRecord?.(decision.status);
  // A busy controller may not have a pass without actions for many seconds.
  if (situation.status.currentPrimary !== undefined)
    for (const { host } of nodes.values()) host?.announceController?.();
  const whileRenewing: KeepLeases = dependencies.keepLeases ?? ((_nodes, _leases, work) => work());
  // `leases` were sent with the probe. `kept` are those to renew while the actions run, as of the new decision.
  const kept = keptLeases(stored, decision);
  const backedOff = dependencies.failing?.backedOff(decision.actions, probedAt) ?? [];
  const actions = withoutWaiting(decision.actions, [...(slow?.under(decision.epoch) ?? []), ...backedOff]);
  await renewBeforeStart(nodes, { leases: acceptedLeases(leases, observation), kept }, actions);
  const { remembered, failed } = await (actions.length === 0
    ? { remembered: decision.memory, failed: [] }
    : whileRenewing(nodes, kept, () =>
        carryOut({ ...dependencies, answering, probedAt }, stored, { ...decision, actions }),
      ));
  const hasFailed = failed.length > 0 || backedOff.length > 0;
  const lookAgainInMs = hasFailed ? decision.verdict.decidesInMs : decision.lookAgainInMs;
  const acted = actions.some((action) => action.kind !== 'record');
  return {
    memory: remembered,
    result: hasFailed ? 'failed' : acted ? 'acted' : 'idle',
    ...(lookAgainInMs === undefined ? {} : { lookAgainInMs }),
  };
}

/** The leases to renew while the actions run. The pass waits for these renewals, so an unreachable host gets none. */
function keptLeases({ group, status }: StoredGroup, decision: Decision): ReadonlyMap<string, LeaseOptions> {
  // The decision's status may not be stored yet, and only the stored one permits a long lease.
  const permitted = renewals(group.spec, status, decision.memory);
  const kept = new Map<string, LeaseOptions>();
  for (const [name, { isLong, ...options }] of renewals(group.spec, decision.status, decision.memory)) {
    if (nodeMemory(decision.memory, name).hostAnswers !== true) continue;
    kept.set(name, isLong && permitted.get(name)?.isLong ? { ...options, isLong } : options);
  }
  return kept;
}

/** The lease renewals of this probe that hosts accepted. A host refuses one with an older epoch than it knows. */
function acceptedLeases(
  leases: ReadonlyMap<string, LeaseOptions>,
  { nodes }: Observation,
): ReadonlyMap<string, LeaseOptions> {
  const isRefused = ({ name, host }: NodeObservation): boolean =>
    host.state === 'answers' && host.epoch > (leases.get(name)?.epoch ?? 0);
  const refusing = new Set(nodes.filter(isRefused).map(({ name }) => name));
  return new Map([...leases].filter(([name]) => !refusing.has(name)));
}

/**
 * Renews the lease of a node before units start there, if this pass's probe did not: a controller that has just started
 * renews nothing with its first probe. If the lease had expired, the node's watchdog would soon stop the new units.
 */
async function renewBeforeStart(
  nodes: ReadonlyMap<string, GroupNode>,
  { leases, kept }: Readonly<Record<'leases' | 'kept', ReadonlyMap<string, LeaseOptions>>>,
  actions: readonly Action[],
): Promise<void> {
  for (const action of actions) {
    if (action.kind !== 'startUnits' || leases.has(action.node)) continue;
    const options = kept.get(action.node);
    // safeguard: renew-before-start
    if (options !== undefined) await nodes.get(action.node)?.host?.observe(options);
  }
}

/**
 * Updates each host's start record (Redis's next role and settings) in the background. Call it only in a pass
 * without actions, so that it never competes with a change of primary. Actions store the record themselves
 * (execute/persist.ts).
 */
export function updateStartRecords(nodes: ReadonlyMap<string, GroupNode>, situation: Situation): void {
  const { currentPrimary, transition, internal, epoch = 0 } = situation.status;
  if (currentPrimary === undefined || transition !== undefined) return;
  for (const { name, redis } of situation.observation.nodes) {
    const { host, startRecord } = nodes.get(name) ?? {};
    if (startRecord === undefined || redis.state !== 'answers' || redis.guard === undefined) continue;
    // Neither a second primary nor a primary that has restarted as a replica may keep that role.
    if ((redis.role === 'primary') !== (name === currentPrimary)) continue;
    // A primary that a restore left without a replica must restart refusing writes
    // (docs/design/restore.md#the-only-copy).
    if (name === internal?.onlyCopy?.node) continue;
    void host?.recordStart?.(startRecord(redis), epoch);
  }
}

/** How long (s) a promotion is announced to clients. By then StackExchange.Redis has read the roles again by itself. */
const announcedSeconds = 60;

/**
 * Redirects clients to a new primary, in the background. It is driven by status, so the next controller continues it.
 */
function redirectClients(
  nodes: ReadonlyMap<string, GroupNode>,
  situation: Situation,
  { status }: Decision,
): void {
  if (situation.spec.paused) return;
  const { transition, lastTransition, currentPrimary } = status;
  const since = (node = '') => (transition ? undefined : secondsSinceReplaced(status, node, situation));
  const isNew = transition !== undefined || (since(lastTransition?.from) ?? Infinity) < announcedSeconds;
  for (const { name, redis } of situation.observation.nodes) {
    if (redis.state !== 'answers' || redis.otherAgent) continue;
    if (name !== (transition?.to ?? currentPrimary))
      void nodes.get(name)?.redis.dropLateClients?.(since(name));
    else if (isNew && redis.role === 'primary')
      void nodes.get(name)?.redis.announcePromotion?.(transition?.from !== undefined);
  }
}
