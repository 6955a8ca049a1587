/** The result of parsing an annotation: its value, or a text that says what is wrong and what would be right. */
export type Parsed<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problem: string };
