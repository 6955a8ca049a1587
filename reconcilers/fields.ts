type Changes<T> = { readonly [Name in keyof T]?: undefined extends T[Name] ? T[Name] | undefined : T[Name] };

/** Returns a copy of the record with these changes. A field that changes to undefined or an empty list is left out. */
export function withFields<T extends object>(record: T, changes: NoInfer<Changes<T>>): T {
  const changed: Record<string, unknown> = {};
  for (const name in record) if (!(name in changes)) changed[name] = record[name];
  for (const [name, value] of Object.entries(changes))
    if (Array.isArray(value) ? value.length > 0 : value !== undefined) changed[name] = value;
  return changed as T;
}

/** Gives `fresh` the values of `before` that it lacks. Like `{ ...before, ...fresh }`, but faster if those are few. */
export function fillMissing<T extends object>(before: T, fresh: T): T {
  for (const name in before) if (before[name] !== undefined && !(name in fresh)) fresh[name] = before[name];
  return fresh;
}
