import type { TransitionRecord } from '../../../crd/status.ts';
import type { History } from './history.ts';
import type { Probe } from './record-keeper.ts';
import type { Timeline } from './timeline.ts';
import { keyOf, sampleOf, type WriteRecord } from './write-log.ts';

/** Where a write was lost. */
export type Place =
  /** One of these changes of primary lost it, but it is unknown which one. Never empty. */
  | { readonly by: readonly TransitionRecord[] }
  /** The write was accepted by a node that was not the recorded primary. */
  | 'stray'
  /** It was there after every change that could have lost it. */
  | 'unexplained';

export const isPlanned = (kind: string): boolean => kind === 'Switchover' || kind === 'Failback';

export function placeOf(write: WriteRecord, history: History, timeline: Timeline): Place {
  if (!timeline.leads(write.node, write.sent, write.answered)) return 'stray';
  const suspects: TransitionRecord[] = [];
  for (const record of timeline.after(write)) {
    const lacks = lackedAfter(record, write, history);
    if (lacks === false) suspects.length = 0;
    else suspects.push(record);
    if (lacks === true) break;
  }
  return suspects.length === 0 ? 'unexplained' : { by: suspects };
}

/** Whether the new primary lacked it; undefined when there is no evidence. */
function lackedAfter(record: TransitionRecord, write: WriteRecord, history: History): boolean | undefined {
  const probe = history.probes.find(({ epoch }) => epoch === record.epoch);
  const probed = probe === undefined ? undefined : lacksAt(probe, write, record.to, history.probes);
  if (probed !== undefined) return probed;
  // It is in what that one left behind at a later change.
  const left = history.copies.filter(({ node, epoch }) => node === record.to && epoch > record.epoch);
  return left.some(({ holds }) => holds.has(keyOf(write))) ? false : undefined;
}

/** Whether the primary lacked the write then; undefined when neither the write nor its representative was checked. */
function lacksAt(
  { from, to, samples, missing }: Probe,
  write: WriteRecord,
  primary: string,
  probes: readonly Probe[],
): boolean | undefined {
  if (from <= write.answered && write.answered <= to) return missing.has(keyOf(write));
  // Another node held it then and answered later: the new primary never gets it.
  if (write.sent <= to && write.answered > to && write.node !== primary && missing.has(keyOf(write)))
    return true;
  const sample = sampleOf(write);
  if (!samples.has(sample)) return undefined;
  if (!missing.has(sample)) return false;
  return probes.some((probe) => hasOutlived(write, sample, probe)) ? undefined : true;
}

/** The sample was gone while the write was there, or had yet to be made. */
const hasOutlived = (write: WriteRecord, sample: string, { from, to, missing }: Probe): boolean =>
  missing.has(sample) &&
  from <= write.answered &&
  (write.answered <= to ? !missing.has(keyOf(write)) : write.sent > to);

/** Whether a new primary was found to lack the write before this time (monotonic ms). */
export const wasMissingBefore = (
  write: WriteRecord,
  { probes, transitions }: History,
  time: number,
): boolean =>
  probes.some((probe) => {
    const record = transitions.find(({ epoch }) => epoch === probe.epoch);
    const isBetween = write.sent <= probe.to && probe.to < time;
    return record !== undefined && isBetween && lacksAt(probe, write, record.to, probes) === true;
  });

/** One of these lost it. One that may lose something goes first: see `isAmbiguous`. */
export function blamed(records: readonly TransitionRecord[]): TransitionRecord {
  const found = records.find(({ kind }) => !isPlanned(kind)) ?? records[0];
  if (found === undefined) throw new Error('nobody to blame');
  return found;
}

/** It is unknown whether the write was lost by a planned change, which must lose nothing, or by another one. */
export function isAmbiguous(records: readonly TransitionRecord[]): boolean {
  const planned = records.filter(({ kind }) => isPlanned(kind)).length;
  return planned > 0 && planned < records.length;
}
