/** Limits what a message quotes from Redis or a host. A status that its store rejects as too large blocks failovers. */

const maxNameLength = 100;
const maxListed = 5;

/** Shortens a name, rule or value that may have any length. The result is valid Unicode, which PostgreSQL demands. */
export const excerpt = (text: string, maxLength: number = maxNameLength): string =>
  text.length > maxLength ? `${text.slice(0, maxLength - 1).toWellFormed()}…` : text;

/** Names the first few items, and counts the others: `a, b, c, d, e and 12 more`. */
export function firstFew(items: readonly string[]): string {
  const named = items.slice(0, maxListed).map((item) => excerpt(item));
  return named.join(', ') + (items.length > maxListed ? ` and ${items.length - maxListed} more` : '');
}
