/**
 * Maps the old name of each renamed status field to its current one. Status is stored under both: the previous version
 * reads the old names after a rollback, and an older CRD drops the new ones. `--json` prints both, too.
 */
const renames = {
  handledPrimary: 'lastRequestedPrimary',
  lapsedAnswers: 'expiredOverrides',
  unsaved: 'configNotSaved',
  unheardSeconds: 'unreplicatedSeconds',
} as const;
const renamed: Readonly<Record<string, string>> = renames;

type Renames = typeof renames;
type FormerName<Name> = {
  [Former in keyof Renames]: Renames[Former] extends Name ? Former : never;
}[keyof Renames];
type WithFormerNames<Value> = Value extends readonly (infer Item)[]
  ? WithFormerNames<Item>[]
  : Value extends object
    ? { [Name in keyof Value as Name | FormerName<Name>]: WithFormerNames<Value[Name]> }
    : Value;

export const formerNames: ReadonlyMap<string, string> = new Map(
  Object.entries(renamed).map(([former, name]) => [name, former]),
);

/**
 * A copy of stored status with the current names only. Old names take precedence: an older version writes only those.
 */
export function withoutFormerNames(stored: unknown): unknown {
  const hasFormer = Object.hasOwn(Object(stored), 'handledPrimary');
  return mapNames(stored, (name) => (hasFormer && formerNames.has(name) ? [] : [renamed[name] ?? name]));
}

export function withFormerNames<Stored>(status: Stored): WithFormerNames<Stored> {
  const both = mapNames(status, (name) => {
    const former = formerNames.get(name);
    return former === undefined ? [name] : [name, former];
  });
  return both as WithFormerNames<Stored>;
}

/** A deep copy in which every field has the names that `namesOf` gives. Each read and write of status makes one. */
function mapNames(value: unknown, namesOf: (name: string) => string[]): unknown {
  if (Array.isArray(value)) return value.map((item) => mapNames(item, namesOf));
  if (typeof value !== 'object' || value === null) return value;
  const copy: Record<string, unknown> = {};
  for (const [field, inner] of Object.entries(value))
    for (const name of namesOf(field)) if (name !== '__proto__') copy[name] = mapNames(inner, namesOf);
  return copy;
}
