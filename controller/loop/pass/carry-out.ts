import type { Action, Effect, Outcome } from '../../../reconcilers/action.ts';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import { epochOf } from '../../../reconcilers/facts/situation.ts';
import { noteOutcome, noteSent } from '../../../reconcilers/note-outcome.ts';
import { hasTrait, withoutDependents } from '../../../reconcilers/plan/action-order.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { Reach } from '../../ports/group-nodes.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';
import { executeAction, type PlanContext } from '../execute/execute-action.ts';
import { recheckAhead } from '../execute/roles.ts';
import type { FailingActions } from './failing-actions.ts';
import type { FinishedAction, SlowActions } from './slow-actions.ts';

export interface ActionDependencies extends Reach {
  readonly store: Pick<StorePort, 'get' | 'writeStatus'>;
  /** Absent: the pass waits for every action, however long it takes. */
  readonly slow?: SlowActions;
  /** Absent: an action that failed is repeated in the next pass. */
  readonly failing?: FailingActions;
  readonly emit: (event: ActionEvent) => void;
}

interface ActContext extends ActionDependencies {
  /** The nodes whose Redis answered this pass's probe. */
  readonly answering: readonly string[];
  /** When that probe ended (ms). */
  readonly probedAt: number;
}

export type ActionEvent =
  | {
      readonly kind: 'acted';
      readonly action: Action;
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

/**
 * No further action starts once the probe is this old (ms): after a freeze of this process, anything may have changed.
 */
const maxProbeAgeMs = 2_000;

/**
 * Runs a pass's actions in order, and returns the updated memory and the failed actions. Skips actions that depend on a
 * failed one. Once the probe is too old, the running action is suspended and the rest is left to the next pass.
 */
export async function carryOut(
  dependencies: ActContext,
  stored: StoredGroup,
  decision: Decision,
): Promise<{ remembered: Memory; failed: readonly Action[] }> {
  const { clock, emit, probedAt, slow } = dependencies;
  const { epoch } = decision;
  const reach = { ...dependencies, nodes: slow?.suspendable(dependencies.nodes) ?? dependencies.nodes };
  let remembered = decision.memory;
  const failed: Action[] = [];
  const done: Effect[] = [];
  let recheck: PlanContext['recheck'];
  for (let remaining: readonly Action[] = decision.actions; remaining.length > 0;) {
    const [action, ...later] = remaining;
    if (action === undefined) break;
    const begun = { action, epoch, begunAt: clock.now() };
    const leftMs = probedAt + maxProbeAgeMs - begun.begunAt;
    if (action !== decision.actions[0] && leftMs < 0) break;
    const planContext = { epoch, done, recheck };
    // If a promotion comes next, start the probe for its recheck now, to share this action's round trip.
    recheck = recheckAhead(reach, remaining);
    const work = (): Promise<Outcome> => runAction(reach, stored, action, planContext);
    if (hasTrait(action, 'background')) {
      // Its failure does not fail the pass, so the next pass still comes when planned.
      const outcome = await (slow?.run(begun, 0, work) ?? work());
      if (outcome === undefined) remembered = noteSent(remembered, action);
      else remembered = reportOutcome(dependencies, remembered, { ...begun, outcome });
      remaining = later;
      continue;
    }
    // Never suspend a failover's fence: the old Redis must stop first, and a probe meanwhile could still find it alive.
    const isFailoverFence = action.kind === 'fence' && !decision.verdict.settled;
    const outcome = await (slow === undefined || isFailoverFence ? work() : slow.run(begun, leftMs, work));
    if (outcome === undefined) return { remembered: noteSent(remembered, action), failed };
    remembered = reportOutcome(dependencies, remembered, { ...begun, outcome });
    // safeguard: unknown-is-failed
    if (outcome.kind !== 'done') failed.push(action);
    else if (action.kind !== 'record') done.push(action);
    // safeguard: skip-dependents
    remaining = outcome.kind === 'done' ? later : withoutDependents(later, [action]);
    const leftOut = later.filter((one) => !remaining.includes(one));
    if (leftOut.length > 0) emit({ kind: 'leftOut', actions: leftOut, after: action, outcome });
  }
  return { remembered, failed };
}

export function reportOutcome(
  { clock, emit, failing }: ActionDependencies,
  memory: Memory,
  { action, epoch, begunAt, outcome }: FinishedAction,
): Memory {
  const endedAt = clock.now();
  failing?.note(action, outcome, endedAt);
  emit({ kind: 'acted', action, epoch, outcome, milliseconds: endedAt - begunAt });
  return noteOutcome(memory, action, outcome, { begunAt, endedAt, epoch });
}

async function runAction(
  dependencies: ActContext,
  stored: StoredGroup,
  action: Action,
  planContext: PlanContext,
): Promise<Outcome> {
  const { epoch } = planContext;
  if (action.kind !== 'record') {
    const promoted = (node: string) => dependencies.emit({ kind: 'promoted', node, epoch });
    return executeAction({ ...dependencies, promoted }, action, planContext);
  }
  const write = dependencies.store.writeStatus(stored.key, action.status, stored.version);
  const outcome = await (dependencies.slow?.wait(write) ?? write);
  if (outcome.kind === 'done' && epoch > epochOf(stored.status)) await claimEpoch(dependencies, epoch);
  return outcome;
}

/**
 * Claims a new epoch at every Redis that answered, even if there is nothing to do there. That kills the
 * connections of an older controller that was frozen in the middle of its work. Failed claims are ignored.
 */
async function claimEpoch({ nodes, answering }: ActContext, epoch: number): Promise<void> {
  await Promise.all(answering.map((name) => nodes.get(name)?.redis.claim(epoch)));
}
