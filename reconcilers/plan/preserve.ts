/**
 * Plans the RDB snapshot that preserves data which only one node has, before a full resync overwrites it.
 * Redis writes it (`save`) and the host copies it (`copy`), or the controller fetches it (`pull`). `hold`
 * keeps writes paused.
 */

import { plural } from '../../crd/plural.ts';
import type { Status } from '../../crd/status.ts';
import type { EffectOf } from '../action.ts';
import { say } from '../facts/advice.ts';
import { isClosedSinceStart } from '../facts/closed-to-writes.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import type { ServerView, SnapshotDisk } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { copyHolding, hasNoDataBeyond } from '../facts/replication/kept-copies.ts';
import { isStartPending } from '../facts/replication/node-journal.ts';
import { type Preserving, retryAt } from '../facts/replication/preserving.ts';
import { isExpendable, isSidelined } from '../facts/replication/restoring.ts';
import { cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { lacksRoom, wouldCrowdOutRedis } from '../facts/replication/snapshot-room.ts';
import { epochOf } from '../facts/situation.ts';
import { hostProblem } from '../facts/why-unusable.ts';
import { paragraph, type Wording, worded } from '../facts/wording.ts';
import { compare, extraBytesOf } from '../lineage/compare.ts';
import { mayLoseData } from '../lineage/resync-risk.ts';
import { dataOffer } from '../primary/stale-primary.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isGivenUp, nodesInQuestion } from './snapshot-question.ts';

type Preserve = EffectOf<'preserve'>;

/** Why a node cannot become a replica yet: it has data that no other node has, and that was not preserved. */
export interface Preservation {
  readonly finding: Finding;
  /** The next step towards a snapshot. Absent while Redis or the host works on one, and in backoff after a failure. */
  readonly action?: Preserve;
  readonly retryInMs?: number;
}

/**
 * Returns the next step before `node` may replicate from `primary`. undefined: its data is preserved or may be lost.
 */
export function preserveStep(group: GroupFacts, node: NodeFacts, primary: string): Preservation | undefined {
  const { name, data: view } = node;
  if (view === undefined || copyHolding(group, view) !== undefined) return undefined;
  if (isExpendable(group.status, name, view)) return undefined;
  // Wait for the node's journal of Redis starts, which may yet prove that it has nothing to lose.
  if ((isUnlinked(view) || isClosedSinceStart(view)) && isStartPending(group, node))
    return { finding: copying(group, node, primary), retryInMs: 200 };
  if (discardsData(group)) return undefined;
  const progress = progressOf(group, node, view);
  const noPlace = whyNoPlace(node, view);
  const why = noPlace ?? whyFailed(progress);
  if (why !== undefined && isGivenUp(group, name, primary)) return undefined;
  const finding =
    why === undefined ? copying(group, node, primary) : notCopiedFinding(group, node, primary, why);
  if (noPlace !== undefined) return { finding };
  const backoffMs = progress?.step === 'failed' ? retryAt(progress) - group.now : 0;
  if (backoffMs > 0) return { finding, retryInMs: backoffMs };
  const pauseLeftMs = (progress?.pausedUntil ?? pauseEnd(node, view)) - group.now;
  const step = nextStep(node, view, progress, pauseLeftMs);
  if (step === undefined) return { finding, retryInMs: progress === undefined ? 1000 : 50 };
  // Extending the pause of writes does not change which data is being copied.
  const { runId, replicationId, offset } = step === 'hold' ? (progress ?? view) : view;
  return { finding, action: { kind: 'preserve', node: name, step, data: { runId, replicationId, offset } } };
}

/**
 * True if the policy skips snapshots. Not while paused, when no failover would rescue a replica with the better data.
 */
export const discardsData = ({ spec }: GroupFacts): boolean =>
  spec.divergedData?.policy === 'Discard' && !spec.paused;

/** The disk for the snapshot: the host's, or the controller's without host access. undefined: neither can be used. */
function diskFor({ host, pulled }: NodeFacts): SnapshotDisk | undefined {
  if (host.state === 'answers') return host;
  return host.state === 'none' ? pulled : undefined;
}

/** The copy in progress, if it is of the data that the node has now. */
function progressOf(group: GroupFacts, { memory }: NodeFacts, view: ServerView): Preserving | undefined {
  const known = memory.preserving;
  if (known?.runId !== view.runId) return undefined;
  if (known.step === 'paused' || known.step === 'failed') return known;
  return hasNoDataBeyond(group, view, known) ? known : undefined;
}

/**
 * Until when (ms) this controller has paused the node's writes. The pause holds even if the copy has to begin again.
 */
const pauseEnd = (
  { memory: { preserving } }: NodeFacts,
  { runId, replicationId, offset }: ServerView,
): number =>
  preserving?.runId === runId && preserving.replicationId === replicationId && preserving.offset === offset
    ? preserving.pausedUntil
    : 0;

const minPauseLeftMs = 20_000;

/** The next step towards the snapshot; undefined: wait. `pauseLeftMs`: what is left of the pause of writes. */
function nextStep(
  node: NodeFacts,
  view: ServerView,
  progress: Preserving | undefined,
  pauseLeftMs: number,
): Preserve['step'] | undefined {
  if (view.isSaving === true || diskFor(node)?.copying?.state === 'running')
    return pauseLeftMs > minPauseLeftMs || isUnlinked(view) ? undefined : 'hold';
  if (node.host.state === 'none') return 'pull';
  return progress?.step === 'saving' ? 'copy' : 'save';
}

/**
 * Whether the node's data cannot change, so that no writes need to be paused: a replica without a link
 * receives nothing.
 */
export const isUnlinked = (view: ServerView): boolean => view.role === 'replica' && view.link === 'down';

function whyNoPlace(node: NodeFacts, view: ServerView): Wording | undefined {
  const { name, host } = node;
  const disk = diskFor(node);
  if (disk === undefined)
    return host.state === 'none'
      ? { why: 'There is no place for a snapshot of it.', step: 'Set spec.backup.to, or spec.divergedData.' }
      : {
          why: `${hostProblem(name, host)}, so its data cannot be copied there.`,
          step: 'Bring that host back.',
        };
  // A running copy takes up space itself.
  if (disk.copying?.state === 'running') return undefined;
  const place = host.state === 'none' ? 'The disk with its snapshots' : "Its host's disk";
  const step = 'Free space there (df -h), or dismiss its older snapshots.';
  if (lacksRoom(disk, view)) return { why: `${place} has no room for a copy.`, step };
  return wouldCrowdOutRedis(disk, view, host.state !== 'none')
    ? { why: `${place} has no room for both another copy and the files of Redis.`, step }
    : undefined;
}

const whyFailed = (progress: Preserving | undefined): Wording | undefined =>
  progress === undefined || progress.failures === 0
    ? undefined
    : { why: `Copying it aside failed: ${progress.message}` };

/** True if a replica of `to`, which is about to be promoted, has data that `to` lacks and would lose it by a resync. */
export function wouldBeWiped(group: GroupFacts, node: NodeFacts, to: NodeFacts): boolean {
  const { replica, follows } = node;
  // With the resync guard on, the failover locks this replica out first.
  if (isGuarded(node) && !group.nodes.some(cannotAdmit)) return false;
  const target = to.data;
  if (replica === undefined || target === undefined || target.role === 'primary') return false;
  if (replica.link !== 'down' || replica.keys === 0 || follows !== to.name) return false;
  const relation = compare(ledgerOf(group), replica, target);
  if (relation.kind !== 'contains') return mayLoseData(ledgerOf(group), replica, target);
  // The policy gives up `maxLagBytes` of the same replication stream, so that writers need not wait for a snapshot.
  return extraBytesOf(relation) > group.spec.failover.maxLagBytes;
}

/** Whether a snapshot, even a former controller's, may have left writes paused. A paused replica would get no data. */
export function mayBePaused({ name, memory }: NodeFacts, status: Status): boolean {
  const { preserved, preserving } = memory;
  if (preserved !== undefined || preserving !== undefined) return true;
  // A restore raises the epoch between the copy and the resync.
  if (isSidelined(status, name)) return true;
  return status.preserved?.some((copy) => copy.node === name && copy.epoch === epochOf(status)) === true;
}

function copying({ whyIdle }: GroupFacts, { name: node, host }: NodeFacts, primary: string): Finding {
  const place = host.state === 'none' ? 'into a snapshot' : `on ${node}'s host`;
  const why =
    whyIdle === undefined
      ? `The controller copies that data ${place}, then makes ${node} a replica of ${primary}.`
      : `Nobody copies it: ${whyIdle}.`;
  return worded({
    reason: Reason.PreservingData,
    fact: `${node} may have data that ${primary} does not have.`,
    why,
  });
}

function notCopiedFinding(group: GroupFacts, node: NodeFacts, primary: string, obstacle: Wording): Finding {
  const { name } = node;
  const offer = dataOffer(group, node, primary);
  const others = nodesInQuestion(group, primary).filter((other) => other !== name);
  const otherNodesText = others.map((other) => ` and that of ${other}`).join('');
  const giveUp = acceptDataOf(group, primary);
  const choices =
    offer === undefined
      ? say`To give up the data of ${name}${otherNodesText} instead, run: ${giveUp}`
      : paragraph(
          `There are two data sets: ${name} has ${plural(offer.keys, 'key')}, and ${primary} had ${offer.primaryKeys} when that was found.`,
          say`To make ${name} the primary, and then be asked about the data of ${primary}, run: ${acceptDataOf(group, name)}`,
          say`To give up the data of ${name}${otherNodesText}, run: ${giveUp}`,
        );
  return worded({
    reason: Reason.PreserveImpossible,
    fact: `${name} has data that ${primary} does not have.`,
    ...obstacle,
    more: paragraph('The controller tries again.', choices),
    asksForData: true,
    uncopied: name,
  });
}
