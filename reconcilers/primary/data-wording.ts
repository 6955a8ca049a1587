/** The wording for a node that may lack data, as enough-data.ts and clean-stop.ts find it. */

import { plural } from '../../crd/plural.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { redisUnitOn } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { redisCommands } from '../facts/redis-command.ts';
import { resyncObstacle } from '../facts/replication/full-resync.ts';
import { isOlder, missingModules } from '../facts/replication/server-abilities.ts';
import { paragraph, type Wording, worded } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import type { Candidacy } from './candidacy.ts';

/** A start does nothing for a Redis that runs, but hangs or is out of reach. */
const howToRevive = ({ name, host }: NodeFacts, how = ''): string =>
  redisUnitOn(host)?.state === 'running' ? `Get Redis on ${name} to answer again.` : `Start ${name}${how}.`;

/** Adds the choice between the primary's data and `accept-data-of`. */
export function askForData(finding: Finding, { group, node, from }: Candidacy): Finding {
  const command = acceptDataOf(group, node.name);
  const advice =
    from.data === undefined
      ? {
          step: howToRevive(from, ' with its data'),
          more: say`To give up the writes that only ${from.name} has, and continue with ${node.name}, run: ${command}`,
        }
      : { more: say`To continue with the data of ${node.name}, and give up what it lacks, run: ${command}` };
  return worded({ ...finding, asksForData: true }, worded(advice));
}

const giveUp = ({ group, node: { name } }: Pick<Candidacy, 'group' | 'node'>): Advice =>
  say`To give those writes up and continue with ${name}, run: ${acceptDataOf(group, name)}`;

export const unrelatedData = ({ node, from }: Candidacy): Finding =>
  worded({
    reason: Reason.CandidateHistoryUnknown,
    fact: `Nothing shows that ${node.name} has the writes of ${from.name}.`,
    why: 'Its data may be an older copy, or unrelated.',
  });

/** For a replica whose link is up in INFO, but leads to a process that has exited. */
export const deadLink = ({ node, from }: Pick<Candidacy, 'node' | 'from'>): Finding =>
  worded({
    reason: Reason.CandidateLinkDown,
    fact: `${node.name} receives nothing from ${from.name}.`,
    why: `Its link is from before Redis on ${from.name} restarted, and it has not noticed that yet.`,
    step: `If this lasts, check the network between ${node.name} and ${from.name}.`,
  });

export const tooFarBehind = ({ node, from }: Candidacy): Finding => ({
  reason: Reason.CandidateTooFarBehind,
  message: `${node.name} lacks more of ${from.name}'s writes than failover.maxLagBytes allows.`,
});

export function restartedWithout(group: GroupFacts, { name, data }: NodeFacts, lacksMany: boolean): Finding {
  const missing = data?.keys === 0 ? 'any data' : lacksMany ? 'many of its last writes' : 'its last writes';
  return worded({
    reason: lacksMany ? Reason.CandidateTooFarBehind : Reason.CandidateHistoryUnknown,
    fact: `${name} restarted without ${missing}.`,
    more: say`To give that up and continue with ${name}, run: ${acceptDataOf(group, name)}`,
    asksForData: true,
  });
}

export const lostContact = ({ group, node, from }: Pick<Candidacy, 'group' | 'node' | 'from'>): Finding =>
  worded({
    reason: Reason.CandidateStalenessUnknown,
    fact: `${node.name} may be missing recent writes.`,
    why: `${from.name} may have taken some after ${node.name} lost contact with it.`,
    step: howToRevive(from),
    more: giveUp({ group, node }),
    asksForData: true,
  });

/** `bytes`: how many the node lacks. undefined: it was not connected at the stop, so that is unknown. */
export const lacksSavedWrites = (
  { group, node, from }: Pick<Candidacy, 'group' | 'node' | 'from'>,
  bytes: number | undefined,
): Finding =>
  worded({
    reason: bytes === undefined ? Reason.CandidateStalenessUnknown : Reason.CandidateTooFarBehind,
    fact:
      bytes === undefined
        ? `${node.name} was not connected when ${from.name} stopped, so it may lack the last writes that ${from.name} saved.`
        : `${node.name} lacks about ${plural(bytes, 'byte')} of writes that ${from.name} saved when it stopped.`,
    why: `The controller waits for ${from.name}.`,
    more: giveUp({ group, node }),
    asksForData: true,
  });

export const emptiedNode = (candidacy: Candidacy): Finding =>
  worded({
    reason: Reason.CandidateDataIncomplete,
    fact: `${candidacy.node.name} is empty.`,
    why: paragraph(
      'It dropped its data for a full resync that has not completed.',
      ...likelyCauses(candidacy),
    ),
    step: 'Check the log of its Redis.',
  });

export const incompleteData = (candidacy: Candidacy): Finding =>
  worded(
    { reason: Reason.CandidateDataIncomplete, ...whatItLacks(candidacy.node) },
    worded({ why: paragraph(...likelyCauses(candidacy)) }),
    howToResync(candidacy),
  );

function whatItLacks({ name, integrity }: NodeFacts): Wording {
  if (integrity?.fault === 'Unverified')
    return {
      fact: `${name} may lack data.`,
      why: 'Before its restart it could drop writes of its primary, as an older Redis does, and the restart has reset the counters that would show it.',
    };
  if (integrity?.fault === 'RejectedWrites')
    return {
      fact: `${name} rejected writes from its primary, so it lacks data.`,
      why: 'The log of its Redis names the commands; check its modules, version and rename-command.',
    };
  if (integrity?.evictions?.state !== 'asReplica')
    return {
      fact: `${name} has fewer keys than its primary at the same replication offset, so it lacks data.`,
    };
  const step = 'Set replica-ignore-maxmemory to yes there.';
  return { fact: `${name} evicted keys that its primary still has, so it lacks data.`, step };
}

function likelyCauses({ node, data, from }: Candidacy): string[] {
  const modules = missingModules(data, from.data).map((name) => `${node.name} lacks the module ${name}.`);
  const version = from.data?.version ?? data.version;
  if (version === data.version) return modules;
  return [...modules, `${node.name} runs ${data.version}, ${from.name} ${version}.`];
}

/** Advice on a full resync. A promotion forces one by changing the replication ID; MULTI keeps clients from writing. */
function howToResync({ group, node, data, from, isStale }: Candidacy): Advice | undefined {
  if (from.primary === undefined || from.spec === undefined || isStale) return undefined;
  const obstacle = resyncObstacle(group, node, from);
  if (obstacle === undefined) return say`The controller gives it a full resync.`;
  if (obstacle === 'primaryDisk')
    return say`It needs a full resync, which waits until ${from.name} can write a snapshot.`;
  if (obstacle === 'cannotLoad') {
    const fix = isOlder(data, from.primary)
      ? `Install ${from.primary.version}`
      : `Set the modules and databases of ${from.name}`;
    return say`${fix} on ${node.name}: it needs a full resync, and may not be able to load the data before that.`;
  }
  if (node.replica !== undefined && node.replica.link !== 'up') return undefined;
  const { host, port } = from.spec.redis;
  const resync = redisCommands(group.spec, node, [
    'MULTI',
    'REPLICAOF NO ONE',
    `REPLICAOF ${host} ${port}`,
    'EXEC',
  ]);
  return say`Fix the cause. Then, to force a full resync${resync}`;
}
