/** Every scalar of a JSON value, as `.path = value`. */
export function leavesOf(value: unknown, path = ''): string[] {
  if (value === undefined) return [];
  if (typeof value !== 'object' || value === null) return [`${path} = ${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, `${path}.${key}`));
}

/** The scalars of `before` that `after` has lost or changed. */
export function lostLeaves(before: unknown, after: unknown): string[] {
  const kept = new Set(leavesOf(after));
  return leavesOf(before).filter((leaf) => !kept.has(leaf));
}
