import { z } from 'zod';
import { plainPath, wholeSeconds } from '../field-formats.ts';
import { checkAcross, exactlyOneFaults, exactlyOneRule, isRecord } from '../partial-check.ts';
import { secretSource } from './secret-source.ts';

const sources = ['postgres', 'redis', 'file', 'http'] as const;

const fields = z.strictObject({
  postgres: z
    .strictObject({
      connectionFrom: secretSource.describe(
        'Source of the connection string, such as postgres://reader:password@10.92.3.2/quantshift.',
      ),
      query: z
        .string()
        .min(1)
        .max(4096)
        .describe(
          "Query that returns one row: how many seconds ago the program last wrote, by the database's own clock. A second column may name the node that it runs on.",
        )
        .meta({ example: 'SELECT extract(epoch FROM now() - last_heartbeat) FROM bot_status' }),
    })
    .optional()
    .describe('A row that the program updates in a PostgreSQL database.'),
  redis: z
    .strictObject({
      key: z
        .string()
        .min(1)
        .max(1024)
        .describe(
          'Key with a Unix time or an ISO 8601 time; or any key that expires unless the program renews it.',
        )
        .meta({ example: 'heartbeat:equity' }),
    })
    .optional()
    .describe("A key that the program writes in the group's Redis."),
  file: z
    .strictObject({
      path: plainPath
        .describe('Absolute path of the file; its modification time is the heartbeat.')
        .meta({ example: '/run/quantshift/equity.alive' }),
    })
    .optional()
    .describe('A file that the program touches on its own machine.'),
  http: z
    .strictObject({
      url: z
        .string()
        .max(512)
        .regex(
          /^http:\/\/(localhost|127\.0\.0\.1)(:[1-9][0-9]{0,4})?(\/[A-Za-z0-9_.,/=%+-]*)?$/,
          'must be an http URL on the machine itself, such as http://127.0.0.1:8080/healthz, without a question mark',
        )
        .describe("URL on the program's machine; a response with status 200 is a heartbeat.")
        .meta({ example: 'http://127.0.0.1:8080/healthz' }),
    })
    .optional()
    .describe('An HTTP health endpoint that the program serves on its own machine.'),
  staleAfterSeconds: wholeSeconds
    .min(15)
    .default(60)
    .describe('Without a heartbeat for this long, the program counts as hung.'),
  startupSeconds: wholeSeconds
    .default(120)
    .describe("Time allowed from the program's start to its first heartbeat."),
});

/** A program's liveness check, which shows that its process is not hung. */
export const heartbeatSpec = checkAcross(fields, (value) =>
  isRecord(value) ? exactlyOneFaults(value, sources) : [],
).meta({ 'x-kubernetes-validations': [exactlyOneRule(sources)] });

export type HeartbeatSpec = z.infer<typeof heartbeatSpec>;
