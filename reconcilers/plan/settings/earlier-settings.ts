/** Records in status the user's Redis settings that the controller has overridden, so that they can be restored. */

import type { Status } from '../../../crd/status.ts';
import { withInternal } from '../../facts/internal.ts';
import { isSame } from '../../facts/is-same.ts';
import { withFields } from '../../fields.ts';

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

/** Returns the temporary values. Their copies in the legacy fields win, as releases up to 0.3.0 update only those. */
export function temporaryValues({ internal, raisedBuffer, raisedBacklogs = [] }: Status): TemporaryValue[] {
  const fromLegacy = (
    name: string,
    prefix: string,
    one: { node: string; previous: unknown; raised: unknown },
  ) => ({
    node: one.node,
    name,
    earlier: `${prefix}${one.previous}`,
    value: `${prefix}${one.raised}`,
  });
  const all = [
    ...(internal?.temporarySettings ?? []),
    ...(raisedBuffer === undefined ? [] : [fromLegacy(bufferLimit, 'replica ', raisedBuffer)]),
    ...raisedBacklogs.map((one) => fromLegacy(backlogSize, '', one)),
  ];
  return all.length < 2 ? all : [...new Map(all.map((one) => [`${one.node} ${one.name}`, one])).values()];
}

export const temporaryOn = (status: Status, node: string, name: string): TemporaryValue | undefined =>
  temporaryValues(status).find((one) => one.node === node && one.name === name);

export function withTemporaryValues(status: Status, values: TemporaryValue[]): Status {
  if (isSame(temporaryValues(status), values)) return status;
  const toLegacy = <T>(setting: string, read: (value: string) => T) =>
    values.flatMap(({ node, name, earlier, value }) =>
      name === setting ? { node, previous: read(earlier), raised: read(value) } : [],
    );
  const [raisedBuffer] = toLegacy(bufferLimit, (value) => value.replace('replica ', ''));
  const raisedBacklogs = toLegacy(backlogSize, Number);
  return withFields(withInternal(status, { temporarySettings: values }), { raisedBuffer, raisedBacklogs });
}
