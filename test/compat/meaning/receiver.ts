import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Deployment } from '../deployment.ts';
import type { Facts } from './facts.ts';

interface CloudEvent {
  readonly type: string;
  readonly subject: string;
  readonly data: { readonly state: string; readonly severity: string; readonly text: string };
}

interface PagerDutyEvent {
  readonly event_action?: string;
  readonly dedup_key?: string;
  readonly payload: { readonly severity?: string };
}

interface Alert {
  readonly labels: Readonly<Record<'alertname' | 'subject' | 'severity', string>>;
  readonly endsAt: string;
}

const filter = ['ActionNeeded', 'ProtectionLost'];

/** An event's name and severity. The wording may change, so only a snapshot's path counts of the text. */
function eventsIn(path: string, body: string): (readonly [string, string])[] {
  if (path.startsWith('/v2/')) {
    const { event_action: action, dedup_key: key, payload }: PagerDutyEvent = JSON.parse(body);
    return [
      action
        ? [`pagerduty gets ${action} ${key}`, `${payload.severity}`]
        : ['pagerduty gets a change', 'yes'],
    ];
  }
  if (path.startsWith('/api/'))
    return (JSON.parse(body) as Alert[]).map(({ labels, endsAt }) => {
      const state = Date.parse(endsAt) > Date.now() ? 'firing' : 'resolved';
      return [`alertmanager gets ${labels.alertname} ${state} ${labels.subject}`, labels.severity];
    });
  const { type, subject, data }: CloudEvent = JSON.parse(body);
  const snapshot = /\.rdb\b/.test(data.text) ? ' with a snapshot' : '';
  return [[`${path.slice(1)} gets ${type} ${data.state} ${subject}${snapshot}`, data.severity]];
}

/** Stands in for the sinks that programs read: two webhooks, PagerDuty and Alertmanager. */
export class Receiver {
  readonly #server: Server;
  #events: Record<string, string> = {};

  constructor() {
    this.#server = createServer(async (request, response) => {
      const body = await text(request).catch(() => undefined);
      for (const [name, severity] of body === undefined ? [] : eventsIn(request.url ?? '', body))
        this.#events[name.replace(/outage-\S+/, 'outage-TIME')] ??= severity;
      response.writeHead(202).end('{}');
    });
  }

  /** Listens, and returns `spec.notify`. */
  async sinksFor({ stage }: Deployment): Promise<object[]> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const server = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    const secret = (name: string, value: string): object => {
      stage.writeFile(name, value);
      return { file: `${stage.folder}/${name}` };
    };
    return [
      { name: 'webhook', webhook: { urlFrom: secret('webhook', `${server}/webhook`) } },
      {
        name: 'filtered',
        on: filter,
        webhook: { urlFrom: secret('filtered', `${server}/filtered-webhook`) },
      },
      { pagerduty: { server, routingKeyFrom: secret('pagerduty', 'routing-key') } },
      { alertmanager: { urlFrom: secret('alertmanager', server) } },
    ].map((sink) => ({ ...sink, afterSeconds: 3 }));
  }

  /** What has arrived since `forget`. */
  get facts(): Facts {
    const isUnwanted = (name: string): boolean => /^filtered-webhook gets \S+\.(changed|program) /.test(name);
    const unwanted = Object.keys(this.#events).filter(isUnwanted);
    return { ...this.#events, 'filtered-webhook, events outside its filter': String(unwanted.length) };
  }

  forget(): void {
    this.#events = {};
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }
}
