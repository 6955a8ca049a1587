import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { isSameMachine } from '../../../reconcilers/facts/members.ts';
import { isBehindGate } from '../../../reconcilers/facts/observation.ts';
import { isSameAddress } from '../../../reconcilers/facts/replication/replication-addresses.ts';
import { mayRun } from '../../../reconcilers/fencing/units-set-up.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';

/** Removes every host's watchdog, by setting its lease to 0 seconds. Returns the nodes that did not confirm it. */
export async function removeAllWatchdogs(nodes: Iterable<GroupNode>, epoch: number): Promise<string[]> {
  const unconfirmed = await Promise.all(
    [...nodes].map(async ({ name, host }) => {
      if (host === undefined) return undefined;
      await host.observe({ seconds: 0, epoch });
      // Probe again: the first probe may show the lease as it was before its removal.
      const view = await host.observe({ seconds: 0, epoch });
      const gone = view.state === 'answers' && (view.lease === undefined || view.lease.state === 'absent');
      return gone ? undefined : name;
    }),
  );
  return unconfirmed.filter((name) => name !== undefined);
}

/** Nodes that were taken out of the group: neither their name nor their address is in the present spec. */
export function removedNodes(earlier: FailoverGroup, present: FailoverGroup): string[] {
  const { nodes } = present.spec;
  return earlier.spec.nodes
    .filter((node) => nodes.every((one) => one.name !== node.name && !isSameMachine(one, node)))
    .map(({ name }) => name);
}

/**
 * Removes the watchdog from a node that was taken out of its group. Nobody renews its lease any more, so the
 * watchdog would make its Redis refuse writes, whatever it is used for then. If a unit of the group still
 * runs there, the watchdog stays: nothing else would ever stop that unit. Warm units that wait for a
 * promotion are stopped, or they would wait forever.
 */
export async function removeIdleWatchdog({ host }: GroupNode, epoch: number): Promise<void> {
  const view = await host?.observe();
  if (view?.state !== 'answers') return;
  const waitingUnits = view.units.filter(isBehindGate);
  const names = waitingUnits.map(({ name }) => name);
  if (names.length > 0 && (await host?.beginStop(names, epoch))?.kind !== 'done') return;
  const isIdle = view.units.every((unit) => waitingUnits.includes(unit) || !mayRun(unit));
  if (isIdle) await host?.observe({ seconds: 0, epoch });
}

export function hasSameRedis({ spec: one }: FailoverGroup, { spec: other }: FailoverGroup): boolean {
  return one.nodes.some(({ redis }) => other.nodes.some((node) => isSameAddress(node.redis, redis)));
}

/** Removes the watchdog from a host, whatever runs there: another group manages the host now. */
export async function removeWatchdog({ host }: GroupNode): Promise<void> {
  const view = await host?.observe();
  if (view?.state === 'answers') await host?.observe({ seconds: 0, epoch: view.epoch });
}
