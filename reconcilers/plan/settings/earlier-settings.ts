/** Records in status the user's Redis settings that the controller has overridden, so that they can be restored. */

import type { Status } from '../../../crd/status.ts';
import { withInternal } from '../../facts/internal.ts';
import { isSame } from '../../facts/is-same.ts';

export const backlogSize = 'repl-backlog-size';
export const bufferLimit = 'client-output-buffer-limit';

/** A setting that is overridden for a while on one node: `earlier` is the user's value, and `value` is ours. */
export type TemporaryValue = NonNullable<NonNullable<Status['internal']>['temporarySettings']>[number];

export const earlierSettingsOn = ({ internal }: Status, name: string): Record<string, string> | undefined =>
  internal?.earlierSettings?.find(({ node }) => node === name)?.values;

export function withEarlier(status: Status, node: string, values: Record<string, string>): Status {
  if (isSame(earlierSettingsOn(status, node) ?? {}, values)) return status;
  const others = status.internal?.earlierSettings?.filter((one) => one.node !== node) ?? [];
  return withInternal(status, {
    earlierSettings: [...others, ...(isSame(values, {}) ? [] : [{ node, values }])],
  });
}

export const temporaryValues = ({ internal }: Status): TemporaryValue[] => internal?.temporarySettings ?? [];

export const temporaryOn = (status: Status, node: string, name: string): TemporaryValue | undefined =>
  temporaryValues(status).find((one) => one.node === node && one.name === name);

export function withTemporaryValues(status: Status, values: TemporaryValue[]): Status {
  return isSame(temporaryValues(status), values)
    ? status
    : withInternal(status, { temporarySettings: values });
}
