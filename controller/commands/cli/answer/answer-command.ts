import {
  acceptDataOfAnnotation,
  confirmFencedAnnotation,
  formatNodeAtEpoch,
} from '../../../../crd/annotations.ts';
import type { Status } from '../../../../crd/status.ts';
import { groupInForce } from '../../../../reconcilers/facts/members.ts';
import { uncontainedState } from '../../../../reconcilers/facts/programs/uncontained.ts';
import { bootWarning } from '../../../../reconcilers/fencing/uncontained-units.ts';
import { showsAnsweringHost } from '../../../../reconcilers/fencing/units-set-up.ts';
import { needsPerson } from '../../../../reconcilers/notices/alert-record.ts';
import { headlineOf } from '../../../../reconcilers/notices/headline.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import {
  followStatus,
  isServing,
  proposedArguments,
  type Unfinished,
  untilTrue,
} from '../../operations/follow-status.ts';
import { absenceNote, expectsController, whyPending } from '../../operations/who-acts.ts';
import { checkNode } from '../check-node.ts';
import { type CommandOutcome, done, failed, refused, timedOut } from '../outcome.ts';
import type { WaitFlags } from '../program-frame.ts';

const snapshotFirst =
  'It first saves their data in a snapshot. If status has reported PreserveImpossible for a node, that node is overwritten without one.';
const noSnapshot = 'It saves no snapshot of them, because spec.divergedData.policy is Discard.';

/** The decisions that only an operator can make: the annotation that holds each, and its effect. */
const answers = {
  'accept-data-of': {
    annotation: acceptDataOfAnnotation,
    effect: (node: string, policy?: string) =>
      `The controller continues with the data of ${node} and gives up writes that only other nodes have. ${policy === 'Discard' ? noSnapshot : snapshotFirst} This answer applies only once.`,
  },
  'confirm-off': {
    annotation: confirmFencedAnnotation,
    effect: (node: string) =>
      `The controller treats ${node} as switched off until the primary changes or ${node} answers again.`,
  },
} as const;
type Answer = keyof typeof answers;

/** Submits an operator's answer to a question of the controller. It is valid only in the current epoch. */
export async function answerCommand(
  access: GroupAccess,
  answer: Answer,
  options: WaitFlags & { readonly node: string },
): Promise<CommandOutcome> {
  const { node } = options;
  const { group, status } = groupInForce({ group: access.group, status: (await access.record()).status });
  checkNode(group, node);
  const { epoch = 0, nodes = [] } = status;
  const recorded = nodes.find(({ name }) => name === node);
  const isOn = recorded?.reachable === true || showsAnsweringHost(recorded);
  const refuse = (reason: string, message: string) =>
    refused(`Refused, nothing changed: ${message}`, { node, reason, message });
  if (answer === 'confirm-off' && isOn && (await expectsController(access)))
    return refuse('NodeAnswers', `${node} still answers the controller. Power it off, then run this again.`);
  const { annotation, effect } = answers[answer];
  const value = formatNodeAtEpoch({ node, epoch });
  if (!(await clearExpired(access, annotation, value)))
    return refuse(
      'AnswerUsed',
      'this answer was used once already, and no controller has cleared it yet. Start the controller, then run this again.',
    );
  await access.request(annotation, () => value);
  const mayBootTwice =
    answer === 'confirm-off' && recorded?.units?.some(({ state }) => state === uncontainedState);
  const said = effect(node, group.spec.divergedData?.policy) + (mayBootTwice ? ` ${bootWarning(node)}` : '');
  const mustWait = options.wait === true;
  const idleReason = (await whyPending(access)) ?? (mustWait ? undefined : await absenceNote(access));
  if (idleReason !== undefined) return (mustWait ? timedOut : done)(`${said} ${idleReason}`, { node, epoch });
  const result = await effectOf(access, answer, options);
  const after = (await access.record()).status;
  if (result === 'serving') {
    const isUnused = answer === 'accept-data-of' && after.currentPrimary !== node;
    const programs = group.spec.units.length === 0 ? '' : ', and its programs run';
    const state = `${after.currentPrimary} is primary${programs}.`;
    return done(`${isUnused ? 'Nothing waits for this answer.' : said} ${state}`, { node, epoch });
  }
  const { message = 'No controller has reported yet.', details = [] } = headlineOf(after) ?? {};
  const obstacle = details.at(-1);
  const text = `The answer is stored, but the group has not recovered.\n${message}\n${obstacle?.message ?? ''}`;
  return (result === 'blocked' ? failed : timedOut)(text.trim(), {
    node,
    epoch,
    reason: obstacle?.reason,
    message,
  });
}

/** How long (ms) another obstacle must last to count. Status may still show one that the answer has just removed. */
const obstacleMs = 5_000;

/** Waits until the group serves again or, without `--wait`, until another obstacle needs the operator. */
function effectOf(
  access: GroupAccess,
  answer: Answer,
  { node, timeout, wait }: WaitFlags & { readonly node: string },
): Promise<'serving' | 'blocked' | Unfinished> {
  let unblockedAt = performance.now();
  return followStatus(access, timeout, (status) => {
    const isAsked = proposedArguments(status, answer).includes(node);
    if (!isAsked && isServing(status)) return 'serving';
    const obstacle = isAsked ? undefined : headlineOf(status)?.details.at(-1);
    if (wait === true || obstacle === undefined || !needsPerson(obstacle)) unblockedAt = performance.now();
    return performance.now() - unblockedAt > obstacleMs ? 'blocked' : undefined;
  });
}

/** How long (s) to wait until the controller has dropped an expired answer. */
const dropSeconds = 10;

/**
 * An answer that was already used in this epoch has expired, and writing it again would change nothing. The controller
 * drops it once the annotation has another value. Resolves with whether the answer can be given again.
 */
async function clearExpired(access: GroupAccess, annotation: string, value: string): Promise<boolean> {
  const isUsable = ({ expiredOverrides = [] }: Status): boolean =>
    !expiredOverrides.includes(`${annotation}=${value}`);
  if (isUsable((await access.record()).status)) return true;
  // Epoch 0 never existed, so this answers nothing.
  await access.request(annotation, () => value.replace(/\d+$/, '0'));
  return untilTrue(access, dropSeconds, isUsable);
}
