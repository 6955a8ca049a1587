import { z } from 'zod';
import { listOf, utcTime as time } from '../field-formats.ts';
import { noticeKinds } from '../spec/notify-spec.ts';
import type { Internal } from './internal-status.ts';

const sinkName = z.string().describe('Name of a sink: an entry of spec.notify');

const kind = z.enum(noticeKinds).describe('Kind of notification');
const severity = z.enum(['info', 'warning', 'critical']).describe('Severity of the notification');
const title = z.string().describe('What happened');
const text = z.string().describe('What that means, and what to do');
const alert = z
  .strictObject({ time, revision: z.int().min(0).describe('How often the problem was notified before') })
  .optional()
  .describe('Identifies the firing notification at sinks that keep alerts open');

const noticeSchema = z
  .strictObject({
    id: z.int().min(1).describe('Sequence number; a sink receives notifications in this order'),
    kind,
    state: z
      .enum(['news', 'firing', 'resolved'])
      .describe('news: a one-time event. firing: a problem is active. resolved: it is over'),
    subject: z.string().describe('Identifies the problem; the same in its firing and resolved notifications'),
    severity,
    title,
    text,
    alert,
    replaces: z
      .strictObject({ kind, severity, alert })
      .optional()
      .describe('The notification that it updates'),
    time,
    to: z.array(sinkName).describe('Sinks that have not accepted it yet'),
  })
  .describe('A notification');

const alertSchema = z
  .strictObject({
    subject: z.string().describe('Identifies the problem'),
    reason: z.string().describe('Reason of the finding that is its cause. Empty once that is gone'),
    since: time,
    reasonSince: time,
    wellSince: time.optional().describe('When it was resolved. If it recurs soon, the durations add up'),
    toldReason: z.string().optional().describe('The findings in the last notification, the cause first'),
    told: z.array(sinkName).optional().describe('Sinks that were notified'),
    ofIncident: z.boolean().optional().describe('It is resolved with the summary of the incident'),
    summarised: z.array(sinkName).optional().describe('Sinks that got it with the summary of an incident'),
    as: z
      .strictObject({ kind, severity, title, text, alert })
      .optional()
      .describe('The notification that they received'),
  })
  .describe('An active problem. Sinks are notified if it persists');

const incidentSchema = z
  .strictObject({
    since: time,
    wellSince: time.optional().describe('Since when everything has worked again'),
    lastTime: time.describe('Its latest notification'),
    happened: z.array(title).describe('What its summary lists'),
    outages: listOf('An outage', {
      startTime: time,
      cause: z.string().optional().describe('Its cause in words'),
      downtime: z.string().describe('Its downtime in words'),
    }).describe('Its latest outages that have ended'),
    sinks: listOf('A sink', {
      name: sinkName,
      kind,
      sent: z.int().min(0).describe('Notifications so far. Not counted for a webhook'),
    }).describe('The sinks that get its summary'),
  })
  .describe('A failure and its consequences, from the first notification until the summary');

const failingSinkSchema = z
  .strictObject({
    name: sinkName,
    since: time,
    problem: z.string().describe('The last delivery error'),
    dropped: z
      .int()
      .min(1)
      .optional()
      .describe('Notifications dropped after a day of failures, or because the queue was full'),
  })
  .describe('A sink whose deliveries fail');

/** The pending notifications, and the state that is needed to send each only once. */
export const noticesSchema = z
  .strictObject({
    last: z.int().min(0).describe('ID of the newest notification'),
    outbox: z.array(noticeSchema).optional().describe('Notifications not yet delivered to every sink'),
    troubles: z.array(alertSchema).optional().describe('Active problems. Webhooks have entries of their own'),
    incident: incidentSchema.optional(),
    failing: z.array(failingSinkSchema).optional().describe('Sinks whose deliveries fail'),
  })
  .describe('Delivery state of notifications (spec.notify)');

export type Notice = z.infer<typeof noticeSchema>;
export type AlertRecord = z.infer<typeof alertSchema>;
export type FailingSink = z.infer<typeof failingSinkSchema>;
export type Incident = z.infer<typeof incidentSchema> & Internal['incident'];
