import { z } from 'zod';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { putFile, secretsFolder, textOf } from './local-files.ts';

const endpoint = z.object({ host: z.string(), port: z.number() });
const node = z.object({
  name: z.string(),
  place: z.string(),
  ssh: endpoint.extend({ user: z.string() }),
  redis: endpoint,
});
export type RecordedNode = z.infer<typeof node>;

const schema = z.object({
  /** True until the first setup has resumed the group. Any later pause is the operator's. */
  isUnfinished: z.boolean(),
  /** By node: USER@HOST, as the operator's ssh knows it. */
  logins: z.record(z.string(), z.string()),
  /** By node: the original values of the Redis settings that the controller overwrites. */
  settings: z.record(z.string(), z.record(z.string(), z.string())),
  /** Programs that were enabled at boot. */
  enabled: z.array(z.string()),
  /** Programs that the first setup found disabled on every node. */
  disabled: z.array(z.string()).default([]),
  programs: z.array(z.string()).default([]),
  /** The nodes of the last setup, and removed ones that it could not reach. Older records have only `logins`. */
  nodes: z.array(node).optional(),
  /** The primary when teardown stopped the controller. */
  lastPrimary: z.string().optional(),
  /** The programs that were held then. */
  held: z.array(z.string()).optional(),
  /** That teardown has ended a password rotation, so the file with the new password must stay. */
  keepsPassword: z.boolean().optional(),
});

/**
 * What setup saves for a later setup or teardown, which cannot learn it from the machines. Written before the changes.
 */
export type SetupRecord = z.infer<typeof schema>;

export const emptyRecord: SetupRecord = schema.parse({
  isUnfinished: false,
  logins: {},
  settings: {},
  enabled: [],
});

export const recordFile = (group: string): string => `${secretsFolder}/${group}.setup.json`;

/**
 * Reads the record, or parses `copy`, the text of another machine's. Undefined for a group that was installed by hand.
 */
export async function readRecord(group: string, copy?: string): Promise<SetupRecord | undefined> {
  const text = copy ?? (await textOf(recordFile(group)));
  try {
    return text === '' ? undefined : schema.parse(JSON.parse(text));
  } catch (cause) {
    const message = `${recordFile(group)} is damaged. Restore it, or delete it if teardown need not restore earlier settings.`;
    throw new UnderstudyError('BadUsage', message, { cause });
  }
}

export const writeRecord = (group: string, record: SetupRecord): Promise<void> =>
  putFile(recordFile(group), `${JSON.stringify(record, null, 2)}\n`, 0o600);

/** Merges a renamed group's records, given newest first. The oldest settings win: later setups saw changed values. */
export function joinedRecord(records: readonly (SetupRecord | undefined)[]): SetupRecord {
  const [latest = emptyRecord, ...earlier] = records.filter((one) => one !== undefined);
  const all = [latest, ...earlier];
  return {
    ...latest,
    enabled: [...new Set(all.flatMap(({ enabled }) => enabled))],
    disabled: latest.disabled.filter((unit) => earlier.every(({ disabled }) => disabled.includes(unit))),
    settings: Object.fromEntries(all.flatMap(({ settings }) => Object.entries(settings))),
  };
}
