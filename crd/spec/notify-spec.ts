import { z } from 'zod';
import { dnsLabel, wholeSeconds } from '../field-formats.ts';
import {
  checkAcross,
  checkText,
  exactlyOneFaults,
  exactlyOneRule,
  type Fault,
  isRecord,
  repeats,
  valueAt,
} from '../partial-check.ts';
import { secretSource } from './secret-source.ts';

export const noticeKinds = ['PrimaryChanged', 'ProtectionLost', 'ProgramTrouble', 'ActionNeeded'] as const;

const urlFrom = (what: string) => secretSource.describe(`Source of the URL: ${what}`);

/** The base URL of a sink's API, which can be changed to a regional or self-hosted server. */
const serverUrl = (url: string) =>
  z
    .string()
    .max(512)
    .regex(
      /^https?:\/\/[A-Za-z0-9.-]+(:[1-9][0-9]{0,4})?$/,
      'must be a URL without a path, such as https://example.org',
    )
    .default(url);

const webhooks = {
  webhook: z
    .strictObject({
      urlFrom: urlFrom('your own program, which gets each message as JSON (docs/monitoring.md).'),
      secretFrom: secretSource
        .optional()
        .describe('Source of the secret that signs each notification (Standard Webhooks).'),
    })
    .optional()
    .describe('A generic webhook that receives CloudEvents.'),
  slack: z
    .strictObject({ urlFrom: urlFrom('a Slack or Mattermost incoming webhook.') })
    .optional()
    .describe('A channel in Slack.'),
  discord: z
    .strictObject({ urlFrom: urlFrom('a Discord webhook.') })
    .optional()
    .describe('A channel in Discord.'),
  telegram: z
    .strictObject({
      tokenFrom: secretSource.describe('Source of the bot token, from @BotFather.'),
      chatId: z
        .string()
        .max(64)
        .regex(
          /^(-?[0-9]+|@[A-Za-z0-9_]+)$/,
          'must be a number in quotes, such as "-1001234567890", or @channel',
        )
        .describe('The chat that the bot writes to, in quotes.')
        .meta({ example: '-1001234567890' }),
      server: serverUrl('https://api.telegram.org').describe('The Bot API server.'),
    })
    .optional()
    .describe('A chat in Telegram.'),
  ntfy: z
    .strictObject({
      urlFrom: urlFrom('an ntfy topic, such as https://ntfy.sh/a-name-that-nobody-guesses.'),
      tokenFrom: secretSource.optional().describe('Source of the access token, if the topic needs one.'),
    })
    .optional()
    .describe('An ntfy topic, for push notifications to a phone.'),
  pagerduty: z
    .strictObject({
      routingKeyFrom: secretSource.describe('Source of the integration key (Events API v2).'),
      server: serverUrl('https://events.pagerduty.com').describe(
        'The Events API server. In the EU, use https://events.eu.pagerduty.com instead.',
      ),
    })
    .optional()
    .describe(
      'A service in PagerDuty. Alerts resolve automatically. A one-time event, such as a change of primary, is a change event and pages nobody.',
    ),
  alertmanager: z
    .strictObject({ urlFrom: urlFrom('an Alertmanager, such as http://10.92.3.2:9093.') })
    .optional()
    .describe(
      'An Alertmanager. A problem is repeated every minute until it is resolved, and a one-time event expires after 15 minutes.',
    ),
};

/** The `$name` placeholders that the SQL statement of a `postgres` sink may use (docs/monitoring.md). */
const statementNames = ['unit', 'node', 'role', 'epoch', 'group'] as const;

/** Matches an SQL comment, a quoted string or identifier, or else a `$name`. */
const sqlPart =
  /--[^\n]*|\/\*[\s\S]*?\*\/|\$(\w*)\$[\s\S]*?\$\1\$|\b[eE]'(?:\\[\s\S]|''|[^'\\])*'|"[^"]*"|'(?:''|[^'])*'|\$([A-Za-z_]\w*)/g;

/** Replaces each `$name` in an SQL statement, except inside quotes and comments. */
export const replaceNames = (statement: string, replace: (name: string) => string): string =>
  statement.replace(sqlPart, (found, _tag: unknown, name?: string) =>
    name === undefined ? found : replace(name),
  );

export function namesIn(statement: string): readonly string[] {
  return [...statement.matchAll(sqlPart)].flatMap(([, _tag, name]) => name ?? []);
}

const statement = checkText(z.string().min(1).max(4096), (value) => {
  const names = namesIn(value);
  const known: readonly string[] = statementNames;
  const unknown = names.find((name) => !known.includes(name));
  const all = known.map((name) => `$${name}`).join(' ');
  if (unknown !== undefined) return `uses $${unknown}, but there are only ${all}`;
  return names.length > 0 ? undefined : `must use at least one of ${all}, not within quotes`;
});

const emailAddress = z
  .string()
  .max(254)
  .regex(/^[^\s<>,;:"]+@[^\s<>,;:"]+$/, 'must be an e-mail address');

const otherSinks = {
  email: z
    .strictObject({
      smtpFrom: secretSource.describe(
        'Source of the SMTP URL, such as smtps://user:password@mail.example.org, percent-encoded. For STARTTLS, use smtp: instead.',
      ),
      to: z
        .array(emailAddress.meta({ example: 'ops@example.org' }))
        .min(1)
        .max(16)
        .describe('Recipients.')
        .meta({ example: ['ops@example.org'] }),
      from: emailAddress
        .optional()
        .describe('Sender address. Default: the SMTP user.')
        .meta({ example: 'understudy@example.org' }),
    })
    .optional()
    .describe('E-mail.'),
  postgres: z
    .strictObject({
      connectionFrom: secretSource.describe(
        'Source of the connection string, such as postgres://writer:password@10.92.3.2/quantshift.',
      ),
      statement: statement
        .describe(
          'Run whenever a program has moved: once for each program, or for each program and node if it uses $node. $role is PRIMARY where the program runs, and STANDBY elsewhere.',
        )
        .meta({ example: 'UPDATE bot_status SET status = $role WHERE bot_name = $unit' }),
    })
    .optional()
    .describe('A table that shows where the programs run.'),
  ping: z
    .strictObject({
      urlFrom: urlFrom(
        "a dead man's switch that alerts when the pings stop, such as healthchecks.io or Uptime Kuma.",
      ),
      everySeconds: wholeSeconds.min(10).default(60).describe('How often it is called.'),
      onlyWhenReady: z
        .boolean()
        .default(false)
        .describe('Also stop calling it while the group is not healthy, or a failover would not succeed.'),
    })
    .optional()
    .describe('A URL that is called as long as the controller works.'),
};

const sinkSchemas = { ...webhooks, ...otherSinks };
export type SinkKind = keyof typeof sinkSchemas;
export const sinkKinds = Object.keys(sinkSchemas) as readonly SinkKind[];
/** These sinks get no notifications, so `on`, `afterSeconds` and `remind` do not apply to them. */
export const messagelessSinks: readonly SinkKind[] = ['postgres', 'ping'];

const kinds = z.array(z.enum(noticeKinds)).min(1).max(noticeKinds.length).optional();

const fields = z.strictObject({
  name: dnsLabel
    .optional()
    .describe('Name of the sink in status. Default: its kind, such as slack.')
    .meta({ example: 'phone' }),
  on: kinds.describe('Kinds of notification to send. Default: all.').meta({ example: ['PrimaryChanged'] }),
  // YAML 1.1, which kubectl reads, takes the key `on` for the word true.
  true: kinds
    .describe('Alias of on, because kubectl reads an unquoted on as true.')
    .meta({ example: ['PrimaryChanged'] }),
  afterSeconds: wholeSeconds
    .optional()
    .describe('How long a warning must last before it is sent. Default: 60.'),
  remind: z
    .boolean()
    .optional()
    .describe(
      'Reminds people of a problem that stands: daily if it is critical, otherwise weekly. Default: true, except for a webhook.',
    ),
  ...sinkSchemas,
});

function faults(value: unknown): readonly Fault[] {
  if (!isRecord(value)) return [];
  const [kind, second] = sinkKinds.filter((one) => valueAt(value, one) !== undefined);
  if (kind === undefined || second !== undefined) return exactlyOneFaults(value, sinkKinds);
  if (kind === 'webhook' && value.remind === true)
    return [
      { path: ['remind'], message: 'has no effect on webhook, which gets each event once; take it out' },
    ];
  if (!messagelessSinks.includes(kind)) return [];
  return ['on', 'afterSeconds', 'remind']
    .filter((field) => valueAt(value, field) !== undefined)
    .map((field) => ({
      path: [field],
      message: `has no effect on ${kind}, which gets no messages; take it out`,
    }));
}

export const sinkSpec = checkAcross(fields, faults).meta({
  'x-kubernetes-validations': [exactlyOneRule(sinkKinds)],
});

export type SinkSpec = z.infer<typeof sinkSpec>;
export type NoticeKind = (typeof noticeKinds)[number];

export const sinkName = (sink: SinkSpec): string => sink.name ?? kindOf(sink);

export const sinkNames = (sinks: readonly SinkSpec[]): readonly string[] => sinks.map(sinkName);

/** Rejects duplicate sink names. Notifications are queued by name, so a name must not depend on the list order. */
export function sinkFaults(sinks: readonly unknown[]): readonly Fault[] {
  const names = sinks.map(
    (sink) => valueAt(sink, 'name') ?? sinkKinds.find((kind) => valueAt(sink, kind) !== undefined),
  );
  return repeats(names).map(({ key: name, index, first }) => {
    const isNamed = valueAt(sinks[index], 'name') !== undefined;
    const message = isNamed
      ? `is "${name}", as spec.notify[${first}] is called: names must differ`
      : `is missing, and spec.notify[${first}] is called ${name}, too: give each a name`;
    return { path: ['notify', index, 'name'], message };
  });
}

/** The kind of a sink. The schema ensures that it has exactly one. */
export const kindOf = (sink: SinkSpec): SinkKind =>
  sinkKinds.find((kind) => sink[kind] !== undefined) ?? 'webhook';

export const wantedKinds = ({ on, true: unquoted }: SinkSpec): readonly NoticeKind[] =>
  on ?? unquoted ?? noticeKinds;
