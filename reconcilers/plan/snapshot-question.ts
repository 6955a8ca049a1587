/**
 * Records which nodes wait for `accept-data-of` because no snapshot of their data can be preserved (the "question"). The
 * operator's annotation (the "answer") names only a node and an epoch, so this record ties it to the data that it gives up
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

/** Returns the question, without nodes now in sync. A restart of the primary voids it: the chosen data may be gone. */
function openQuestion(group: GroupFacts, primary: string): SnapshotQuestion | undefined {
  const question = group.status.internal?.snapshotQuestion;
  if (question?.primary !== primary) return undefined;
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
  /** Everything in the operator's annotations, including expired answers. */
  readonly asked: Overrides;
}

/** Updates the question in status. Starts a new epoch if an earlier answer could be mistaken for one to this question. */
export function withSnapshotQuestion(group: GroupFacts, { verdict, plan, asked }: QuestionInput): Status {
  const { status, overrides } = group;
  const primary = verdict.change?.to ?? verdict.current ?? '';
  const question = openQuestion(group, primary);
  const uncopied = [plan.blocked, ...Object.values(plan.notFollowing ?? {})].flatMap(
    (finding) => finding?.uncopied ?? [],
  );
  const nodes = [...new Set([...(question?.nodes ?? []), ...uncopied])];
  const hasGrown = nodes.length > (question?.nodes.length ?? 0);
  const isAnswered = asked.acceptDataOf?.epoch === epochOf(status);
  const hasExpired = uncopied.length > 0 && isAnswered && overrides.acceptDataOf === undefined;
  const runId = nodeOf(group, primary).data?.runId;
  // Ask anew only if another node has joined the question, or if the answer has expired while a node still needs it.
  if (runId === undefined || !(hasGrown || hasExpired))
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
