/** Tracks which nodes have a role or setting that is not yet saved for their next start, and plans to save it. */
import type { Action, Effect, Outcome } from '../../action.ts';
import { backoffMs } from '../../backoff.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import {
  type ConfigMemory,
  type Memory,
  nodeMemory,
  type Unwritable,
  withNodeMemory,
} from '../../facts/memory.ts';
import { withFields } from '../../fields.ts';
import { hasTrait } from '../action-order.ts';

/** True if the action changes a setting that must then be saved to the config file. A controller may die in between. */
const needsSave = (action: Action) =>
  (hasTrait(action, 'setsConfig') && !('isTransient' in action)) ||
  // A previous primary needs no tracking here: status shows its demotion as unfinished until its file is written.
  (action.kind === 'repoint' /* safeguard: persist-repoint */ && !action.wasPrimary);

/**
 * True if the action postpones CONFIG REWRITE: the setting may soon change back (`mayPass`), or a later
 * action saves it.
 */
const defersSave = (action: Action) =>
  (action.kind === 'applyConfig' && action.mayPass === true) ||
  (action.kind === 'setGuard' && action.isSavedLater === true);

const savesFile = (action: Action) =>
  !defersSave(action) && (needsSave(action) || action.kind === 'persistRole' || action.kind === 'repoint');

/** Lets `setGuard` skip its CONFIG REWRITE if a later action on that node does one. Each blocks Redis for an fsync. */
export function withSharedRewrites(actions: readonly Effect[]): Effect[] {
  return actions.map((action, at) =>
    action.kind === 'setGuard' &&
    actions.slice(at + 1).some((later) => savesFile(later) && 'node' in later && later.node === action.node)
      ? { ...action, isSavedLater: true }
      : action,
  );
}

/** Computes `status.configNotSaved`: the nodes whose config file may lack their newest settings. */
export function unsavedNodes({ status, nodes }: GroupFacts, planned: readonly Effect[]): string[] {
  const stillUnsaved = (status.configNotSaved ?? []).filter((unsaved) =>
    nodes.some(({ name, memory }) => name === unsaved && memory.saved !== true),
  );
  // List a node before anything is set. No probe could detect a missed save, since CONFIG GET shows only memory.
  const changing = planned.flatMap((action) => (needsSave(action) && 'node' in action ? [action.node] : []));
  const unwritten = nodes.flatMap(({ name, memory }) => (memory.saved === false ? [name] : []));
  return [...new Set([...stillUnsaved, ...changing, ...unwritten])].sort();
}

/**
 * How long (ms) a setting that may soon change must last before CONFIG REWRITE, which blocks the server for an fsync.
 */
const settleMs = 30_000;

export function isUnsettled({ memory }: NodeFacts, now: number): boolean {
  const { passingSetAt } = memory;
  return passingSetAt !== undefined && now - passingSetAt < settleMs;
}

/**
 * Plans the config file writes that a dead controller or a failed rewrite left undone, unless `planned` covers them.
 */
export function unsavedWrites(group: GroupFacts, planned: readonly Effect[]): Effect[] {
  const { nodes, now, status } = group;
  const written = planned.flatMap((action) => (savesFile(action) && 'node' in action ? [action.node] : []));
  const unsaved = unsavedNodes(group, []);
  const isDue = (node: NodeFacts) =>
    node.data !== undefined &&
    !written.includes(node.name) &&
    // Save the file of a second primary only once it is a replica.
    (node.primary === undefined || node.name === status.currentPrimary) &&
    !isInBackoff(group, node) &&
    // Save a new role at once, as the node may die. Do not delay a retry either: only success clears the finding.
    (node.memory.isRoleWritten === false || node.memory.unwritable !== undefined || !isUnsettled(node, now));
  return unsaved
    .filter((name) => nodes.some((node) => node.name === name && isDue(node)))
    .map((node) => ({ kind: 'persistRole', node }));
}

/** Longest wait (ms) before the next try, when a server could not write its file. */
const maxBackoffMs = 300_000;
/**
 * The maximum (ms) if the host saves the role instead. That blocks no client, and mostly fails while the host is away.
 */
const maxHookBackoffMs = 10_000;

function isInBackoff({ spec, now }: GroupFacts, { memory, host }: NodeFacts): boolean {
  const { unwritable } = memory;
  if (unwritable === undefined || unwritable.isHostBack === true) return false;
  // Either remedy takes effect at once. Without a host, no rewrite is skipped under `Always`.
  const hasRestarted = memory.run !== undefined && memory.run.since > unwritable.at;
  const isAllowed = unwritable.isSkipped && host.state === 'none' && spec.redis.configRewrite === 'Always';
  if (hasRestarted || isAllowed) return false;
  const maxMs = host.state === 'answers' && host.hasStartHook ? maxHookBackoffMs : maxBackoffMs;
  return now < unwritable.at + backoffMs(unwritable.count + 1, 1000, maxMs);
}

/** Key in the detail of an outcome: the action took effect, but is not in the config file. The value says why. */
export const unsavedDetail = 'unsaved';

/**
 * Accompanies `unsavedDetail` if an included config file gives the node another role. The value is that file's path.
 */
export const includedDetail = 'includedFile';

/** Accompanies `unsavedDetail` if the controller skipped CONFIG REWRITE as unsafe. */
export const skippedDetail = 'rewriteSkipped';

/** Accompanies `unsavedDetail` if Redis named the error of the failed write, such as ENOSPC. */
export const errnoDetail = 'errno';

export function noteWrite(memory: Memory, action: Action, outcome: Outcome, at: number): Memory {
  if (!(savesFile(action) || defersSave(action)) || !('node' in action)) return memory;
  const note = (change: ConfigMemory): Memory => withNodeMemory(memory, action.node, change);
  if (outcome.kind !== 'done' || defersSave(action))
    return needsSave(action) ? note({ saved: false }) : memory;
  const detail = (key: string): string | undefined => outcome.detail?.[key]?.toString();
  const message = detail(unsavedDetail);
  if (message === undefined) return note({ saved: true, isRoleWritten: undefined, unwritable: undefined });
  const count = (nodeMemory(memory, action.node).unwritable?.count ?? 0) + 1;
  const why = {
    errno: detail(errnoDetail),
    includedFile: detail(includedDetail),
    isSkipped: detail(skippedDetail) !== undefined || undefined,
  };
  const unwritable = withFields<Unwritable>({ message, count, at }, why);
  return note({ saved: false, isRoleWritten: undefined, unwritable });
}
