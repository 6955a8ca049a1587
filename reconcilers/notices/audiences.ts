/** Webhooks and sinks that people read are notified at different times, so each has its own alerts (`troubles`). */
import type { AlertRecord } from '../../crd/status/notice-status.ts';
import { alertsAfter, type Context, type Draft } from './alert-record.ts';
import { separateAlertsIn } from './alerts.ts';

export interface Alerts {
  readonly troubles: readonly AlertRecord[];
  readonly drafts: readonly Draft[];
}

/** Narrows the context to one audience's sinks and alert records. One record may serve both. */
function forAudience(context: Context, isWebhook: boolean): Context {
  const { status, recipients } = context;
  const isInAudience = (name: string): boolean =>
    recipients.some((one) => one.name === name && one.isWebhook) === isWebhook;
  const alerts = (status.notices?.troubles ?? []).flatMap((alert) => {
    // A record has no field for its audience, so `told`, the list of sinks that were notified, has to show it. Until
    // the alert is sent, `told` is absent in a record for people, and empty in a record for webhooks.
    if (alert.told === undefined) return isWebhook ? [] : [alert];
    if (alert.told.length === 0) return isWebhook ? [alert] : [];
    const notified = alert.told.filter(isInAudience);
    return notified.length === 0 ? [] : [{ ...alert, told: notified }];
  });
  return {
    ...context,
    status: { ...status, notices: { last: 0, ...status.notices, troubles: alerts } },
    recipients: recipients.filter(({ name }) => isInAudience(name)),
  };
}

export const forPeople = (context: Context): Context => forAudience(context, false);

/** Advances the webhooks' alerts by one pass. Unlike people's, they are not delayed or summarised in an incident. */
export function webhookAlerts(context: Context): Alerts {
  if (!context.recipients.some(({ isWebhook }) => isWebhook)) return { troubles: [], drafts: [] };
  const { troubles, drafts } = alertsAfter(forAudience(context, true), separateAlertsIn);
  return { troubles: troubles.map(({ summarised: _none, ...one }) => ({ told: [], ...one })), drafts };
}

/** Merges the alerts of both audiences. In a group with only webhooks, people's entries are dropped. */
export function mergeAudiences(people: Alerts, webhooks: Alerts, { recipients }: Context): Alerts {
  const hasOnlyWebhooks = recipients.length > 0 && recipients.every(({ isWebhook }) => isWebhook);
  return {
    troubles: [...(hasOnlyWebhooks ? [] : people.troubles), ...webhooks.troubles],
    drafts: [...people.drafts, ...webhooks.drafts],
  };
}
