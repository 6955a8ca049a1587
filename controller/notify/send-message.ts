import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { attempted, type Delivery } from './delivery.ts';
import { Mailer } from './email.ts';
import { type HttpRequest, send } from './http-request.ts';
import type { Message } from './message.ts';
import { toAlertmanager } from './services/alertmanager.ts';
import { toDiscord } from './services/discord.ts';
import { toNtfy } from './services/ntfy.ts';
import { toPagerDuty } from './services/pagerduty.ts';
import { toSlack } from './services/slack.ts';
import { toTelegram } from './services/telegram.ts';
import { toWebhook } from './services/webhook.ts';
import type { SinkSecrets } from './sink-secrets.ts';

/** Gives what sends a message to this sink, once. That never rejects. */
export function senderFor(sink: SinkSpec, secrets: SinkSecrets): (message: Message) => Promise<Delivery> {
  const { email } = sink;
  if (email !== undefined) {
    const mailer = new Mailer(email);
    return (message) =>
      attempted('sent', async () => mailer.send(message, await secrets.text(email.smtpFrom, 'smtpFrom')));
  }
  return (message) =>
    attempted('sent', async () => {
      const request = await requestFor(message, sink, secrets);
      // Whoever gets it twice can tell: the id stays the same.
      return send({ ...request, headers: { 'idempotency-key': message.id, ...request.headers } });
    });
}

async function requestFor(message: Message, sink: SinkSpec, secrets: SinkSecrets): Promise<HttpRequest> {
  const { webhook, slack, discord, telegram, ntfy, pagerduty, alertmanager } = sink;
  if (slack !== undefined) return toSlack(message, await secrets.url(slack.urlFrom, 'urlFrom'));
  if (discord !== undefined) return toDiscord(message, await secrets.url(discord.urlFrom, 'urlFrom'));
  if (telegram !== undefined) {
    const token = await secrets.text(telegram.tokenFrom, 'tokenFrom');
    return toTelegram(message, { ...telegram, token });
  }
  if (ntfy !== undefined) {
    const token = ntfy.tokenFrom === undefined ? undefined : await secrets.text(ntfy.tokenFrom, 'tokenFrom');
    return toNtfy(message, await secrets.url(ntfy.urlFrom, 'urlFrom'), token);
  }
  if (pagerduty !== undefined) {
    const routingKey = await secrets.text(pagerduty.routingKeyFrom, 'routingKeyFrom');
    return toPagerDuty(message, { ...pagerduty, routingKey });
  }
  if (alertmanager !== undefined)
    return toAlertmanager([message], await secrets.url(alertmanager.urlFrom, 'urlFrom'), Date.now());
  if (webhook === undefined) throw new UnderstudyError('NotSupported', 'it takes no messages.');
  const secret =
    webhook.secretFrom === undefined ? undefined : await secrets.text(webhook.secretFrom, 'secretFrom');
  return toWebhook(message, await secrets.url(webhook.urlFrom, 'urlFrom'), secret);
}
