import { z } from 'zod';
import type { SinkKind } from '../../../../crd/spec/notify-spec.ts';

/** A service as its public documentation has it: where it is called, what it takes, and what it answers. */
export interface ServiceSchema {
  readonly path: RegExp;
  readonly contentType: string;
  readonly body: z.ZodType;
  readonly answer: { readonly status: number; readonly text: string };
  /** Its secrets, by field. One that begins with a slash is a path on the mock. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Its other fields: two valid values and an invalid one. The mock gets the first, or its own address as `server`. */
  readonly fields?: Readonly<Record<string, readonly [unknown, unknown, [unknown, RegExp]]>>;
  readonly defaults?: Readonly<Record<string, unknown>>;
}

const text = (most: number) => z.string().min(1).max(most);
const time = z.iso.datetime();
const plainText = (most: number) => z.strictObject({ type: z.literal('plain_text'), text: text(most) });
const json = 'application/json';

/** https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md */
const cloudEvent = z.strictObject({
  specversion: z.literal('1.0'),
  id: text(256),
  source: z.string().regex(/^\/understudy\/[\w/.-]+$/),
  type: z.string().regex(/^dev\.understudy(\.[a-z]+)+$/),
  subject: text(128),
  time,
  datacontenttype: z.literal(json),
  data: z.strictObject({
    group: text(253),
    kind: z.enum(['PrimaryChanged', 'ProtectionLost', 'ProgramTrouble', 'ActionNeeded']),
    state: z.enum(['news', 'firing', 'resolved']),
    severity: z.enum(['info', 'warning', 'critical']),
    title: text(300),
    text: text(2_000),
  }),
});

/** https://docs.slack.dev/reference/block-kit/blocks */
const slack = z.strictObject({
  text: text(40_000).refine((value) => !/<(?![!@#])|&(?!(amp|lt|gt);)/.test(value), 'is not escaped'),
  blocks: z
    .array(
      z.union([
        z.strictObject({ type: z.literal('header'), text: plainText(150) }),
        z.strictObject({ type: z.literal('section'), text: plainText(3_000) }),
      ]),
    )
    .max(50),
});

/** https://discord.com/developers/docs/resources/webhook#execute-webhook, and #embed-object for the limits */
const discord = z.strictObject({
  embeds: z
    .array(
      z.strictObject({
        title: text(256),
        description: text(4_096),
        color: z.int().min(0).max(0xffffff),
        timestamp: time,
      }),
    )
    .max(10),
  allowed_mentions: z.strictObject({ parse: z.array(z.enum(['roles', 'users', 'everyone'])) }),
});

/** https://core.telegram.org/bots/api#sendmessage */
const telegram = z.strictObject({
  chat_id: z.string().regex(/^(-?\d+|@\w+)$/),
  text: text(4_096),
  link_preview_options: z.strictObject({ is_disabled: z.boolean() }),
});

/** https://docs.ntfy.sh/publish/#publish-as-json */
const ntfy = z.strictObject({
  topic: z.string().regex(/^[-_A-Za-z0-9]{1,64}$/),
  title: text(1_024),
  // Longer ones become an attachment.
  message: text(4_096).refine((value) => Buffer.byteLength(value) <= 4_096),
  priority: z.int().min(1).max(5),
  tags: z.array(text(64)),
});

/** https://developer.pagerduty.com/docs/events-api-v2/trigger-events/ and …/change-events/ */
const pagerduty = z.union([
  z.strictObject({
    routing_key: z.string().length(32),
    event_action: z.enum(['trigger', 'acknowledge', 'resolve']),
    dedup_key: text(255),
    payload: z.strictObject({
      summary: text(1_024),
      source: text(253),
      severity: z.enum(['critical', 'error', 'warning', 'info']),
      timestamp: time,
      component: z.string(),
      group: z.string(),
      class: z.string(),
      custom_details: z.record(z.string(), z.unknown()),
    }),
  }),
  z.strictObject({
    routing_key: z.string().length(32),
    payload: z.strictObject({
      summary: text(1_024),
      source: text(253),
      timestamp: time,
      custom_details: z.record(z.string(), z.unknown()),
    }),
  }),
]);

const label = z.record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/), z.string());
/** https://github.com/prometheus/alertmanager/blob/main/api/v2/openapi.yaml, postableAlerts */
const alertmanager = z
  .array(z.strictObject({ labels: label, annotations: label, startsAt: time, endsAt: time }))
  .min(1);

const ok = { status: 200, text: 'ok' };

const server: [string, string, [string, RegExp]] = [
  'http://127.0.0.1:8081',
  'https://eu.example.org',
  ['eu', /must be a URL/],
];

/** The sinks with tests of their own are left out. */
export type ServiceName = Exclude<SinkKind, 'email' | 'postgres' | 'ping'>;

/** All that the tests know about a service: its mock, its spec and the plans of its fields are built from this. */
export const serviceSchemas: Readonly<Record<ServiceName, ServiceSchema>> = {
  webhook: {
    path: /^\/hook$/,
    contentType: 'application/cloudevents+json',
    body: cloudEvent,
    answer: ok,
    secrets: {
      urlFrom: '/hook',
      secretFrom: `whsec_${Buffer.from('a key of some bytes').toString('base64')}`,
    },
  },
  slack: {
    path: /^\/services\/T\/B\/X$/,
    contentType: json,
    body: slack,
    answer: ok,
    secrets: { urlFrom: '/services/T/B/X' },
  },
  discord: {
    // Without `wait=true`, Discord also answers with success for a message that it does not save.
    path: /^\/api\/webhooks\/1\/token\?thread_id=7&wait=true$/,
    contentType: json,
    body: discord,
    answer: { status: 200, text: '{"id":"1","channel_id":"7"}' },
    secrets: { urlFrom: '/api/webhooks/1/token?thread_id=7' },
  },
  telegram: {
    path: /^\/bot123:ABC-def\/sendMessage$/,
    contentType: json,
    body: telegram,
    answer: { status: 200, text: '{"ok":true,"result":{"message_id":1}}' },
    secrets: { tokenFrom: '123:ABC-def' },
    fields: { chatId: ['-1001', '@ops', ['the chat', /must be a number in quotes/]], server },
    defaults: { server: 'https://api.telegram.org' },
  },
  ntfy: {
    path: /^\/$/,
    contentType: json,
    body: ntfy,
    answer: { status: 200, text: '{"event":"message"}' },
    secrets: { urlFrom: '/quantshift-alerts', tokenFrom: 'tk_token' },
  },
  pagerduty: {
    path: /^\/v2\/(change\/)?enqueue$/,
    contentType: json,
    body: pagerduty,
    answer: { status: 202, text: '{"status":"success","message":"Event processed"}' },
    secrets: { routingKeyFrom: '0123456789abcdef0123456789abcdef' },
    fields: { server },
    defaults: { server: 'https://events.pagerduty.com' },
  },
  alertmanager: {
    path: /^\/api\/v2\/alerts$/,
    contentType: json,
    body: alertmanager,
    answer: { status: 200, text: '' },
    secrets: { urlFrom: '/' },
  },
};

export const serviceNames = Object.keys(serviceSchemas) as readonly ServiceName[];

/** Valid settings, with each secret in the environment variable NAME_FIELD. */
export function settingsOf(name: ServiceName): Record<string, unknown> {
  const { secrets, fields = {} } = serviceSchemas[name];
  return Object.fromEntries([
    ...Object.keys(secrets).map((field) => [field, { env: `${name}_${field}` }]),
    ...Object.entries(fields).map(([field, [value]]) => [field, value]),
  ]);
}
