import type { LineageEntry } from '../../crd/lineage-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import { compare, everythingIn, extraBytesOf } from './compare.ts';
import { type History, pingBytes, type Server } from './history.ts';
import type { Ledger } from './ledger.ts';

type Restart = NonNullable<LineageEntry['restart']>;
type Probe = History & Pick<LastSeen, 'keys' | 'idleFrom'>;
type Holder = History & Pick<LastSeen, 'keys'>;

/**
 * How many bytes of the probed data `holder` lacks; undefined if nothing relates the two. Unlike `compare`, it follows
 * restarts whose loss is only estimated. It may choose a primary and report a loss, but never allow a resync.
 */
export function missingBytes(ledger: Ledger, probe: Probe, holder: Holder): number | undefined {
  if (probe.keys === 0 && holder.keys === 0) return 0;
  const relation = compare(ledger, probe, holder);
  if (relation.kind !== 'unknown') return withoutPings(probe, extraBytesOf(relation));
  const estimates = restartsBehind(ledger, holder).flatMap((restart) => {
    const earlier = ledger.map((entry) =>
      entry.restart === restart ? { ...entry, restart: undefined } : entry,
    );
    const before = missingBytes(earlier, probe, restart);
    return before === undefined ? [] : [before + restart.lostBytes];
  });
  return estimates.length === 0 ? undefined : Math.min(...estimates);
}

/** The restarts that began the history, or one that it includes. */
export function restartsBehind(ledger: Ledger, history: History): Restart[] {
  const held = everythingIn(ledger, history);
  return ledger.flatMap(({ replicationId, restart }) =>
    restart !== undefined && held.has(replicationId) ? [restart] : [],
  );
}

/** PINGs are not data. One may lie between the last write and the probe that showed it. */
function withoutPings({ offset, idleFrom }: Probe, bytes: number): number {
  if (idleFrom === undefined) return bytes;
  const written = bytes - (offset - idleFrom);
  return written <= 0 || written === pingBytes ? 0 : bytes;
}

type Offset = Pick<History, 'offset'>;

/** Offsets continue through promotions and restarts from an RDB, so they rank related histories that name no common ID. */
export const seemsFurther = (one: Offset, other: Offset): boolean => one.offset > other.offset;

/** Whether `one` has more than `factor` times the keys of `other`. */
export const hasMoreKeys = (
  one: Pick<Holder, 'keys'>,
  other: Pick<Holder, 'keys'> | undefined,
  factor = 1,
): boolean => (one.keys ?? 0) > factor * (other?.keys ?? 0);

/** An AOF does not shrink by a crash. The probe may be from a time without data, so an empty server shows nothing. */
export const hasWholeAof = ({ aofBytes, keys }: Server, probe: LastSeen | undefined): boolean =>
  probe?.aofBytes !== undefined && aofBytes !== undefined && aofBytes >= probe.aofBytes && keys > 0;
