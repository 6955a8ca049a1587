import type { SinkSpec } from '../../crd/failover-group.ts';
import { kindOf, sinkNames } from '../../crd/spec/notify-spec.ts';
import { isoTime } from '../../reconcilers/facts/iso-time.ts';
import type { TaskContext } from '../ports/task.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import type { Delivery } from './delivery.ts';
import type { Message } from './message.ts';
import { ping } from './ping-sink.ts';
import { senderFor } from './send-message.ts';
import { type SinkSecrets, sinkSecrets } from './sink-secrets.ts';
import { plainLoginWarning, smtpUrl } from './smtp-url.ts';
import { contentFor, fillTable } from './table-sink.ts';

export interface SinkTest {
  readonly name: string;
  readonly delivery: Delivery;
  readonly warning?: string | undefined;
}

/** Sends a test message to every sink, or only to the named one. Throws UnderstudyError if there is none. */
export async function testSinks(
  context: TaskContext,
  only: string | undefined,
): Promise<readonly SinkTest[]> {
  const {
    spec: { notify = [] },
    metadata: { namespace },
  } = context.group;
  const names = sinkNames(notify);
  const chosen = [...notify.entries()].filter(([at]) => only === undefined || only === names[at]);
  if (chosen.length === 0) throw nothingToTry(names, only);
  return Promise.all(
    chosen.map(async ([at, spec]): Promise<SinkTest> => {
      const secrets = sinkSecrets(context.secrets, { place: `spec.notify[${at}]`, namespace });
      const delivery = await tryOne(spec, context, secrets);
      const server =
        spec.email === undefined ? '' : await secrets.text(spec.email.smtpFrom, 'smtpFrom').catch(() => '');
      return { name: names[at] ?? '', delivery, warning: plainLoginWarning(smtpUrl(server)) };
    }),
  );
}

function nothingToTry(names: readonly string[], sink: string | undefined): UnderstudyError {
  const message =
    names.length === 0
      ? 'The group tells nobody anything: it has no spec.notify. docs/monitoring.md shows how to begin.'
      : `spec.notify has no sink ${sink}, only ${names.join(', ')}.`;
  return new UnderstudyError('BadUsage', message);
}

function tryOne(spec: SinkSpec, { group, status }: TaskContext, secrets: SinkSecrets): Promise<Delivery> {
  const { name } = group.metadata;
  if (spec.ping !== undefined) return ping(spec.ping, secrets);
  if (spec.postgres !== undefined) return tryTable(spec.postgres, { key: name, group, status }, secrets);
  return trySending(spec, testMessage(name), secrets);
}

function testMessage(group: string): Message {
  const now = Date.now();
  return {
    id: `${group}-test-${now}`,
    group,
    kind: 'ActionNeeded',
    state: 'news',
    subject: 'test',
    severity: 'info',
    title: 'This is a test',
    text: 'Somebody ran "understudy notify test". Messages about this group arrive here. You need not do anything.',
    time: isoTime(now),
  };
}

/** Where alerts stay open until they are resolved, one is opened and resolved at once. */
async function trySending(spec: SinkSpec, message: Message, secrets: SinkSecrets): Promise<Delivery> {
  const kind = kindOf(spec);
  const send = senderFor(spec, secrets);
  if (kind !== 'pagerduty' && kind !== 'alertmanager') return send(message);
  const opened = await send({ ...message, state: 'firing' });
  return opened.kind === 'delivered' ? send({ ...message, state: 'resolved' }) : opened;
}

async function tryTable(
  spec: NonNullable<SinkSpec['postgres']>,
  stored: Parameters<typeof contentFor>[0],
  secrets: SinkSecrets,
): Promise<Delivery> {
  const { units, nodes } = stored.group.spec;
  // Before the first record, or during a move, any content will do: it is taken back.
  const anywhere = units.flatMap(({ name: unit }) =>
    nodes.map(({ name: node }) => ({ unit, node, role: 'STANDBY' as const })),
  );
  const content = contentFor(stored, spec.statement) ?? {
    statement: spec.statement,
    group: stored.key,
    epoch: 0,
    roles: anywhere,
  };
  const delivery = await fillTable(spec, content, { secrets, isTrial: true });
  if (delivery.kind === 'failed') return delivery;
  return { ...delivery, detail: `the statement changes ${delivery.detail}; it was taken back` };
}
