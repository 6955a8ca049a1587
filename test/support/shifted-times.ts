import { mapStrings } from '../../crd/mask.ts';

export const yearMs = 365 * 86_400_000;

/** A copy in which every field that is a time reads as a clock with this error (ms) would have written it. */
export const withShiftedTimes = <T>(value: T, errorMs: number): T =>
  mapStrings(value, (text) =>
    /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(text) ? new Date(Date.parse(text) + errorMs).toISOString() : text,
  );
