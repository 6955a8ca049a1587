/**
 * Decides which warm programs may be started on a standby. A unit is proven once it has been seen to read its gate on
 * any node, and stays so across deployments. A fault (gate-faults.ts) makes it cold again, until the next read.
 */
import type { GateFault } from '../../../crd/status/gate-status.ts';
import type { Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { withInternal } from '../internal.ts';
import { type UnitView, unitsOn } from '../observation.ts';
import { stamp } from '../time/wall-clock.ts';
import { isLoaded, warmUnitsOf } from './rolling-out.ts';

const standingFaults = ({ internal }: Status): GateFault[] =>
  (internal?.gateFaults ?? []).filter(({ isRetried }) => isRetried !== true);

export const gateFaultOn = (status: Status, node: string, unit: string): GateFault | undefined =>
  standingFaults(status).find((fault) => fault.node === node && fault.name === unit);

/** A first fault may lie in code that every node has. One that recurs after a new proof lies in its node. */
export const gateFaultFor = (status: Status, node: string, unit: string): GateFault | undefined =>
  gateFaultOn(status, node, unit) ??
  standingFaults(status).find(({ name, isRepeated }) => name === unit && isRepeated !== true);

export const mayWarmUp = (status: Status, node: string, unit: string): boolean =>
  status.internal?.provenGates?.includes(unit) === true && gateFaultFor(status, node, unit) === undefined;

/** The warm programs that have exited on this node before their gate, and have not read it since. */
export const failedLoads = (status: Status, node: string): string[] =>
  standingFaults(status).flatMap((fault) =>
    fault.node === node && fault.cause !== 'Ignored' ? fault.name : [],
  );

const viewOf = ({ host }: NodeFacts, unit: string): UnitView | undefined =>
  unitsOn(host).find(({ name }) => name === unit);

function readsOn(nodes: readonly NodeFacts[], unit: string): string[] {
  return nodes.flatMap((node) => {
    const id = viewOf(node, unit)?.gateReadId;
    return id === undefined ? [] : `${node.name}/${id}`;
  });
}

function waitsOn(node: NodeFacts, unit: string): boolean {
  const view = viewOf(node, unit);
  return view !== undefined && isLoaded(view);
}

const isSeenAtGate = ({ nodes }: GroupFacts, unit: string): boolean =>
  readsOn(nodes, unit).length > 0 ||
  nodes.some(
    (node) =>
      waitsOn(node, unit) ||
      node.recorded?.units?.some(({ name, state }) => name === unit && state === 'waiting'),
  );

function checkOf({ spec }: GroupFacts, { memory }: NodeFacts, unit: string): string | undefined {
  const { check = '' } = spec.units.find(({ name }) => name === unit) ?? {};
  return memory.rehearsal?.checks[check]?.state;
}

/** Returns what is left of a recorded fault after this probe. */
function faultAfter(group: GroupFacts, fault: GateFault): GateFault | [] {
  const { nodes, status } = group;
  const node = nodes.find(({ name }) => name === fault.node);
  const hasNewRead = (among: readonly NodeFacts[]): boolean =>
    readsOn(among, fault.name).some((read) => fault.earlierReads?.includes(read) !== true);
  if (node === undefined || waitsOn(node, fault.name) || hasNewRead([node])) return [];
  // A rollout brings the fix for code that did not load, and ends at the next crash.
  if (fault.cause === 'Crashed' && status.rollouts?.open?.step === 'Stop') return [];
  const check = fault.cause === 'Crashed' ? checkOf(group, node, fault.name) : undefined;
  if (check === 'failed') return { ...fault, hasFailedCheck: true };
  if (check === 'passed' && fault.hasFailedCheck === true) return [];
  // Without a limit, a worker that recycles on the primary would restart a copy without a gate for ever.
  return fault.isRepeated !== true && hasNewRead(nodes) ? { ...fault, isRetried: true } : fault;
}

export function withGateProofs(group: GroupFacts): Status {
  const { status, nodes, wall, now } = group;
  const names = warmUnitsOf(group.spec).map(({ name }) => name);
  const { provenGates: proven = [], gateFaults: recorded = [] } = status.internal ?? {};
  if (names.length + proven.length + recorded.length === 0) return status;
  const earlier = recorded
    .filter(({ name }) => names.includes(name))
    .flatMap((fault) => faultAfter(group, fault));
  const fresh = nodes.flatMap(({ name: node, memory }) =>
    Object.entries(memory.newGateFaults ?? {}).map(([name, cause]): GateFault => {
      const isRepeated = earlier.some((fault) => fault.node === node && fault.name === name);
      const earlierReads = readsOn(nodes, name);
      return { name, node, cause, time: stamp(wall, now), earlierReads, ...(isRepeated && { isRepeated }) };
    }),
  );
  const kept = earlier.filter(
    (old) => !fresh.some(({ node, name }) => node === old.node && name === old.name),
  );
  return withInternal(status, {
    provenGates: names.filter((name) => proven.includes(name) || isSeenAtGate(group, name)),
    gateFaults: [...kept, ...fresh],
  });
}
