import type { Case } from './cases.ts';

/** A SET, or a DEL if it has no value. */
export interface Write {
  readonly key: string;
  readonly value?: string;
}

/** The content of a server or a snapshot. */
export type Data = Readonly<Record<string, string>>;

const range = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, at) => `key:${from + at}`);

/** What an old file holds. */
export const firstWrites: readonly Write[] = range(0, 40).map((key) => ({ key, value: 'first' }));

/** What an old file lacks. A changed value keeps its length, so that neither sizes nor key counts show it. */
export const laterWrites: Readonly<Record<Case['data'], readonly Write[]>> = {
  grew: range(40, 60).map((key) => ({ key, value: 'later' })),
  changed: range(0, 20).map((key) => ({ key, value: 'later' })),
  shrank: range(0, 20).map((key) => ({ key })),
  emptied: range(0, 40).map((key) => ({ key })),
};

/** What clients write to a standby that an operator has promoted. */
export const writesAfterPromotion: readonly Write[] = range(60, 70).map((key) => ({
  key,
  value: 'promoted',
}));

/** The key in which each write of the steady writer sets a bit. Data shows that bit as a key of its own. */
export const steadyBits = 'steady';
export const steadyWrite = (number: number): Write => ({ key: `${steadyBits}:${number}`, value: '1' });

/** Every key of a confirmed write. */
export const allKeys: readonly string[] = range(0, 70);

/** The writes that the data reflects: it has their result, or that of a later write to the same key. */
export const heldBy = (data: Data, writes: readonly Write[]): Write[] =>
  writes.filter(({ key }, at) => writes.slice(at).some((one) => one.key === key && one.value === data[key]));
