/** Differences to ignore, by field name at any depth. `number`: all numbers are equal. `anything`: skip the field. */
export type Tolerance = ReadonlyMap<string, 'number' | 'anything'>;

type Fields = Readonly<Record<string, unknown>>;

/** Deep equality of plain data. A key without a value counts as absent. */
export function isSame(one: unknown, other: unknown, tolerance?: Tolerance): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (!Array.isArray(one))
    return !Array.isArray(other) && hasSameFields(one as Fields, other as Fields, tolerance);
  if (!Array.isArray(other) || one.length !== other.length) return false;
  for (let at = 0; at < one.length; at += 1) if (!isSame(one[at], other[at], tolerance)) return false;
  return true;
}

function hasSameFields(one: Fields, other: Fields, tolerance: Tolerance | undefined): boolean {
  let shared = 0;
  for (const name in one) {
    const before = one[name];
    if (before === undefined) continue;
    const after = other[name];
    if (after !== undefined) shared += 1;
    if (before === after) continue;
    const tolerated = tolerance?.get(name);
    if (tolerated === 'anything') continue;
    if (tolerated === 'number' && typeof before === 'number' && typeof after === 'number') continue;
    if (!isSame(before, after, tolerance)) return false;
  }
  // Detect extra fields in `other` by counting, which is cheaper than looking each name up in `one`.
  for (const name in other) if (other[name] !== undefined) shared -= 1;
  if (shared === 0) return true;
  for (const name in other)
    if (other[name] !== undefined && one[name] === undefined && tolerance?.get(name) !== 'anything')
      return false;
  return true;
}
