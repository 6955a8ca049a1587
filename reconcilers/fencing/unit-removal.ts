/** Decides when a program that has left the spec may be forgotten. A new program may be its successor, and waits. */
import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isBehindGate, unitsOn } from '../facts/observation.ts';
import { listedUnits, removedUnits } from '../facts/programs/removed-units.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { proofOfFence } from './proofs.ts';
import { mayRun } from './units-set-up.ts';

/** Status keeps a unit of an unreachable host only if the watchdog there cannot stop it. */
function mayWorkOn({ host, off, recorded }: NodeFacts, name: string): boolean {
  if (host.state !== 'answers')
    return off === undefined && (recorded?.units ?? []).some((one) => one.name === name);
  return host.units.some((unit) => unit.name === name && mayRun(unit) && !isBehindGate(unit));
}

function hasEndedOn(node: NodeFacts, name: string, now: number): boolean {
  const { host } = node;
  if (host.state === 'none') return true;
  if (host.state === 'answers') return !host.units.some((unit) => unit.name === name && mayRun(unit));
  return proofOfFence(node, now) !== undefined && !mayWorkOn(node, name);
}

const isKnown = ({ status }: GroupFacts, name: string): boolean =>
  status.internal?.programs?.includes(name) === true;

/** Returns `status.internal.programs`. A new program joins them once no removed one is left. */
export function programsOnRecord(group: GroupFacts): string[] {
  const { spec, nodes, now } = group;
  const left = removedUnits(spec).filter((name) => !nodes.every((node) => hasEndedOn(node, name, now)));
  const isSetUp = (name: string): boolean =>
    nodes.some(({ host }) => unitsOn(host).some((unit) => unit.name === name && unit.notSetUp !== true));
  const listed = listedUnits(spec)
    .map(({ name }) => name)
    .filter((name) => isKnown(group, name) || (left.length === 0 && !isAddressUnit(name) && isSetUp(name)));
  return [...listed, ...left];
}

const workingCopies = ({ spec, nodes }: GroupFacts): { name: string; node: NodeFacts }[] =>
  removedUnits(spec).flatMap((name) =>
    nodes.filter((node) => mayWorkOn(node, name)).map((node) => ({ name, node })),
  );

const newPrograms = (group: GroupFacts): string[] =>
  listedUnits(group.spec)
    .map(({ name }) => name)
    .filter((name) => !isAddressUnit(name) && !isKnown(group, name));

/** The new programs that must not start yet. */
export const waitingSuccessors = (group: GroupFacts): string[] =>
  workingCopies(group).length === 0 ? [] : newPrograms(group);

/** Reports a program that has left the spec, and may still be working. */
export function removedUnitFinding(group: GroupFacts): Finding | undefined {
  const [copy] = workingCopies(group);
  if (copy === undefined) return undefined;
  const { name, node } = copy;
  const fact = `${name} has left spec.units, but has not stopped on ${node.name}.`;
  const successors = newPrograms(group).join(', ');
  const more = successors === '' ? undefined : `Until it has, ${successors} will not start.`;
  const view = unitsOn(node.host).find((unit) => unit.name === name);
  if (view === undefined) {
    const why = 'That host is unreachable, and its watchdog cannot stop the program.';
    return worded({ reason: Reason.UnitsNotProvedStopped, fact, why, step: 'Bring that host back.', more });
  }
  if (view.notSetUp === true) {
    const why = 'It is no longer set up there, so the controller cannot stop it.';
    return worded({
      reason: Reason.UnitsMisplaced,
      fact,
      why,
      step: `Stop it on ${node.name} yourself.`,
      more,
    });
  }
  if (group.whyIdle !== undefined)
    return worded({ reason: Reason.UnitsMisplaced, fact, why: `Nobody stops it: ${group.whyIdle}.`, more });
  return worded({ reason: Reason.UnitsStopping, fact, why: 'It is being stopped.', more, retryInMs: 1_000 });
}
