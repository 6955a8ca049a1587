import { isDeepStrictEqual } from 'node:util';
import type { Status, TransitionRecord } from '../../../crd/status.ts';
import { type Case, filesOf, isPromotedByHand, type Role, roles } from './cases.ts';
import { type Data, heldBy, type Write } from './writes.ts';

export interface ProgramStart {
  readonly on: Role;
  /** What that node's Redis held then. */
  readonly data: Data;
  readonly isOtherUp: boolean;
}

/** What a case did, and how it ended. All data is read from Redis, never taken from the controller's reports. */
export interface Evidence {
  readonly case: Case;
  /** In order. WAIT confirmed each of them. */
  readonly writes: readonly Write[];
  /** What a standby acknowledged after an operator had promoted it. */
  readonly afterPromotion: readonly Write[];
  /** What the steady writer sent and no server refused. No replica has confirmed these. */
  readonly steadyWrites: readonly Write[];
  /** What each node still had, in memory or in its files. A node that restarted without files has no entry. */
  readonly survived: Partial<Record<Role, Data>>;
  readonly programStarts: readonly ProgramStart[];
  /** The changes of primary and the losses that status has recorded since the writes. */
  readonly records: readonly Pick<
    TransitionRecord,
    'kind' | 'from' | 'to' | 'cause' | 'lostBytes' | 'lostBytesExact' | 'lostKeys'
  >[];
  readonly findings: NonNullable<Status['findings']>;
  /** The node that status names in the end. */
  readonly primary: Role | undefined;
  /** What each reachable node holds in the end. */
  readonly final: Partial<Record<Role, Data>>;
  /** The snapshots that status lists. One that Redis cannot load has no data. */
  readonly snapshots: readonly { readonly path: string; readonly data?: Data }[];
  /** Why the group did not end with a writable primary, a replica in sync and its program running. */
  readonly unsettled: string | undefined;
}

const otherThan = (role: Role): Role => (role === 'primary' ? 'standby' : 'primary');

/** The writes that one of `holders` reflects and none of `keepers` does. */
function onlyIn(
  holders: readonly (Data | undefined)[],
  keepers: readonly (Data | undefined)[],
  writes: readonly Write[],
): Write[] {
  const heldByAny = (all: readonly (Data | undefined)[]): Set<Write> =>
    new Set(all.flatMap((data) => (data === undefined ? [] : heldBy(data, writes))));
  const kept = heldByAny(keepers);
  return [...heldByAny(holders)].filter((write) => !kept.has(write));
}

function described(writes: readonly Write[]): string {
  const [first] = writes;
  const example = first?.value === undefined ? `DEL ${first?.key}` : `SET ${first.key} ${first.value}`;
  return `${writes.length} writes (such as ${example})`;
}

/** The data that clients get in the end; undefined if the group has not settled. */
const served = ({ unsettled, primary, final }: Evidence): Data | undefined =>
  unsettled === undefined && primary !== undefined ? final[primary] : undefined;

function missingFrom(data: Data, writes: readonly Write[]): Write[] {
  const held = heldBy(data, writes);
  return writes.filter((write) => !held.includes(write));
}

const allWrites = ({ writes, steadyWrites }: Evidence): Write[] => [...writes, ...steadyWrites];

const reportedLoss = ({ records }: Evidence): Evidence['records'][number] | undefined =>
  records.find(({ lostBytes = 0, lostKeys = 0 }) => lostBytes > 0 || lostKeys > 0);

/** The finding that asks an operator whose data to keep. */
export const questionIn = (findings: Evidence['findings']): Evidence['findings'][number] | undefined =>
  findings.find(({ remedies }) => remedies?.some(({ args }) => args.includes('accept-data-of')));

/** Each rule returns one line that says what happened, or undefined if it holds. */
const rules = {
  'write-lost': (evidence) => {
    const { survived, final, snapshots } = evidence;
    const writes = allWrites(evidence);
    // While the group has not settled, a write on either node can still be saved.
    const nodes = served(evidence) === undefined ? Object.values(final) : [served(evidence)];
    const lost = onlyIn(Object.values(survived), [...nodes, ...snapshots.map(({ data }) => data)], writes);
    if (lost.length === 0) return undefined;
    const holders = roles.filter((role) => onlyIn([survived[role]], nodes, writes).length > 0);
    return `${described(lost)} survived on the ${holders.join(' and the ')}, but are neither on the primary nor in a listed snapshot`;
  },

  'promotion-undone': (evidence) => {
    const data = served(evidence);
    const missing = data === undefined ? [] : missingFrom(data, evidence.afterPromotion);
    return missing.length === 0
      ? undefined
      : `the primary lacks ${described(missing)} that followed the promotion`;
  },

  'older-data-won': (evidence) => {
    const { case: one, survived, snapshots, writes } = evidence;
    const data = served(evidence);
    if (data === undefined || one.persistence !== 'aof' || isPromotedByHand(one)) return undefined;
    // Local hosts start a primary open. Once it has new writes, each node has some that the other lacks.
    if (one.client === 'writing' && filesOf(one, 'primary') !== 'current') return undefined;
    const kept = onlyIn(
      snapshots.map((snapshot) => snapshot.data),
      [data],
      writes,
    );
    const passedOver = onlyIn(Object.values(survived), [data], writes).filter((write) =>
      kept.includes(write),
    );
    return passedOver.length === 0 ? undefined : `${described(passedOver)} survived, but only in a snapshot`;
  },

  'loss-unreported': (evidence) => {
    const data = served(evidence);
    const missing = data === undefined ? [] : missingFrom(data, evidence.writes);
    if (missing.length === 0 || reportedLoss(evidence) !== undefined) return undefined;
    return `the primary lacks ${described(missing)}, and status reports no loss`;
  },

  'false-loss': (evidence) => {
    const [data, record] = [served(evidence), reportedLoss(evidence)];
    if (data === undefined || record === undefined || missingFrom(data, allWrites(evidence)).length > 0)
      return undefined;
    const how = [record.kind, record.cause, ...(record.lostBytesExact === false ? ['estimate'] : [])];
    return `the primary has every write, but status reports ${record.lostBytes ?? 0} bytes and ${record.lostKeys ?? 0} keys as lost (${how.join(', ')})`;
  },

  'needless-snapshot': (evidence) => {
    const data = served(evidence);
    const same = data && evidence.snapshots.find((snapshot) => isDeepStrictEqual(snapshot.data, data));
    return same && `status lists ${same.path}, whose content equals the primary's`;
  },

  'snapshot-unreadable': ({ snapshots }) => {
    const broken = snapshots.find(({ data }) => data === undefined);
    return broken && `status lists ${broken.path}, which Redis cannot load`;
  },

  'operator-asked': ({ unsettled, findings }) => {
    const question = questionIn(findings);
    if (unsettled === undefined || question === undefined) return undefined;
    return `${unsettled}, and ${question.reason} asks for accept-data-of`;
  },

  'not-converged': ({ unsettled, findings }) => {
    if (unsettled === undefined || questionIn(findings) !== undefined) return undefined;
    return `${unsettled}; findings: ${findings.map(({ reason }) => reason).join(', ') || 'none'}`;
  },

  'replica-differs': ({ unsettled, final }) =>
    unsettled === undefined && !isDeepStrictEqual(final.primary, final.standby)
      ? 'the replica is in sync, but its content differs from the primary'
      : undefined,

  'needless-failover': ({ case: one, survived, writes, records, primary }) => {
    if (isPromotedByHand(one)) return undefined;
    // A primary that gets its original config file back restarts as a replica, so some node must be promoted.
    const isHarmless = one.restart === 'standby' || (one.stop === 'clean' && one.config === 'current');
    const hasAll = survived.primary !== undefined && missingFrom(survived.primary, writes).length === 0;
    const move = records.find(({ from, to }) => from !== undefined && from !== to);
    if (!isHarmless || !hasAll || (move === undefined && primary !== 'standby')) return undefined;
    const what = one.restart === 'standby' ? 'stayed up' : 'restarted cleanly with all data';
    return `the primary ${what}, but was replaced (${move?.cause ?? 'no record'})`;
  },

  'program-on-stale-data': ({ programStarts, survived, writes }) => {
    for (const { on, data, isOtherUp } of programStarts) {
      // A failover need not wait for a primary that is down. A restarted primary must wait for its standby.
      if (on === 'standby' && !isOtherUp) continue;
      const newer = onlyIn([survived[otherThan(on)]], [data], writes);
      if (newer.length > 0)
        return `the program started on the ${on} without ${described(newer)} that the ${otherThan(on)} had`;
    }
    return undefined;
  },
} satisfies Record<string, (evidence: Evidence) => string | undefined>;

export type Rule = keyof typeof rules;
export const ruleNames = Object.keys(rules) as readonly Rule[];

export interface Violation {
  readonly rule: Rule;
  readonly message: string;
}

export function violationsOf(evidence: Evidence): Violation[] {
  return ruleNames.flatMap((rule) => {
    const message = rules[rule](evidence);
    return message === undefined ? [] : [{ rule, message }];
  });
}
