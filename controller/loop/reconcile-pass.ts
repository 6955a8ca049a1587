import type { Action, Effect, Outcome } from '../../reconcilers/action.ts';
import type { Memory } from '../../reconcilers/facts/memory.ts';
import type { NodeObservation, Observation } from '../../reconcilers/facts/observation.ts';
import { epochOf, type Situation } from '../../reconcilers/facts/situation.ts';
import { renewals } from '../../reconcilers/fencing/lease.ts';
import { noteOutcome, noteSent } from '../../reconcilers/note-outcome.ts';
import { withoutDependents } from '../../reconcilers/plan/action-order.ts';
import { withoutWaiting } from '../../reconcilers/plan/repeated-actions.ts';
import type { Finding } from '../../reconcilers/reasons.ts';
import { type Decision, reconcile, takeOver } from '../../reconcilers/reconcile.ts';
import { executeAction } from '../execute/execute-action.ts';
import type { GroupNode, Reach } from '../ports/group-nodes.ts';
import type { LeaseTerms } from '../ports/host.ts';
import type { Masker } from '../ports/secret.ts';
import type { StoredGroup, StorePort } from '../ports/store.ts';
import { withoutSecrets } from '../secrets/masked-status.ts';
import type { FailingActions } from './failing-actions.ts';
import type { Observer } from './observe.ts';
import { overridesOf } from './overrides.ts';
import type { Finished, SlowActions } from './slow-actions.ts';
import type { ProgramLook } from './watches/program-watch.ts';

/** The parts that one pass uses. */
export interface PassDependencies extends Reach {
  readonly store: Pick<StorePort, 'get' | 'writeStatus'>;
  readonly observer: Observer;
  /** What the comparisons of content have found for the nodes as they were just seen. Absent: none is made. */
  readonly comparisons?: (seen: Observation) => Pick<Observation, 'comparisons' | 'snapshotReports'>;
  /** What is known of the programs beside what systemd says. */
  readonly programs?: () => ProgramLook;
  /** Why the newest document is not in force. */
  readonly problem?: Finding | undefined;
  /** Runs the work of a pass and renews the leases meanwhile. Absent: no work takes that long. */
  readonly keepLeases?: KeepLeases;
  /** Absent: the pass waits for every action, however long it takes. */
  readonly slow?: SlowActions;
  /** Absent: an action that failed is repeated in the next pass. */
  readonly failing?: FailingActions;
  /** Asked after the observation. False: another controller manages these servers, and the pass ends. */
  readonly mayAct?: (observation: Observation) => Promise<boolean>;
  /** The function that decides; absent: the planner. The model repeats a pass many times and decides once. */
  readonly decide?: (situation: Situation) => Decision;
  /** Absent: secrets in status are masked only by their form. */
  readonly masker?: Masker | undefined;
  /** Called for every step, for logs and tests. */
  readonly tell: (event: PassEvent) => void;
}

interface Acting extends PassDependencies {
  /** The nodes whose Redis answered this pass's look. */
  readonly answering: readonly string[];
  /** When that look ended (ms). */
  readonly lookedAt: number;
}

export type KeepLeases = <T>(
  nodes: ReadonlyMap<string, GroupNode>,
  leases: ReadonlyMap<string, LeaseTerms>,
  work: () => Promise<T>,
) => Promise<T>;

export type PassEvent =
  | { readonly kind: 'decided'; readonly decision: Decision; readonly situation: Situation }
  | {
      readonly kind: 'acted';
      readonly action: Action;
      /** The epoch of the action. */
      readonly epoch: number;
      readonly outcome: Outcome;
      readonly milliseconds: number;
    }
  /** A handover has made the node the primary. */
  | { readonly kind: 'promoted'; readonly node: string; readonly epoch: number }
  /** Planned actions that this pass skips because they depend on one that was not done. */
  | {
      readonly kind: 'leftOut';
      readonly actions: readonly Action[];
      readonly after: Action;
      readonly outcome: Outcome;
    };

export interface PassResult {
  readonly memory: Memory;
  /** acted: look again at once; failed: after a short pause; idle: on an event, or at the next probe. */
  readonly result: 'acted' | 'failed' | 'idle';
  readonly lookAgainInMs?: number;
}

/** Observes, decides, records and acts, once. Actions that depend on one that was not done wait for the next pass. */
export async function reconcilePass(
  dependencies: PassDependencies,
  stored: StoredGroup,
  memory: Memory,
): Promise<PassResult> {
  const { clock, observer, nodes, tell, slow } = dependencies;
  const finished = (await slow?.resume(epochOf(stored.status))) ?? [];
  // A record among them has changed the status that this pass began with.
  if (finished.length > 0)
    return {
      memory: finished.reduce((noted, one) => concluded(dependencies, noted, one), memory),
      result: 'acted',
    };
  const leases = renewals(stored.group.spec, stored.status, memory);
  const seen = await observer.observe(nodes.values(), leases);
  const isPlacingUnits = slow
    ?.under(epochOf(stored.status))
    .some(({ kind }) => kind === 'startUnits' || kind === 'stopUnits');
  const observation: Observation = {
    ...seen,
    ...dependencies.comparisons?.(seen),
    ...dependencies.programs?.(),
    ...(isPlacingUnits === true ? { isPlacingUnits } : {}),
  };
  const situation: Situation = {
    spec: stored.group.spec,
    generation: stored.group.metadata.generation ?? 0,
    overrides: overridesOf(stored.group.metadata.annotations ?? {}),
    status: stored.status,
    observation,
    memory,
    now: clock.now(),
    ...(dependencies.problem === undefined ? {} : { problem: dependencies.problem }),
    ...(stored.commandOptions === undefined ? {} : { commandOptions: stored.commandOptions }),
  };
  if (dependencies.mayAct !== undefined && !(await dependencies.mayAct(observation)))
    return { memory, result: 'idle' };
  const decided = dependencies.decide?.(situation) ?? takeOver(situation) ?? reconcile(situation);
  const decision = withoutSecrets(decided, stored.status, dependencies.masker);
  const lookedAt = situation.now;
  const answering = observation.nodes.flatMap(({ name, redis }) => (redis.state === 'answers' ? [name] : []));
  tell({ kind: 'decided', decision, situation });
  if (decision.actions.length === 0) updateStartRecords(nodes, situation);
  const keep: KeepLeases = dependencies.keepLeases ?? ((_nodes, _leases, work) => work());
  const kept = renewals(stored.group.spec, decision.status, decision.memory);
  const backedOff = dependencies.failing?.backedOff(decision.actions, lookedAt) ?? [];
  const actions = withoutWaiting(decision.actions, [...(slow?.under(decision.epoch) ?? []), ...backedOff]);
  await renewLate(nodes, { leases: accepted(leases, observation), kept }, actions);
  const { remembered, failed } = await (actions.length === 0
    ? { remembered: decision.memory, failed: [] }
    : keep(nodes, kept, () =>
        carryOut({ ...dependencies, answering, lookedAt }, stored, { ...decision, actions }),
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

/** The lease renewals of this look that hosts accepted. A host refuses one with an older epoch than it knows. */
function accepted(
  leases: ReadonlyMap<string, LeaseTerms>,
  { nodes }: Observation,
): ReadonlyMap<string, LeaseTerms> {
  const isRefused = ({ name, host }: NodeObservation): boolean =>
    host.state === 'answers' && host.epoch > (leases.get(name)?.epoch ?? 0);
  const refusing = new Set(nodes.filter(isRefused).map(({ name }) => name));
  return new Map([...leases].filter(([name]) => !refusing.has(name)));
}

/**
 * Renews the lease of a node before units start there, if this pass's look did not: a controller that has just started
 * renews nothing with its first look. If the lease had expired, the node's watch would soon stop the new units.
 */
async function renewLate(
  nodes: ReadonlyMap<string, GroupNode>,
  { leases, kept }: Readonly<Record<'leases' | 'kept', ReadonlyMap<string, LeaseTerms>>>,
  actions: readonly Action[],
): Promise<void> {
  for (const action of actions) {
    if (action.kind !== 'startUnits' || leases.has(action.node)) continue;
    const terms = kept.get(action.node);
    // safeguard: renew-before-start
    if (terms !== undefined) await nodes.get(action.node)?.host?.observe(terms);
  }
}

/** How old (ms) a look may be for another action: if this process was frozen, everything may have changed meanwhile. */
const longestRestMs = 2_000;

/**
 * Carries out the actions in order. Skips those that depend on one that was not done. Once the look is too old, the rest
 * waits for the next pass, and an action that is still waiting for an answer is suspended.
 */
async function carryOut(
  dependencies: Acting,
  stored: StoredGroup,
  decision: Decision,
): Promise<{ remembered: Memory; failed: readonly Action[] }> {
  const { clock, tell, lookedAt, slow } = dependencies;
  const { epoch } = decision;
  const reach = { ...dependencies, nodes: slow?.suspendable(dependencies.nodes) ?? dependencies.nodes };
  let remembered = decision.memory;
  const failed: Action[] = [];
  const done: Effect[] = [];
  for (let rest: readonly Action[] = decision.actions; rest.length > 0; ) {
    const [action, ...later] = rest;
    if (action === undefined) break;
    const begun = { action, epoch, begunAt: clock.now() };
    const leftMs = lookedAt + longestRestMs - begun.begunAt;
    if (action !== decision.actions[0] && leftMs < 0) break;
    const work = (): Promise<Outcome> => act(reach, stored, { action, epoch, done });
    // The failover needs its fence first, and a probe meanwhile could find the dying Redis alive for a moment.
    const isFailoverFence = action.kind === 'fence' && !decision.verdict.settled;
    const outcome = await (slow === undefined || isFailoverFence ? work() : slow.run(begun, leftMs, work));
    if (outcome === undefined) return { remembered: noteSent(remembered, action), failed };
    remembered = concluded(dependencies, remembered, { ...begun, outcome });
    // safeguard: unknown-is-failed
    if (outcome.kind !== 'done') failed.push(action);
    else if (action.kind !== 'record') done.push(action);
    // safeguard: skip-dependents
    rest = outcome.kind === 'done' ? later : withoutDependents(later, [action]);
    const leftOut = later.filter((one) => !rest.includes(one));
    if (leftOut.length > 0) tell({ kind: 'leftOut', actions: leftOut, after: action, outcome });
  }
  return { remembered, failed };
}

/** Reports the outcome of an action, and takes it into memory. */
function concluded(
  { clock, tell, failing }: PassDependencies,
  memory: Memory,
  { action, epoch, begunAt, outcome }: Finished,
): Memory {
  const endedAt = clock.now();
  failing?.note(action, outcome, endedAt);
  tell({ kind: 'acted', action, epoch, outcome, milliseconds: endedAt - begunAt });
  return noteOutcome(memory, action, outcome, { endedAt, epoch });
}

async function act(
  dependencies: Acting,
  stored: StoredGroup,
  { action, epoch, done }: { action: Action; epoch: number; done: readonly Effect[] },
): Promise<Outcome> {
  if (action.kind !== 'record') {
    const promoted = (node: string) => dependencies.tell({ kind: 'promoted', node, epoch });
    return executeAction({ ...dependencies, promoted }, action, { epoch, done });
  }
  const write = dependencies.store.writeStatus(stored.key, action.status, stored.version);
  const outcome = await (dependencies.slow?.wait(write) ?? write);
  if (outcome.kind === 'done' && epoch > epochOf(stored.status)) await announce(dependencies, epoch);
  return outcome;
}

/**
 * Claims a new epoch at every Redis that answered, even if there is nothing to do there. That ends the connections of an
 * older controller that was frozen in the middle of its work. Failed claims are ignored.
 */
async function announce({ nodes, answering }: Acting, epoch: number): Promise<void> {
  await Promise.all(answering.map((name) => nodes.get(name)?.redis.claim(epoch)));
}

/**
 * Keeps each host's start record current, in the background. Call it only in a pass without actions, so that it never
 * competes with a change of primary. Actions store the record themselves (execute/persist.ts).
 */
export function updateStartRecords(nodes: ReadonlyMap<string, GroupNode>, situation: Situation): void {
  const { currentPrimary, transition, epoch = 0 } = situation.status;
  if (currentPrimary === undefined || transition !== undefined) return;
  for (const { name, redis } of situation.observation.nodes) {
    const { host, startRecord } = nodes.get(name) ?? {};
    if (startRecord === undefined || redis.state !== 'answers' || redis.guard === undefined) continue;
    // Neither a second primary nor a primary that has restarted as a replica may keep that role.
    if ((redis.role === 'primary') !== (name === currentPrimary)) continue;
    void host?.recordStart?.(startRecord(redis), epoch);
  }
}
