/**
 * If no snapshot of a node's diverged data can be preserved, its resync waits for the operator's consent to
 * lose that data. The "question" is the record of those nodes in status. The "answer" is the annotation that
 * `accept-data-of PRIMARY` sets. An answer names only the primary and an epoch. So a question that gains a
 * node gets a new epoch, and an earlier answer cannot give up data that the operator was not asked about
 * (docs/design/requests.md#giving-up-a-snapshot).
 */
import type { SnapshotQuestion } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch } from '../facts/group-facts.ts';
import { withInternal } from '../facts/internal.ts';
import { epochBeforeQuestion, epochOf, isDataAccepted, type Overrides } from '../facts/situation.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import type { Plan } from './plan.ts';

/**
 * Returns the question, less the nodes now in sync. undefined if none is left, or the primary has changed or restarted.
 */
function openQuestion(group: GroupFacts, primary: string): SnapshotQuestion | undefined {
  const question = group.status.internal?.snapshotQuestion;
  if (question?.primary !== primary) return undefined;
  // A restart voids the question, because the data that the operator chose to keep may be gone.
  const { runId = question.runId } = nodeOf(group, primary).data ?? {};
  const nodes = question.nodes.filter((asked) =>
    group.nodes.some(({ name, inSyncWith }) => name === asked && inSyncWith !== primary),
  );
  return runId === question.runId && nodes.length > 0 ? { ...question, nodes } : undefined;
}

/** Returns the nodes whose data `accept-data-of` for `primary` would give up. */
export const nodesInQuestion = (group: GroupFacts, primary: string): readonly string[] =>
  openQuestion(group, primary)?.nodes ?? [];

/** Whether the operator was asked about the data of `node`, and has answered since. */
export function isGivenUp(group: GroupFacts, node: string, primary: string): boolean {
  const question = openQuestion(group, primary);
  if (question?.nodes.includes(node) !== true || !isDataAccepted(group, primary)) return false;
  return (group.overrides.acceptDataOf?.epoch ?? 0) >= question.epoch;
}

export interface QuestionInput {
  readonly verdict: PrimaryVerdict;
  readonly plan: Plan;
  /** The operator's annotations, including expired answers. `group.overrides` omits those. */
  readonly asked: Overrides;
}

/**
 * Updates the question in status. Starts a new epoch if an earlier answer could be mistaken for one to this question.
 */
export function withSnapshotQuestion(group: GroupFacts, { verdict, plan, asked }: QuestionInput): Status {
  const { status, overrides } = group;
  const primary = verdict.change?.to ?? verdict.current ?? '';
  const question = openQuestion(group, primary);
  const uncopied = [plan.blocked, ...Object.values(plan.notFollowing ?? {})].flatMap(
    (finding) => finding?.uncopied ?? [],
  );
  const nodes = [...new Set([...(question?.nodes ?? []), ...uncopied])];
  const hasNewNode = nodes.length > (question?.nodes.length ?? 0);
  const isAnswered = asked.acceptDataOf?.epoch === epochOf(status);
  const hasExpired = uncopied.length > 0 && isAnswered && overrides.acceptDataOf === undefined;
  const runId = nodeOf(group, primary).data?.runId;
  // Ask anew only if another node has joined the question, or if the answer has expired while a node still needs it.
  if (runId === undefined || !(hasNewNode || hasExpired))
    return status.internal?.snapshotQuestion === undefined
      ? status
      : withInternal(status, { snapshotQuestion: question });
  // An answer to the previous question, about fewer nodes, may still be on its way, for example through Git.
  const needsNewEpoch = isAnswered || question !== undefined;
  const epoch = needsNewEpoch ? highestEpoch(group) + 1 : epochOf(status);
  const fromEpoch = epochBeforeQuestion(status, primary);
  return withInternal(
    { ...status, epoch },
    { snapshotQuestion: { primary, runId, nodes, epoch, fromEpoch } },
  );
}
