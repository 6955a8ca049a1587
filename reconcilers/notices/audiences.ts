/** People and webhooks are notified of an alert at different times, so each audience has its own entry in status. */
import type { Trouble } from '../../crd/notice-status.ts';
import { type Context, type Draft, troublesAfter } from './trouble-record.ts';
import { separateTroublesIn } from './troubles.ts';

export interface Alerts {
  readonly troubles: readonly Trouble[];
  readonly drafts: readonly Draft[];
}

/**
 * The context as if the group had only webhooks, or none. `notified` (the notified sinks) shows an entry's audience: before the
 * first notification it is empty for webhooks, and absent for people. An earlier release's entry may belong to both.
 */
function narrowed(context: Context, isWebhook: boolean): Context {
  const { status, recipients } = context;
  const isOwn = (name: string): boolean =>
    recipients.some((one) => one.name === name && one.isWebhook) === isWebhook;
  const troubles = (status.notices?.troubles ?? []).flatMap((trouble) => {
    if (trouble.told === undefined) return isWebhook ? [] : [trouble];
    if (trouble.told.length === 0) return isWebhook ? [trouble] : [];
    const notified = trouble.told.filter(isOwn);
    return notified.length === 0 ? [] : [{ ...trouble, told: notified }];
  });
  return {
    ...context,
    status: { ...status, notices: { last: 0, ...status.notices, troubles } },
    recipients: recipients.filter(({ name }) => isOwn(name)),
  };
}

export const forPeople = (context: Context): Context => narrowed(context, false);

/** No incident delays these, and no summary replaces them. */
export function webhookAlerts(context: Context): Alerts {
  if (!context.recipients.some(({ isWebhook }) => isWebhook)) return { troubles: [], drafts: [] };
  const { troubles, drafts } = troublesAfter(narrowed(context, true), separateTroublesIn);
  return { troubles: troubles.map(({ summarised: _none, ...one }) => ({ told: [], ...one })), drafts };
}

/** In a group with only webhooks, an alert needs no second entry. */
export function joined(people: Alerts, webhooks: Alerts, { recipients }: Context): Alerts {
  const hasOnlyWebhooks = recipients.length > 0 && recipients.every(({ isWebhook }) => isWebhook);
  return {
    troubles: [...(hasOnlyWebhooks ? [] : people.troubles), ...webhooks.troubles],
    drafts: [...people.drafts, ...webhooks.drafts],
  };
}
