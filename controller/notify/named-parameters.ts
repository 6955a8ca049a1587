import { namesIn, replaceNames } from '../../crd/spec/notify-spec.ts';

export interface NumberedStatement {
  readonly text: string;
  /** The names behind $1, $2, … */
  readonly names: readonly string[];
}

/** `status = $role` becomes `status = $1`: the server gets the values apart from the text, so none can change it. */
export function numbered(statement: string): NumberedStatement {
  const names = [...new Set(namesIn(statement))];
  const text = replaceNames(statement, (name) => `$${names.indexOf(name) + 1}`);
  return { text, names };
}
