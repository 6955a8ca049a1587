import { parseTimedNames } from './timed-names.ts';

const form = {
  isName: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/,
  complaint: 'must list nodes, such as "ct100, ct101 until 2026-12-24T18:00:00Z"',
};

/** Reads the value of `understudy.dev/drain`: nodes that an operator wants to switch off, each until a time if it has one. */
export const parseDrains = (value: string): ReturnType<typeof parseTimedNames> =>
  parseTimedNames(value, form);
