/**
 * Fields of status that were renamed, by their former names. Status is stored under both: the version before this one
 * reads the former names after a roll-back, and an older CRD drops the new ones. `--json` prints both, too.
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

/** The former name of a field, if it has one. */
export const formerNames: ReadonlyMap<string, string> = new Map(
  Object.entries(renamed).map(([former, name]) => [name, former]),
);

type Entry = [string, unknown];

/** A copy of stored status with the present names only. If it has former names, they count: an older version writes only those. */
export function withoutFormerNames(stored: unknown): unknown {
  const hasFormer = Object.hasOwn(Object(stored), 'handledPrimary');
  return mapEntries(stored, ([name, value]) => {
    if (hasFormer && formerNames.has(name)) return [];
    return [[renamed[name] ?? name, value]];
  });
}

/** Status as it is stored and printed: with both names of every renamed field. */
export function withFormerNames<Stored>(status: Stored): WithFormerNames<Stored> {
  const both = mapEntries(status, ([name, value]) => {
    const former = formerNames.get(name);
    return former === undefined
      ? [[name, value]]
      : [
          [name, value],
          [former, value],
        ];
  });
  return both as WithFormerNames<Stored>;
}

/** A deep copy in which every entry of a map is replaced by those that `change` gives. */
function mapEntries(value: unknown, change: (entry: Entry) => Entry[]): unknown {
  if (Array.isArray(value)) return value.map((item) => mapEntries(item, change));
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([name, inner]): Entry => [name, mapEntries(inner, change)]);
  return Object.fromEntries(entries.flatMap(change));
}
