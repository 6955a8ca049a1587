import { createHmac } from 'node:crypto';
import { kindOf, type SinkKind, type SinkSpec } from '../../../crd/spec/notify-spec.ts';
import type { Delivery } from './delivery.ts';
import { Mailer, plainLoginWarning, smtpUrl } from './email.ts';
import { type HttpRequest, jsonPost, send } from './http-request.ts';
import { chatText, emojiOf, type Message, subjectOf } from './message.ts';
import { MessageSink, type Service } from './message-sink.ts';
import { PingSink } from './ping-sink.ts';
import type { Sink, SinkContext, SinkSecrets } from './sink.ts';
import { TableSink } from './table-sink.ts';

type Settings = { readonly [Kind in SinkKind]-?: NonNullable<SinkSpec[Kind]> };
/** The sinks that deliver messages. The other two report the group's state. */
type ServiceKind = Exclude<SinkKind, 'postgres' | 'ping'>;

/** Sends the request with an idempotency key, by which a receiver can recognise a duplicate. */
const post = ({ id }: Message, request: HttpRequest): Promise<Delivery> =>
  send({ ...request, headers: { 'idempotency-key': id, ...request.headers } });

/** Builds each service that `spec.notify` can name. Their request formats follow below. */
const services: {
  readonly [Kind in ServiceKind]: (settings: Settings[Kind], secrets: SinkSecrets) => Service;
} = {
  webhook: ({ urlFrom, secretFrom }, secrets) => ({
    send: async (message) => {
      const secret = secretFrom && (await secrets.text(secretFrom, 'secretFrom'));
      return post(message, toWebhook(message, await secrets.url(urlFrom), secret));
    },
  }),
  slack: ({ urlFrom }, secrets) => ({
    send: async (message) => post(message, toSlack(message, await secrets.url(urlFrom))),
  }),
  discord: ({ urlFrom }, secrets) => ({
    send: async (message) => post(message, toDiscord(message, await secrets.url(urlFrom))),
  }),
  telegram: (settings, secrets) => ({
    send: async (message) =>
      post(message, toTelegram(message, settings, await secrets.text(settings.tokenFrom, 'tokenFrom'))),
  }),
  ntfy: ({ urlFrom, tokenFrom }, secrets) => ({
    send: async (message) => {
      const token = tokenFrom && (await secrets.text(tokenFrom, 'tokenFrom'));
      return post(message, toNtfy(message, await secrets.url(urlFrom), token));
    },
  }),
  pagerduty: ({ routingKeyFrom, server }, secrets) => ({
    // Test with a real alert, since only that triggers escalation. Then resolve it, or it would stay open.
    testStates: ['firing', 'resolved'],
    send: async (message) => {
      const key = await secrets.text(routingKeyFrom, 'routingKeyFrom');
      const request = (one: Message): HttpRequest => ({ ...toPagerDuty(one, server, key), secrets: [key] });
      const delivery = await post(message, request(message));
      const superseded = supersededAlert(message);
      return delivery.kind === 'failed' || superseded === undefined ? delivery : send(request(superseded));
    },
  }),
  alertmanager: ({ urlFrom }, secrets) => ({
    send: async (message) => {
      const alerts = [message, supersededAlert(message) ?? []].flat();
      return post(message, toAlertmanager(alerts, await secrets.url(urlFrom)));
    },
    repeat: async (firing) => send(toAlertmanager(firing, await secrets.url(urlFrom))),
  }),
  email: (settings, secrets) => {
    const mailer = new Mailer(settings);
    const server = (): Promise<string> => secrets.text(settings.smtpFrom, 'smtpFrom');
    return {
      send: async (message) => mailer.send(message, await server()),
      warning: async () => plainLoginWarning(smtpUrl(await server())),
    };
  },
};

export function sinkFor(spec: SinkSpec, context: SinkContext): Sink {
  const kind = kindOf(spec);
  const settings = spec as Settings;
  if (kind === 'postgres') return new TableSink(settings.postgres, context);
  if (kind === 'ping') return new PingSink(settings.ping, context);
  const build = <Kind extends ServiceKind>(one: Kind): Service =>
    services[one](settings[one], context.secrets);
  return new MessageSink(build(kind), context);
}

/** Builds the message that resolves an updated alert. Updates are new alerts, since services ignore a repeated key. */
function supersededAlert({ replaces, ...message }: Message): Message | undefined {
  if (replaces === undefined) return undefined;
  const [title, text] = [`Superseded by: ${message.title}`, 'The problem continues under a newer alert.'];
  return { ...message, ...replaces, alert: replaces.alert, state: 'resolved', title, text };
}

const cloudEventTypes: Readonly<Record<Message['kind'], string>> = {
  PrimaryChanged: 'dev.understudy.primary.changed',
  ProtectionLost: 'dev.understudy.protection',
  ProgramTrouble: 'dev.understudy.program',
  ActionNeeded: 'dev.understudy.action.needed',
};

/**
 * A CloudEvent (cloudevents.io, 1.0, structured mode), signed as Standard Webhooks has it
 * (standardwebhooks.com). @public test/compat loads it by name.
 */
export function toWebhook(message: Message, url: URL, secret?: string): HttpRequest {
  const { id, group, kind, state, subject, severity, title, text, time } = message;
  const request = jsonPost(
    url,
    {
      specversion: '1.0',
      id,
      source: `/understudy/${group}`,
      type: cloudEventTypes[kind],
      subject,
      time,
      datacontenttype: 'application/json',
      data: { group, kind, state, severity, title, text },
    },
    { 'content-type': 'application/cloudevents+json' },
  );
  return secret === undefined ? request : signed(request, id, secret);
}

function signed(request: HttpRequest, id: string, secret: string): HttpRequest {
  const timestamp = String(Math.floor(Date.now() / 1000));
  const key = secret.startsWith('whsec_') ? Buffer.from(secret.slice('whsec_'.length), 'base64') : secret;
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${request.body}`).digest('base64');
  const headers = {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': `v1,${signature}`,
  };
  return { ...request, headers: { ...request.headers, ...headers } };
}

const plainText = (text: string, maxLength: number) => ({
  type: 'plain_text',
  text: text.slice(0, maxLength),
});

/** Builds a Slack webhook request. Slack shows `blocks`, which are plain text; Mattermost shows `text`. */
function toSlack(message: Message, url: URL): HttpRequest {
  const title = `${emojiOf(message)} ${subjectOf(message)}`;
  return jsonPost(url, {
    text: `*${chatText(title, 'slack')}*\n${chatText(message.text, 'slack')}`,
    blocks: [
      { type: 'header', text: plainText(title, 150) },
      { type: 'section', text: plainText(message.text || '–', 3_000) },
    ],
  });
}

const colours = { info: 0x2f81f7, warning: 0xd29922, critical: 0xda3633, resolved: 0x2da44e } as const;

/** https://discord.com/developers/docs/resources/webhook#execute-webhook */
function toDiscord(message: Message, webhook: URL): HttpRequest {
  const { state, severity, text, time } = message;
  const url = new URL(webhook);
  // Without this, Discord also answers with success for a message that it does not save.
  url.searchParams.set('wait', 'true');
  return jsonPost(url, {
    embeds: [
      {
        title: `${emojiOf(message)} ${chatText(subjectOf(message), 'discord')}`.slice(0, 256),
        description: chatText(text, 'discord').slice(0, 4_096),
        color: colours[state === 'resolved' ? 'resolved' : severity],
        timestamp: time,
      },
    ],
    allowed_mentions: { parse: [] },
  });
}

/** https://core.telegram.org/bots/api#sendmessage. Without parse_mode, so that nothing is taken for formatting. */
function toTelegram(message: Message, { server, chatId }: Settings['telegram'], token: string): HttpRequest {
  const text = chatText(`${emojiOf(message)} ${subjectOf(message)}\n\n${message.text}`, 'plain').slice(
    0,
    4_096,
  );
  const url = new URL(`${server}/bot${encodeURIComponent(token).replaceAll('%3A', ':')}/sendMessage`);
  const body = { chat_id: chatId, text, link_preview_options: { is_disabled: true } };
  return { ...jsonPost(url, body), secrets: [token] };
}

const priorities = { info: 3, warning: 4, critical: 5 } as const;
/** Names of emojis (https://docs.ntfy.sh/emojis/). */
const tags = { info: 'information_source', warning: 'warning', critical: 'rotating_light' } as const;

/** https://docs.ntfy.sh/publish/#publish-as-json: the request goes to the server's root and names the topic. */
function toNtfy(message: Message, topic: URL, token?: string): HttpRequest {
  const { state, severity, text } = message;
  const isResolved = state === 'resolved';
  const [, folder = '/', name = ''] = /^(.*\/)([^/]+)\/?$/.exec(topic.pathname) ?? [];
  const root = new URL(topic);
  root.pathname = folder;
  const request = jsonPost(
    root,
    {
      topic: decodeURIComponent(name),
      title: subjectOf(message),
      message: text,
      priority: isResolved ? 3 : priorities[severity],
      tags: [isResolved ? 'white_check_mark' : tags[severity]],
    },
    token === undefined ? {} : { authorization: `Bearer ${token}` },
  );
  return { ...request, secrets: [name] };
}

/**
 * https://developer.pagerduty.com/docs/events-api-v2/. An ongoing problem becomes an alert, which is resolved
 * when it ends. A one-off event, such as a failover, becomes a change event, which nobody has to close.
 */
function toPagerDuty(message: Message, server: string, routingKey: string): HttpRequest {
  const { group, state, subject, severity, text, time, kind, alert } = message;
  const summary = subjectOf(message).slice(0, 1_024);
  const common = { summary, source: group, timestamp: time };
  const details = { what: text };
  if (state === 'news')
    return jsonPost(new URL(`${server}/v2/change/enqueue`), {
      routing_key: routingKey,
      payload: { ...common, custom_details: details },
    });
  const revision = alert?.revision ? `/${alert.revision}` : '';
  return jsonPost(new URL(`${server}/v2/enqueue`), {
    routing_key: routingKey,
    event_action: state === 'firing' ? 'trigger' : 'resolve',
    dedup_key: `understudy/${group}/${subject}${revision}`.slice(-255),
    payload: { ...common, severity, component: 'redis', group, class: kind, custom_details: details },
  });
}

/**
 * How long (ms) an alert lasts in Alertmanager, whatever its resolve_timeout. A firing one is repeated. A
 * one-off event (`news`) is not, and must outlast group_interval, 5 minutes by default.
 */
const alertLifetimes = { firing: 300_000, news: 900_000, resolved: 0 } as const;

/** https://github.com/prometheus/alertmanager/blob/main/api/v2/openapi.yaml: POST /alerts */
function toAlertmanager(alerts: readonly Message[], base: URL): HttpRequest {
  const [url, now] = [new URL(base), Date.now()];
  url.pathname = `${base.pathname.replace(/\/$/, '')}/api/v2/alerts`;
  return jsonPost(
    url,
    alerts.map(({ id, alert, group, kind, state, subject, severity, title, text, time }) => ({
      // Alertmanager notifies once per set of labels. An alert without a recorded time has no id.
      labels: {
        alertname: `Understudy${kind}`,
        group,
        subject,
        severity,
        id: state === 'news' ? id : alert?.time,
      },
      annotations: { summary: title, description: text },
      // A clock that was set back must not make it end before it began: Alertmanager refuses that.
      startsAt: new Date(Math.min(Date.parse(time), now)).toISOString(),
      endsAt: new Date(now + alertLifetimes[state]).toISOString(),
    })),
  );
}
