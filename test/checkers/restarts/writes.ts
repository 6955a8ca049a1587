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

/** Every key that a case may write. */
export const allKeys: readonly string[] = range(0, 60);

/** The writes that the data reflects: it has their result, or that of a later write to the same key. */
export const heldBy = (data: Data, writes: readonly Write[]): Write[] =>
  writes.filter(({ key }, at) => writes.slice(at).some((one) => one.key === key && one.value === data[key]));
