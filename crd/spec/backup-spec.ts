import { z } from 'zod';
import { absolutePath, utcTime as time, wholeSeconds } from '../field-formats.ts';
import { checkAcross, exactlyOneFaults, exactlyOneRule } from '../partial-check.ts';
import { positionSchema } from '../status/lineage-status.ts';
import { scheduleFields } from './schedule-spec.ts';
import { secretSource } from './secret-source.ts';
import { sshTarget } from './ssh-target.ts';

const targetKinds = ['directory', 'ssh', 's3'] as const;
const kindsText = 'directory, ssh and s3';

const target = checkAcross(
  z.strictObject({
    directory: absolutePath
      .optional()
      .describe("A directory on the controller's machine, such as a mounted share."),
    ssh: z
      .strictObject({
        ...sshTarget.shape,
        directory: absolutePath.describe('Directory on that machine.'),
      })
      .optional()
      .describe('A directory on another machine, written over SFTP with the key in spec.ssh.'),
    s3: z
      .strictObject({
        endpoint: z
          .string()
          .max(512)
          .regex(
            /^https?:\/\/[A-Za-z0-9.-]+(:[1-9][0-9]{0,4})?(\/[a-z0-9][a-z0-9.-]+)?\/?$/,
            'must be the URL of the store with the name of the bucket, such as https://s3.eu-central-1.amazonaws.com/backups',
          )
          .describe('URL of the bucket, with its name as the path or at the start of the host name.')
          .meta({ example: 'https://s3.eu-central-1.amazonaws.com/backups' }),
        region: z
          .string()
          .max(64)
          .regex(/^[a-z0-9-]+$/, 'must be the name of a region, such as eu-central-1')
          .default('auto')
          .describe('Region of the bucket.'),
        accessKeyIdFrom: secretSource.describe('Source of the access key ID.'),
        secretAccessKeyFrom: secretSource.describe('Source of the secret access key.'),
      })
      .optional()
      .describe('A bucket in any S3-compatible store.'),
  }),
  (value) =>
    typeof value === 'object' && value !== null ? exactlyOneFaults(value, targetKinds, kindsText) : [],
).meta({
  example: { directory: '/srv/backups' },
  'x-kubernetes-validations': [exactlyOneRule(targetKinds, kindsText)],
});

export const backupSpec = z.strictObject({
  schedule: scheduleFields.schedule
    .optional()
    .describe('Five-field cron expression. Without it, backups are made only on request.'),
  timeZone: scheduleFields.timeZone,
  keep: wholeSeconds
    .min(1)
    .max(1_000)
    .default(7)
    .describe('Number of verified backups to retain. One that failed verification does not count.'),
  to: target.describe('Where backups are stored: exactly one of directory, ssh and s3.'),
});

export type BackupSpec = z.infer<typeof backupSpec>;

export const backupsStatus = z
  .strictObject({
    schedule: z.string().optional().describe('The schedule that is in force'),
    since: time.optional().describe('When this schedule took effect'),
    open: z.strictObject({ startTime: time }).optional().describe('The backup that is running'),
    last: z
      .strictObject({
        time,
        id: z.string().optional().describe('ID for understudy restore; absent if no backup was written'),
        bytes: z.int().min(0).optional().describe('Size of the file'),
        keys: z.int().min(0).optional().describe('Number of keys found during verification'),
        upTo: positionSchema.optional().describe('How far the backup reaches'),
        problem: z.string().optional().describe('Why the backup or its verification failed'),
      })
      .optional()
      .describe('The last backup that the controller made'),
    lastGoodTime: time.optional().describe('When the last verified backup was made'),
  })
  .describe('Scheduled backups');
