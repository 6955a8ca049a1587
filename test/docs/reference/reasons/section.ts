import type { Reason } from '../../../../reconcilers/reasons.ts';

interface Explanation {
  readonly meaning: string;
  /** Absent: there is nothing to do. */
  readonly remedy?: string;
}

/** One table of docs/reference/conditions.md. The generator checks that every reason is in exactly one. */
export interface Section<Name extends string = Reason> {
  readonly title: string;
  readonly reasons: Readonly<Partial<Record<Name, Explanation>>>;
}
