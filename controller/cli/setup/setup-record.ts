import { z } from 'zod';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { putFile, secretsFolder, textOf } from './local-files.ts';

const schema = z.object({
  /** The first setup has not resumed the group yet. Any later pause is the operator's. */
  isUnfinished: z.boolean(),
  /** By node: USER@HOST, as the operator's ssh knows it. */
  logins: z.record(z.string(), z.string()),
  /** By node: the Redis settings that the controller overwrites. */
  settings: z.record(z.string(), z.record(z.string(), z.string())),
  /** Programs that were enabled at boot. */
  enabled: z.array(z.string()),
  /** The primary when teardown stopped the controller. */
  lastPrimary: z.string().optional(),
});

/** What a repeated setup and teardown cannot learn from the machines. Written before the changes that it describes. */
export type SetupRecord = z.infer<typeof schema>;

export const emptyRecord: SetupRecord = { isUnfinished: false, logins: {}, settings: {}, enabled: [] };

export const recordFile = (group: string): string => `${secretsFolder}/${group}.setup.json`;

/** Undefined for a group that was installed by hand. `copy`: the text of another machine's record. */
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
