/** The words that agree with a count: `forCount(count, 'is', 'are')`. */
export const forCount = (count: number | bigint | 'unknown', one: string, many: string): string =>
  Number(count) === 1 ? one : many;

/** Formats a count with its noun: `1 key`, `2 keys`, `unknown keys`. */
export const plural = (count: number | bigint | 'unknown', noun: string, nouns = `${noun}s`): string =>
  `${count} ${forCount(count, noun, nouns)}`;
