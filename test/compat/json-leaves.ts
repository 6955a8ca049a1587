/** Every scalar of a JSON value, as `.path = value`. */
function leavesOf(value: unknown, path = ''): string[] {
  if (value === undefined) return [];
  if (typeof value !== 'object' || value === null) return [`${path} = ${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, `${path}.${key}`));
}

/** Where a stored scalar must be after the migration. This is written apart from crd/migrate-status.ts, which it checks. */
const moves: readonly (readonly [RegExp, string])[] = [
  [/\.handledPrimary\b/, '.lastRequestedPrimary'],
  [/\.lapsedAnswers\b/, '.expiredOverrides'],
  [/\.unsaved\b/, '.configNotSaved'],
  [/\.unheardSeconds\b/, '.unreplicatedSeconds'],
  [/\.raisedBacklogs(\.\d+)\.node/, '.internal.temporarySettings$1.node'],
  [/\.raisedBacklogs(\.\d+)\.previous = (\d+)/, '.internal.temporarySettings$1.earlier = "$2"'],
  [/\.raisedBacklogs(\.\d+)\.raised = (\d+)/, '.internal.temporarySettings$1.value = "$2"'],
];

const migrated = (leaf: string): string => moves.reduce((text, [from, to]) => text.replace(from, to), leaf);

/** The scalars of `before` that `after` has lost or changed. */
export function lostLeaves(before: unknown, after: unknown): string[] {
  const kept = new Set(leavesOf(after));
  return leavesOf(before).filter((leaf) => !kept.has(leaf) && !kept.has(migrated(leaf)));
}
