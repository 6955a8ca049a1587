import type { CopyOptions } from '../backup/beside-copy.ts';

export interface RestoreOptions extends Omit<CopyOptions, 'id'> {
  readonly id?: string | undefined;
  readonly replace?: boolean | undefined;
  /** The standby that becomes primary with the data; absent: one that is in sync. */
  readonly node?: string | undefined;
  readonly undo?: boolean | undefined;
  readonly yes?: boolean | undefined;
}
