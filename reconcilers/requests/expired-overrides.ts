/**
 * Expires overrides: the annotations by which an operator accepts a node's data, confirms it is off, holds or drains.
 */
import {
  acceptDataOfAnnotation,
  confirmFencedAnnotation,
  drainAnnotation,
  formatNodeAtEpoch,
  holdAnnotation,
  type NodeAtEpoch,
} from '../../crd/annotations.ts';
import { covers } from '../../crd/requests/timed-names.ts';
import type { Status } from '../../crd/status.ts';
import { isTrue } from '../facts/condition-of.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { expiredOverrideKey, type InForce } from '../facts/in-force.ts';
import type { Overrides, Situation } from '../facts/situation.ts';
import { withFields } from '../fields.ts';
import { Reason } from '../reasons.ts';

/**
 * Removes expired overrides from the input of a pass. Example: an operator confirms that a node is off, and
 * it comes back before any change of primary. The annotation still names the current epoch, but must not
 * apply to a later failure.
 */
export function withoutExpired(situation: Situation): Situation {
  const { status } = situation;
  const { acceptDataOf, confirmedFenced } = situation.overrides;
  const before = status.expiredOverrides ?? [];
  const isGone = acceptDataOf !== undefined && isDataGone(situation, acceptDataOf.node);
  const expired = isGone ? [...before, acceptKey(acceptDataOf)] : before;
  if (expired.length === 0) return situation;
  const overrides = withFields(situation.overrides, {
    acceptDataOf: acceptDataOf && expired.includes(acceptKey(acceptDataOf)) ? undefined : acceptDataOf,
    confirmedFenced:
      confirmedFenced && expired.includes(confirmKey(confirmedFenced)) ? undefined : confirmedFenced,
  });
  return { ...situation, overrides, status: isGone ? { ...status, expiredOverrides: expired } : status };
}

/** True if the node is empty now, but had keys. The operator accepted those, not an empty Redis (test seed 400276). */
function isDataGone({ memory, observation }: Situation, node: string): boolean {
  const redis = observation.nodes.find(({ name }) => name === node)?.redis;
  return memory.nodes[node]?.hadKeys === true && redis?.state === 'answers' && redis.keys === 0;
}

/**
 * Why `accept-data-of` may still be needed: a finding asks for it, or the controller is still applying it (`isAtWork`).
 */
interface AcceptanceNeed {
  readonly asksForData: boolean;
  readonly isAtWork: boolean;
}

/**
 * Returns the entries for `status.expiredOverrides`, as ANNOTATION=NODE@EPOCH. `status` is the one after this probe.
 */
export function expiredOverrides(
  { acceptDataOf, confirmedFenced }: Overrides,
  nodes: readonly Pick<NodeFacts, 'name' | 'host' | 'data'>[],
  status: Status,
  { asksForData, isAtWork }: AcceptanceNeed,
): string[] {
  const { conditions = [], expiredOverrides: before = [], currentPrimary, transition } = status;
  // Once the primary is back with its last writes, they need not be given up, even if only its replicas reach it.
  const isHeardByReplicas = conditions.some(({ reason }) => reason === Reason.PrimaryIsolatedFromController);
  const isPrimaryBack = (isTrue(status, 'PrimaryAvailable') || isHeardByReplicas) && transition === undefined;
  // An `accept-data-of` left in force could, hours later, give up data that nobody was asked about (test seed 330163).
  const isNeedless = isPrimaryBack && (acceptDataOf?.node !== currentPrimary || !isAtWork);
  const expired: string[] = [];
  if (acceptDataOf !== undefined) {
    const key = acceptKey(acceptDataOf);
    if (before.includes(key) || ((isTrue(status, 'Ready') || isNeedless) && !asksForData)) expired.push(key);
  }
  if (confirmedFenced !== undefined) {
    const key = confirmKey(confirmedFenced);
    const node = nodes.find(({ name }) => name === confirmedFenced.node);
    // The node answers, so it is on, whatever the operator said.
    const isOn = node !== undefined && (node.host.state === 'answers' || node.data !== undefined);
    if (before.includes(key) || isOn) expired.push(key);
  }
  return expired;
}

/** Lists ended holds and drains for status. Their annotations may stay, and a clock set back must not revive them. */
export function endedCommands({
  overrides: { holds = [], drains = [] },
  spec,
  held,
  drained,
}: GroupFacts): string[] {
  const ended = (annotation: string, current: readonly InForce[], name: string, until?: number): string[] =>
    until === undefined || current.some((one) => one.name === name)
      ? []
      : [expiredOverrideKey(annotation, name, until)];
  return [
    ...holds.flatMap(({ unit, until }) =>
      spec.units.flatMap(({ name }) => (covers(unit, name) ? ended(holdAnnotation, held, name, until) : [])),
    ),
    ...drains
      .filter(({ node }) => spec.nodes.some(({ name }) => name === node))
      .flatMap(({ node, until }) => ended(drainAnnotation, drained, node, until)),
  ];
}

const acceptKey = (override: NodeAtEpoch): string =>
  `${acceptDataOfAnnotation}=${formatNodeAtEpoch(override)}`;
const confirmKey = (override: NodeAtEpoch): string =>
  `${confirmFencedAnnotation}=${formatNodeAtEpoch(override)}`;
