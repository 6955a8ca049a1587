/** Defines which actions of a plan depend on which, and so which are skipped when an earlier one fails. */
import type { Action } from '../action.ts';

type Kind = Action['kind'];

/**
 * - barrier: if it is not done, nothing after it in the plan is.
 * - urgent: it can stop a second copy of a program, a second primary or a harmful resync, so its backoff does not grow.
 * - disruptive: it stops a program or the primary, so `setup` does not resume a group whose plan has it.
 * - setsConfig: it sets something in Redis and then has the config file written. A controller may die between the two.
 * - background: the pass does not wait for it. A later probe shows what it has done.
 */
type Trait = 'barrier' | 'urgent' | 'disruptive' | 'setsConfig' | 'background';

interface Rule {
  /** The action is skipped if one of these, earlier in the plan and on the same node, was not done. */
  readonly onNode: readonly Kind[];
  /** Like `onNode`, for an earlier action on any node. */
  readonly anywhere?: readonly Kind[];
  readonly is: readonly Trait[];
}

/**
 * These preserve a node's data and set its role. Without them, CONFIG REWRITE, for example, would save a wrong role.
 */
const roleSteps: readonly Kind[] = ['preserve', 'repoint'];

/** These must all succeed before a drill injects its fault, or an action interrupts a working replication link. */
const upkeepSteps: readonly Kind[] = [...roleSteps, 'admitReplicas', 'setGuard', 'applyConfig'];

/** The dependencies of each kind, besides barriers. They are few: a failing program must not block replication. */
const rules: { readonly [K in Kind]: Rule | ((action: Extract<Action, { kind: K }>) => Rule) } = {
  record: { onNode: [], is: ['barrier'] },
  fence: ({ method }) => ({
    onNode: [],
    is: method === 'outOfBand' ? ['background', 'disruptive'] : ['barrier', 'urgent', 'disruptive'],
  }),
  askWhetherOff: ({ isRecheck }) => ({ onNode: [], is: [isRecheck === true ? 'barrier' : 'background'] }),
  // Units must have stopped before writes move to the new primary, and before they start elsewhere.
  handOver: {
    onNode: [],
    anywhere: ['stopUnits' /* safeguard: stop-before-hand-over */, 'admitReplicas'],
    is: ['barrier', 'disruptive'],
  },
  // applyConfig precedes startUnits only after a restore, where it opens the primary to the programs' writes.
  startUnits: {
    onNode: [...roleSteps, 'applyConfig'],
    anywhere: ['stopUnits' /* safeguard: stop-before-start */],
    is: [],
  },
  // A node serves resyncs as soon as it has its new role, so its list of allowed replicas must be right by then.
  promote: { onNode: [...roleSteps, 'admitReplicas'], is: ['barrier'] },
  // Without its resync guard, a node that is demoted while the primary is down would copy an unchecked primary.
  repoint: ({ whileDown }) => ({
    onNode: [...roleSteps, 'admitReplicas', ...(whileDown === true ? (['setGuard'] as const) : [])],
    is: ['urgent'],
  }),
  setGuard: { onNode: roleSteps, anywhere: ['admitReplicas'], is: ['setsConfig'] },
  admitReplicas: { onNode: roleSteps, is: ['urgent'] },
  applyConfig: { onNode: roleSteps, is: ['urgent', 'setsConfig'] },
  persistRole: { onNode: roleSteps, is: [] },
  preserve: { onNode: roleSteps, is: [] },
  readdress: { onNode: [], anywhere: upkeepSteps, is: [] },
  reconnectReplica: { onNode: roleSteps, is: [] },
  resyncReplica: { onNode: [], anywhere: upkeepSteps, is: [] },
  resumeWrites: { onNode: roleSteps, is: [] },
  rewriteAof: { onNode: roleSteps, is: [] },
  saveSnapshot: { onNode: roleSteps, is: [] },
  expectAddress: { onNode: roleSteps, is: [] },
  moveAddress: { onNode: roleSteps, is: [] },
  warmUp: { onNode: roleSteps, is: [] },
  watchGate: { onNode: [], is: [] },
  rehearse: { onNode: roleSteps, is: [] },
  // A program that must not run is stopped whatever the state of its Redis.
  stopUnits: { onNode: [], is: ['urgent', 'disruptive'] },
  stopReplaced: { onNode: [], is: ['urgent', 'disruptive'] },
  shutOut: { onNode: [], is: ['urgent', 'disruptive'] },
  beginStop: { onNode: [], is: ['disruptive'] },
  // These bring a node back, or let it go.
  assignStandby: { onNode: [], is: [] },
  startRedis: { onNode: [], is: [] },
  endScript: { onNode: [], is: [] },
  makeRoom: { onNode: [], is: [] },
  stopFull: { onNode: [], is: [] },
  switchOn: { onNode: [], is: ['background'] },
  allowStop: { onNode: [], is: [] },
  kill: { onNode: [], anywhere: upkeepSteps, is: ['disruptive'] },
  cutPower: { onNode: [], anywhere: upkeepSteps, is: ['background', 'disruptive'] },
  // The node must refuse writes before its data is replaced.
  loadBackup: { onNode: ['applyConfig'], is: [] },
  promoteRestored: { onNode: [], is: [] },
  setPasswordHash: { onNode: roleSteps, is: ['setsConfig'] },
  // A waiting program that was not restarted would keep a password that no longer works.
  rotatePassword: ({ stage }) => ({
    onNode: roleSteps,
    anywhere: stage === 'retire' ? ['beginStop'] : [],
    is: ['setsConfig'],
  }),
  disconnectClients: { onNode: roleSteps, is: [] },
};

function ruleOf(action: Action): Rule {
  const rule = rules[action.kind] as Rule | ((action: Action) => Rule);
  return typeof rule === 'function' ? rule(action) : rule;
}

export const hasTrait = (action: Action, trait: Trait): boolean => ruleOf(action).is.includes(trait);

/** Whether `later` must not be done because `failed`, before it in the same plan, was not done. */
function dependsOn(later: Action, failed: Action): boolean {
  const { onNode, anywhere = [] } = ruleOf(later);
  if (hasTrait(failed, 'barrier') || anywhere.includes(failed.kind)) return true;
  return onNode.includes(failed.kind) && 'node' in later && 'node' in failed && later.node === failed.node;
}

export function withoutDependents<One extends Action>(
  rest: readonly One[],
  failed: readonly Action[],
): One[] {
  const dropped = [...failed];
  return rest.filter((action) => {
    const isSkipped = dropped.some((earlier) => dependsOn(action, earlier));
    // A skipped action counts as failed too.
    if (isSkipped) dropped.push(action);
    return !isSkipped;
  });
}
