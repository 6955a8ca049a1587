/** The current name of each status field that was once stored under another. */
const renamed: Readonly<Record<string, string>> = {
  handledPrimary: 'lastRequestedPrimary',
  lapsedAnswers: 'expiredOverrides',
  unsaved: 'configNotSaved',
  unheardSeconds: 'unreplicatedSeconds',
};

export const formerNames: ReadonlyMap<string, string> = new Map(
  Object.entries(renamed).map(([former, name]) => [name, former]),
);

/**
 * A copy of stored status with the current names only. Where both are stored, the former ones were updated last.
 */
export function withoutFormerNames(stored: unknown): unknown {
  const hasFormer = Object.hasOwn(Object(stored), 'handledPrimary');
  return mapNames(stored, (name) => (hasFormer && formerNames.has(name) ? [] : [renamed[name] ?? name]));
}

/** A deep copy in which every field has the names that `namesOf` gives. Each read of status makes one. */
function mapNames(value: unknown, namesOf: (name: string) => string[]): unknown {
  if (Array.isArray(value)) return value.map((item) => mapNames(item, namesOf));
  if (typeof value !== 'object' || value === null) return value;
  const copy: Record<string, unknown> = {};
  for (const [field, inner] of Object.entries(value))
    for (const name of namesOf(field)) if (name !== '__proto__') copy[name] = mapNames(inner, namesOf);
  return copy;
}
