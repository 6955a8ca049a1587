import type { Check } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import { ledgerOf } from '../facts/group-facts.ts';
import { redisCommands } from '../facts/redis-command.ts';
import { missingModules } from '../facts/replication/integrity.ts';
import { hasMoreKeys } from '../lineage/estimate.ts';
import { holdsDeletions } from '../lineage/resync-risk.ts';
import { type Advice, Reason } from '../reasons.ts';
import type { Candidacy } from './candidacy.ts';
import { orGiveUp } from './enough-data.ts';

/** A replica flushes its data before it loads a snapshot. If the load fails, it keeps its old replication ID. */
export const wasNotEmptied: Check<Candidacy> = (candidacy) => {
  const { group, node, from, data, accepted } = candidacy;
  if (accepted || node.replica?.resyncFailed !== true || data.keys > 0) return undefined;
  // A dead primary may have been filled since it was last seen empty.
  if (from.data?.keys === 0) return undefined;
  if (from.data !== undefined && holdsDeletions(ledgerOf(group), data, from.data)) return undefined;
  return orGiveUp(candidacy, {
    reason: Reason.CandidateDataIncomplete,
    message: `${node.name} is empty: it dropped its data for a full resync that has not completed.${differences(candidacy)} Check the log of its Redis.`,
  });
};

/** A replica's offset advances over commands that it could not run. */
export const appliedEveryWrite: Check<Candidacy> = (candidacy) => {
  const { node, from, data, accepted, planned, rescues } = candidacy;
  const fault = node.integrity?.fault;
  if (fault === undefined || node.name === from.name || (accepted && !planned)) return undefined;
  // An incomplete replica is still better than a primary that came back with even less.
  if (rescues && hasMoreKeys(data, from.data)) return undefined;
  const fact =
    fault === 'RejectedWrites'
      ? `${node.name} rejected writes from its primary, so it lacks data. The log of its Redis names the commands; check its modules, version and rename-command.`
      : node.integrity?.evictedAs === 'replica'
        ? `${node.name} evicted keys that its primary still has, so it lacks data. Set replica-ignore-maxmemory to yes there.`
        : `${node.name} has fewer keys than its primary at the same replication offset, so it lacks data.`;
  const advice = say`${fact}${differences(candidacy)}${howToResync(candidacy)}`;
  return orGiveUp(candidacy, { reason: Reason.CandidateDataIncomplete, ...advice });
};

/** Likely causes, as sentences with a leading space. */
function differences({ node, data, from }: Candidacy): string {
  const modules = missingModules(data, from.data).map((name) => ` ${node.name} lacks the module ${name}.`);
  const version = from.data?.version ?? data.version;
  const versions =
    version === data.version ? '' : ` ${node.name} runs ${data.version}, ${from.name} ${version}.`;
  return `${modules.join('')}${versions}`;
}

/** A promotion changes the replication ID, which rules out a partial resync. No client can write within the transaction. */
function howToResync({ group, node, from, isStale }: Candidacy): Advice | string {
  if (from.primary === undefined || from.spec === undefined || isStale) return '';
  const { host, port } = from.spec.redis;
  const resync = redisCommands(group.spec, node, [
    'MULTI',
    'REPLICAOF NO ONE',
    `REPLICAOF ${host} ${port}`,
    'EXEC',
  ]);
  return say` Fix the cause. Then, to force a full resync${resync}`;
}
