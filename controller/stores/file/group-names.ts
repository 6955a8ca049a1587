import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** Checks that no two files of a folder or commit define the same group. */
export class GroupNames {
  readonly #files = new Map<string, string>();
  readonly #advice: string;

  constructor({ withAdvice = true }: { readonly withAdvice?: boolean } = {}) {
    this.#advice = withAdvice ? ' Remove one of them.' : '';
  }

  /** Throws UnderstudyError if an earlier file has defined the group. */
  add(file: string, { metadata: { name } }: FailoverGroup): void {
    const first = this.#files.get(name);
    if (first !== undefined)
      throw new UnderstudyError(
        'GroupInvalid',
        `${first} and ${file} both define the group ${name}.${this.#advice}`,
      );
    this.#files.set(name, file);
  }
}
