import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

export const definedTwice = (first: string, second: string, { metadata }: FailoverGroup): string =>
  `${first} and ${second} both define the group ${metadata.name}. Remove one of them.`;

/** Checks that no two files of a folder define the same group. `add` throws UnderstudyError at the second one. */
export class GroupNames {
  readonly #files = new Map<string, string>();

  add(file: string, group: FailoverGroup): void {
    const first = this.#files.get(group.metadata.name);
    if (first !== undefined) throw new UnderstudyError('GroupInvalid', definedTwice(first, file, group));
    this.#files.set(group.metadata.name, file);
  }
}
