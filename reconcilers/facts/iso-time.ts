/** RFC 3339 of a time in ms. A pure function of its argument: no clock is read. */
export function isoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}

/** The same for a person to read. Rounded up to a whole second, so that a deadline never looks earlier than it is. */
export function wholeSecond(milliseconds: number): string {
  return isoTime(Math.ceil(milliseconds / 1000) * 1000).replace('.000Z', 'Z');
}
