export function isoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}

/** Formats a time for people. It is rounded up to a whole second, so that a deadline never looks earlier than it is. */
export function wholeSecond(milliseconds: number): string {
  return isoTime(Math.ceil(milliseconds / 1000) * 1000).replace('.000Z', 'Z');
}
