import type { Effect } from '../action.ts';
import { firstAmong } from '../checklist.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { briefHostTimeout } from '../primary/guards.ts';
import type { Finding } from '../reasons.ts';
import { admitForSwitchover } from './admission.ts';
import { moveFollowers } from './followers.ts';
import type { Plan } from './plan.ts';
import { addressAndPrograms, startUnitsOn, stopElsewhere } from './programs/unit-placement.ts';
import { stillStopping } from './programs/unit-stop.ts';
import { streamOptions } from './settings/raised-backlog.ts';

/**
 * Plans a switchover: stop the programs, swap the Redis roles once the replica has caught up, move the virtual IP,
 * start the programs on `to`, repoint other replicas and save the roles. Returns a finding instead if it has to wait.
 */
export function switchover(group: GroupFacts, from: NodeFacts, to: NodeFacts): Plan | Finding {
  const [address, programs] = addressAndPrograms(group);
  const wait = whyWait(programs, to);
  if (wait !== undefined) return wait;
  const target = nodeOf(programs, to.name);
  const stops = stopElsewhere(programs, target);
  const start = startUnitsOn(programs, target, stops);
  const saveOldRole = { kind: 'persistRole', node: from.name } as const;
  // Save the old primary's role before a slow start. If it restarted meanwhile, its config file would make it
  // primary again.
  // A start with Type=notify lasts until the unit is ready. Others are faster than a file is written.
  const isStartSlow = unitsOn(to.host).some(({ notifiesReady }) => notifiesReady === true);
  return {
    actions: [
      ...admitForSwitchover(group, from, to),
      // Tells the new host in advance to take the virtual IP the moment that its Redis is primary.
      ...(address === undefined ? [] : [{ kind: 'expectAddress' as const, node: to.name }]),
      ...stops,
      // One action pauses writes, waits for the replica and swaps the roles: no write is lost in between.
      {
        kind: 'handOver',
        from: from.name,
        to: to.name,
        budgetMs: group.spec.switchover.catchUpTimeoutSeconds * 1000,
        // What this probe saw, so that the handover can notice if a node has changed since.
        ...(from.primary === undefined ? {} : { history: from.primary.replicationId }),
        ...(to.integrity === undefined ? {} : { knownErrorReplies: to.integrity.errorReplies }),
        ...(to.data?.evictedKeys === undefined ? {} : { knownEvictedKeys: to.data.evictedKeys }),
        ...(to.data?.maxMemoryBytes === undefined ? {} : { knownMaxMemoryBytes: to.data.maxMemoryBytes }),
        ...streamOptions(group, to),
      },
      ...(address === undefined ? [] : [addressMove(address, from, to)]),
      ...(isStartSlow ? [saveOldRole] : []),
      ...start.actions,
      ...moveFollowers(group, { from, to, how: 'handOver' }),
      ...(isStartSlow ? [] : [saveOldRole]),
      { kind: 'persistRole', node: to.name },
    ],
    ...(start.blocked === undefined ? {} : { unitsBlocked: start.blocked }),
  };
}

const addressMove = ({ spec }: GroupFacts, from: NodeFacts, to: NodeFacts): Effect => ({
  kind: 'moveAddress',
  node: to.name,
  from: from.name,
  units: spec.units.map(({ name }) => name),
});

function whyWait(group: GroupFacts, to: NodeFacts): Finding | undefined {
  const timeout = briefHostTimeout(group);
  if (timeout !== undefined) return { ...timeout, retryInMs: 500 };
  return firstAmong(othersThan(group.nodes, to), (node) => stillStopping(node, group));
}
