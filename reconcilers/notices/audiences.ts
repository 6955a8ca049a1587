/** Keeps separate alert records (`troubles`) for webhooks and for sinks that people read, as their timing differs. */
import type { AlertRecord } from '../../crd/status/notice-status.ts';
import { alertsAfter, type Context, type Draft } from './alert-record.ts';
import { separateAlertsIn } from './alerts.ts';

export interface Alerts {
  readonly troubles: readonly AlertRecord[];
  readonly drafts: readonly Draft[];
}

/** Keeps only the sinks and alert records of webhooks, or of people. A record of an earlier release may serve both. */
function forAudience(context: Context, isWebhook: boolean): Context {
  const { status, recipients } = context;
  const isInAudience = (name: string): boolean =>
    recipients.some((one) => one.name === name && one.isWebhook) === isWebhook;
  const alerts = (status.notices?.troubles ?? []).flatMap((alert) => {
    // The sinks in `told` give a record's audience. Until it is sent, `told` is absent for people and [] for webhooks.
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

/** The alerts of webhook sinks. No incident delays them, and no summary replaces them. */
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
