import type { NodeStatus, Status } from '../../crd/status.ts';
import { isSame } from '../facts/is-same.ts';
import { isSameFinding } from '../findings/reported.ts';
import { isSightDue } from './primary-sight.ts';

/**
 * Whether a reader of status cares about the difference. Values that change all the time (a node's lag, memory, seconds since
 * the last sign of life) are written together with other changes, never alone. So in steady state nothing is written.
 */
export function isWorthWriting(before: Status, after: Status): boolean {
  return (
    !sameFields(before, after, notCompared) ||
    !sameNodes(before.nodes ?? [], after.nodes ?? []) ||
    // A write would delay the change of primary, whose end is recorded anyway.
    (after.transition === undefined && !sameFindings(before, after)) ||
    isSightDue(before, after)
  );
}

const notCompared: ReadonlySet<string> = new Set<keyof Status>([
  'nodes',
  'primaryLastSeen',
  'lineage',
  'findings',
]);
const moving: ReadonlySet<string> = new Set<keyof NodeStatus>([
  'lagBytes',
  'lastIoSecondsAgo',
  'usedMemoryBytes',
]);

/** A past event has its expiry on record, so its removal can wait for another write. */
function sameFindings({ findings: before = [] }: Status, { findings: after = [] }: Status): boolean {
  const kept = before.filter(
    (one) => one.until === undefined || after.some((other) => isSameFinding(one, other)),
  );
  return isSame(kept, after);
}

function sameNodes(before: readonly NodeStatus[], after: readonly NodeStatus[]): boolean {
  return (
    before.length === after.length && before.every((node, at) => sameFields(node, after[at] ?? {}, moving))
  );
}

/** The order of the keys does not matter, since a store may change it. A key without a value counts as absent. */
function sameFields(before: object, after: object, except?: ReadonlySet<string>): boolean {
  const [one, other] = [before as Fields, after as Fields];
  for (const key in one) if (!except?.has(key) && !isSame(one[key], other[key])) return false;
  for (const key in other)
    if (one[key] === undefined && other[key] !== undefined && !except?.has(key)) return false;
  return true;
}

type Fields = Readonly<Record<string, unknown>>;
