import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import type { SinkReport } from '../../reconcilers/facts/observation.ts';
import type { Clock } from '../ports/clock.ts';
import { send } from './http-request.ts';
import { type Message, messageOf } from './message.ts';
import { MessageQueue } from './message-queue.ts';
import { senderFor } from './send-message.ts';
import { toAlertmanager } from './services/alertmanager.ts';
import type { OnRecord, Sink } from './sink.ts';
import type { SinkSecrets } from './sink-secrets.ts';

export interface SinkTerms {
  readonly name: string;
  readonly spec: SinkSpec;
  readonly secrets: SinkSecrets;
  readonly clock: Clock;
}

/** How often (ms) Alertmanager is told again what is still wrong. */
const repeatMs = 60_000;

/** A sink that gets messages. */
export class MessageSink implements Sink {
  readonly #terms: SinkTerms;
  readonly #queue: MessageQueue;
  #repeatedAt = Number.NEGATIVE_INFINITY;

  constructor(terms: SinkTerms) {
    this.#terms = terms;
    this.#queue = new MessageQueue(terms.clock, senderFor(terms.spec, terms.secrets));
  }

  offer({ key, status }: OnRecord): void {
    const { name, spec } = this.#terms;
    const { outbox = [], troubles = [] } = status.notices ?? {};
    this.#queue.offer(
      outbox
        .filter(({ to }) => to.includes(name))
        .map((notice) => ({ number: notice.id, message: messageOf(key, notice) })),
    );
    if (spec.alertmanager === undefined) return;
    const open = troubles.flatMap(({ told = [], as, subject, since }): Message[] =>
      as === undefined || !told.includes(name)
        ? []
        : [{ ...as, subject, state: 'firing', time: since, group: key, id: '' }],
    );
    if (open.length > 0) this.#repeat(open);
  }

  stop(): void {
    this.#queue.offer([]);
  }

  get report(): SinkReport | undefined {
    return this.#queue.report;
  }

  /** A repetition that is lost does no harm: the next one comes before Alertmanager takes the alert for over. */
  #repeat(open: readonly Message[]): void {
    const { clock, spec, secrets } = this.#terms;
    if (spec.alertmanager === undefined || clock.now() - this.#repeatedAt < repeatMs) return;
    this.#repeatedAt = clock.now();
    void secrets
      .url(spec.alertmanager.urlFrom, 'urlFrom')
      .then((url) => send(toAlertmanager(open, url, Date.now())))
      .catch(() => undefined);
  }
}
