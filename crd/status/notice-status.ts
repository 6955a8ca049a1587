/**
 * The stored state of notifications. A notice is one queued message. An alert is one problem, tracked from its first
 * finding until it is resolved. An incident spans the events and alerts of one failure, and ends with a summary. A
 * group has many alerts, but at most one incident. An alert about a failed node or program opens the incident or joins
 * it (`ofIncident`). An alert about a mere risk, such as a missing backup, stays outside. An alert has three stages:
 * 1. Pending: `as` is absent. The grace period counts from `reasonSince`, and pauses while `wellSince` is set.
 * 2. Firing: `as` is the last notification, `toldReason` its findings, and `told` the sinks that know of the alert.
 *    `reasonSince` now equals `since`. When the findings change, it is set to that time, and an update waits from then.
 * 3. Clearing: the findings are gone, so `reason` is ''. `wellSince` is set once no related finding keeps the
 *    alert open. After 30 s more it is resolved and deleted. An alert of the incident waits for the summary,
 *    for up to 3 minutes.
 */
import { z } from 'zod';
import { flag, listOf, recordOf, utcTime as time } from '../field-formats.ts';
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

const noticeSchema = recordOf('A notification', {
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
  replaces: z.strictObject({ kind, severity, alert }).optional().describe('The notification it updates'),
  time,
  to: z.array(sinkName).describe('Sinks that have not accepted it yet'),
});

const alertSchema = z
  .strictObject({
    subject: z.string().describe('Identifies the problem'),
    reason: z.string().describe('Reason of the finding that causes it. Empty while a sent alert is clearing'),
    since: time.describe('When the problem began. Until it is sent, a long gap moves this time forward'),
    reasonSince: time.describe('Start of the grace period before the first notification, or an update'),
    wellSince: time.optional().describe('Since when the problem has been gone. Removed if it returns'),
    toldReason: z.string().optional().describe('REASON/SUBJECT of each finding last sent, the cause first'),
    told: z.array(sinkName).optional().describe('Sinks that were notified, and so get its resolution'),
    ofIncident: flag('It reported a failure, so the incident summary resolves it'),
    summarised: z.array(sinkName).optional().describe('Sinks that got it in an incident summary instead'),
    as: z
      .strictObject({ kind, severity, title, text, alert })
      .optional()
      .describe('The last firing notification. Absent until the first one is queued'),
  })
  .describe('An alert: a problem that sinks are notified of if it lasts, and again when it is resolved');

const incidentSchema = z
  .strictObject({
    since: time.describe('When the failure began'),
    wellSince: time.optional().describe('Since when everything has worked again. The summary waits on this'),
    lastTime: time.describe('When people were last notified of it'),
    happened: z.array(title).describe('Titles of its first events, for the summary'),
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

const failingSinkSchema = recordOf('A sink whose deliveries fail', {
  name: sinkName,
  since: time,
  problem: z.string().describe('The last delivery error'),
  dropped: z
    .int()
    .min(1)
    .optional()
    .describe('Notifications dropped after a day of failures, or because the queue was full'),
});

export const noticesSchema = recordOf('Delivery state of notifications (spec.notify)', {
  last: z.int().min(0).describe('ID of the newest notification'),
  outbox: z.array(noticeSchema).optional().describe('Notifications not yet delivered to every sink'),
  troubles: z.array(alertSchema).optional().describe('The alerts. Webhooks have separate entries'),
  incident: incidentSchema.optional(),
  failing: z.array(failingSinkSchema).optional().describe('Sinks whose deliveries fail'),
});

export type Notice = z.infer<typeof noticeSchema>;
export type AlertRecord = z.infer<typeof alertSchema>;
export type FailingSink = z.infer<typeof failingSinkSchema>;
export type Incident = z.infer<typeof incidentSchema> & Internal['incident'];
