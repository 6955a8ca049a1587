/** Reports what became of data that a node had and the primary lacks: it was preserved in a snapshot, or discarded. */

import { plural } from '../../crd/plural.ts';
import type { PreservedSnapshot } from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { copyHolding, isDamagedFiles, keptId, placeOf } from '../facts/replication/kept-copies.ts';
import { isExpendable } from '../facts/replication/restoring.ts';
import { admittedBy } from '../facts/replication/resync-guard.ts';
import {
  comparedSnapshots,
  comparisonText,
  hasNothingToRestore,
  holdsLostWrites,
  isLargerDataSet,
  isPending,
} from '../facts/replication/snapshot-comparisons.ts';
import { stampSecond } from '../facts/time/wall-clock.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { mayLoseData } from '../lineage/resync-risk.ts';
import { discardsData } from '../plan/preserve.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import { earlierFindings } from './current.ts';
import type { Found, Pass } from './reported.ts';

/**
 * Reports one preserved snapshot per node, and damaged files. Skips snapshots that may yet turn out to be redundant.
 */
export function preservedSnapshots(group: GroupFacts): Finding[] {
  const all = comparedSnapshots(group);
  const settled = all.filter((copy) => !isPending(copy) && !isDamagedFiles(copy));
  // Each node reports only its first snapshot in this order, so that a newer one cannot hide one that matters more.
  const ranked = [...settled.filter(isLargerDataSet), ...settled.filter(holdsLostWrites), ...settled];
  const snapshots = firstOfEachNode(ranked).map(
    (snapshot): Finding => ({
      reason: Reason.DataPreserved,
      severity: holdsLostWrites(snapshot) ? 'warning' : 'info',
      subject: snapshot.node,
      ...adviceOn(group, snapshot),
    }),
  );
  return [
    ...snapshots,
    ...firstOfEachNode(all.filter(isDamagedFiles)).map((files) => damagedFiles(group, files)),
  ];
}

const firstOfEachNode = (copies: readonly PreservedSnapshot[]): PreservedSnapshot[] =>
  copies.filter((copy, at) => copies.findIndex(({ node }) => node === copy.node) === at);

function damagedFiles(group: GroupFacts, files: PreservedSnapshot): Finding {
  const { node, path } = files;
  return worded({
    reason: Reason.DataPreserved,
    severity: 'warning',
    subject: `${node}/damaged`,
    fact: `${node} had damaged data files, and started with the part that Redis could read.`,
    why: 'Writes that no other node had may be missing.',
    more: say`The rest stays in ${path} on ${node} until you dismiss it. To delete it, run: ${understudy(group, 'dismiss', keptId(files))}`,
  });
}

function adviceOn(group: GroupFacts, snapshot: PreservedSnapshot): Advice {
  const { node, path, comparison, onController } = snapshot;
  const id = keptId(snapshot);
  const comparisonNote = comparison === undefined ? '' : ` ${comparisonText(comparison)}`;
  const end = hasNothingToRestore(snapshot) ? 'you dismiss it or its disk runs short' : 'you dismiss it';
  const place = `The preserved snapshot ${path} stays ${onController === true ? `on ${placeOf(snapshot)}` : 'there'} until ${end}.${comparisonNote}`;
  const dismiss = understudy(group, 'dismiss', id);
  if (hasNothingToRestore(snapshot)) {
    const fact = `The newest snapshot of ${node} has nothing to restore.`;
    return worded({ fact, why: place, more: say`If you want its disk space back, run: ${dismiss}` });
  }
  const step = say`To list the keys that differ, run: ${understudy(group, 'diff', id)}`;
  if (comparison?.result === 'KeysDiffer' && comparison.missingKeys === 0 && !isLargerDataSet(snapshot)) {
    const fact = `${node} had other values than the primary, which may be older or newer.`;
    return worded({ fact, step, more: say`${place} To delete the snapshot, run: ${dismiss}` });
  }
  const fact = holdsLostWrites(snapshot)
    ? `${node} had data that the primary may lack.`
    : `The data of ${node} was preserved as a precaution: no write is known to be lost.`;
  if (!isLargerDataSet(snapshot))
    return worded({
      fact,
      step,
      more: paragraph(
        place,
        say`To copy missing keys back, also those deleted since, run: ${understudy(group, 'restore', id, '--keys', 'PATTERN')}`,
        say`After that, or to give those keys up, run: ${dismiss}`,
      ),
    });
  const [own, present] = [plural(comparison?.keys ?? 0, 'key'), String(comparison?.primaryKeys)];
  const restore =
    group.spec.backup === undefined
      ? understudy(group, 'restore', id, '--to', 'DIRECTORY')
      : understudy(group, 'restore', id);
  const lines = [
    place,
    say`To keep both, with the primary's value where both have a key, run: ${understudy(group, 'restore', id, '--keys', '*')}`,
    say`To back up the primary's data and replace it with the ${own}, run: ${restore}`,
    say`After either restore, or to give up the ${own}, run: ${dismiss}`,
  ];
  const sets = `There are two data sets: ${node} had ${own}, and the primary ${present} when they were compared.`;
  return worded({ fact: sets, step, more: paragraph(...lines) });
}

const listedMs = 3_600_000;

/** Reports the nodes whose data this plan or a recent one overwrites, because `spec.divergedData.policy` is Discard. */
export function discardedData({ group, verdict, plan }: Pass): Found[] {
  const { nodes, now, wall } = group;
  const reason = Reason.DataDiscarded;
  const earlier = earlierFindings(group, reason);
  const source = nodes.find(({ name }) => name === (verdict.change?.to ?? verdict.current));
  if (!discardsData(group) || source === undefined) return earlier;
  const newFindings = nodes
    .filter((node) => isOverwritten(group, node, source, plan.actions))
    .map(({ name, data }) =>
      worded({
        reason,
        subject: name,
        until: stampSecond(wall, now + listedMs),
        fact: `${name} may have had writes that ${source.name} lacks.`,
        why: `Its data (keys: ${data?.keys}) was overwritten at ${stampSecond(wall, now)}, because spec.divergedData.policy is Discard.`,
      }),
    );
  return [...newFindings, ...earlier];
}

/** True if the actions make `node` resync from `source`, which may destroy writes that no preserved snapshot holds. */
function isOverwritten(
  group: GroupFacts,
  node: NodeFacts,
  source: NodeFacts,
  actions: readonly Effect[],
): boolean {
  const { name, data } = node;
  const startsResync = actions.some((action) =>
    action.kind === 'admitReplicas'
      ? action.replicas.includes(name) && !admittedBy(source).includes(name)
      : action.kind === 'repoint' && action.node === name,
  );
  if (!startsResync || node === source || data === undefined || source.data === undefined) return false;
  if (isExpendable(group.status, name, data)) return false;
  return mayLoseData(ledgerOf(group), data, source.data) && copyHolding(group, data) === undefined;
}
