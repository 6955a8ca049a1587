/**
 * Detects actions that keep succeeding without effect, as when another tool undoes them. They back off and
 * are reported.
 */

import type { Action, Effect, Outcome } from '../action.ts';
import { backoffMs } from '../backoff.ts';
import { say } from '../facts/advice.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import type { Memory, Repetition } from '../facts/memory.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { worded } from '../facts/wording.ts';
import { powerOffBackoffMs } from '../fencing/fence-commands.ts';
import { withFields } from '../fields.ts';
import { type Finding, Reason } from '../reasons.ts';
import { hasTrait, withoutDependents } from './action-order.ts';
import type { Plan } from './plan.ts';

/** An action that succeeds this often in a row, and is still needed, counts as ineffective. */
const maxRepetitions = 10;
/** An action that is not needed for this long (ms) has had its effect. */
const forgetAfterMs = 5_000;
const firstBackoffMs = 1_000;
const maxBackoffMs = 30_000;

/** Fields that the comparison of actions ignores: offsets and replication IDs move while the action stays the same. */
const volatileFields: readonly string[] = ['data', 'expectedData', 'expectedOffset', 'history'];

/** Returns a key that is equal for actions that do the same. */
export const identityOf = (action: Action): string =>
  action.kind === 'record'
    ? action.kind
    : JSON.stringify(action, (key, value: unknown) => (volatileFields.includes(key) ? undefined : value));

/** Removes the `waiting` actions from `planned`, and also the actions that depend on them. */
export function withoutWaiting<One extends Action>(
  planned: readonly One[],
  waiting: readonly Action[],
): One[] {
  const ids = waiting.map(identityOf);
  const actions: One[] = [];
  for (let [next, ...rest] = planned; next !== undefined; [next, ...rest] = rest)
    if (ids.length > 0 && ids.includes(identityOf(next))) rest = withoutDependents(rest, [next]);
    else actions.push(next);
  // `expectAddress` readies the virtual IP for a handover. Drop it while that waits, or every pass would repeat it.
  const handsOver = actions.some(({ kind }) => kind === 'handOver');
  return actions.filter(({ kind }) => handsOver || kind !== 'expectAddress');
}

/** Describes the action for a message. Omits the values of settings, which may be secret. */
function purposeOf(action: Effect): string {
  if (action.kind === 'applyConfig') {
    const login = action.replicationLogin ? ['masteruser', 'masterauth'] : [];
    return `set ${[...Object.keys(action.settings), ...login].join(', ')}`;
  }
  if (action.kind === 'setGuard') return `turn the resync guard ${action.on ? 'on' : 'off'}`;
  if (action.kind === 'admitReplicas') return "update the resync guard's ACL users";
  if (action.kind === 'preserve') return 'preserve a snapshot';
  if (action.kind === 'repoint') return `replicate from ${action.to}`;
  if (action.kind === 'stopUnits' || action.kind === 'shutOut') return `stop ${action.units.join(', ')}`;
  return `run the action ${action.kind}`;
}

function summarize(action: Effect): Pick<Repetition, 'kind' | 'node' | 'purpose' | 'step'> {
  const { kind } = action;
  const node = kind === 'handOver' ? action.to : action.node;
  return { kind, node, purpose: purposeOf(action), ...(kind === 'preserve' ? { step: action.step } : {}) };
}

/** Counts a successful action. A failure clears all counts: it explains the repetitions, and has its own backoff. */
export function noteRepetition(
  memory: Memory,
  action: Effect,
  outcome: Outcome,
  { endedAt, epoch }: { readonly endedAt: number; readonly epoch: number },
): Memory {
  if (outcome.kind !== 'done') return withFields(memory, { repetitions: undefined });
  // Do not count starts: a worker may need any number of them, and failed starts have their own backoff.
  if (action.kind === 'startUnits') return memory;
  const id = identityOf(action);
  const { repetitions = [] } = memory;
  const before = repetitions.find((one) => one.id === id && one.epoch === epoch);
  const others = repetitions.filter((one) => one.id !== id);
  const count = (before?.count ?? 0) + 1;
  const counted = { ...before, ...summarize(action), id, epoch, count, doneAt: endedAt, neededAt: endedAt };
  return { ...memory, repetitions: [...others, counted] };
}

/** Forgets the actions that have had their effect. A restart of Redis or a new epoch also starts the count again. */
export function repetitionsAfter({ memory, nodes, now }: GroupFacts, plan: Plan, epoch: number): Memory {
  if (memory.repetitions === undefined) return memory;
  const planned = plan.actions.map(identityOf);
  const current = memory.repetitions.flatMap((one): Repetition[] => {
    const runId = nodes.find(({ name }) => name === one.node)?.data?.runId ?? one.runId;
    if (one.epoch !== epoch || runId !== (one.runId ?? runId)) return [];
    const isNeeded = planned.includes(one.id) || isStillSaving(one, plan);
    const neededAt = isNeeded ? now : one.neededAt;
    return now - neededAt < forgetAfterMs ? [{ ...one, runId, neededAt }] : [];
  });
  return withFields(memory, { repetitions: current });
}

/** True while a snapshot is being written and copied. That can take minutes, and only then does its effect show. */
const isStillSaving = ({ node, step }: Repetition, { notFollowing }: Plan): boolean =>
  step === 'save' && notFollowing?.[node]?.reason === Reason.PreservingData;

const ineffectiveRepetitions = ({ repetitions = [] }: Memory): Repetition[] =>
  repetitions.filter(({ count }) => count >= maxRepetitions);

function retryAt({ count, doneAt }: Repetition, action: Effect): number {
  const maxMs = hasTrait(action, 'urgent') ? firstBackoffMs : maxBackoffMs;
  return doneAt + backoffMs(count - maxRepetitions + 1, firstBackoffMs, maxMs);
}

export function withoutBackedOff(group: GroupFacts, plan: Plan): Plan {
  const { memory, now } = group;
  const repeated = ineffectiveRepetitions(memory);
  const waitMs = (action: Effect): number => {
    const repetition = repeated.find(({ id }) => id === identityOf(action));
    return repetition === undefined
      ? powerOffBackoffMs(memory, action, group)
      : retryAt(repetition, action) - now;
  };
  const waiting = plan.actions.filter((action) => waitMs(action) > 0);
  if (waiting.length === 0) return plan;
  const retryInMs = Math.min(plan.retryInMs ?? maxBackoffMs, ...waiting.map(waitMs));
  return { ...plan, actions: withoutWaiting(plan.actions, waiting), retryInMs };
}

export const ineffectiveActions = (group: GroupFacts): Finding[] =>
  ineffectiveRepetitions(group.memory)
    .filter(({ doneAt, neededAt, count }) => neededAt > doneAt || count > maxRepetitions)
    // Report each purpose once per node: `stopUnits` and `shutOut` have the same one.
    .filter(
      (one, at, all) =>
        at === all.findIndex(({ node, purpose }) => node === one.node && purpose === one.purpose),
    )
    .map(({ kind, node, purpose }) => {
      const clients = redisCommand(group.spec, nodeOf(group, node), ['CLIENT', 'LIST']);
      return worded({
        reason: Reason.ActionIneffective,
        subject: `${node}/${kind}`,
        fact: `The controller's command to ${purpose} on ${node} keeps succeeding, but is needed again each time, so it is now repeated with backoff.`,
        step: 'Look for a script, a timer or another tool that undoes it.',
        more: say`To see who is connected, run on ${node}: ${clients}`,
      });
    });
