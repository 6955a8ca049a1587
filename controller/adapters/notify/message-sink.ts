import type { AlertRecord, Notice } from '../../../crd/status/notice-status.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import { Attempts } from './attempts.ts';
import { type Delivery, tryDelivery } from './delivery.ts';
import { type Message, messageOf } from './message.ts';
import type { OnRecord, Sink, SinkContext } from './sink.ts';

/** The part of a sink that is specific to one service, such as Slack or PagerDuty. */
export interface Service {
  send(message: Message): Promise<Delivery>;
  /** For a service that expires alerts: called every minute with those that still fire. */
  repeat?(firing: readonly Message[]): Promise<Delivery>;
  /** The states in which `notify test` sends its message. Default: `news`, a one-off event. */
  readonly testStates?: readonly Message['state'][];
  warning?(): Promise<string | undefined>;
}

const repeatMs = 60_000;
/** A message that was rejected this many times no longer blocks the messages behind it. */
const maxRefusals = 5;

/**
 * Delivers the notifications in `status.notices.outbox` to one service, in order and one at a time. That outbox is the
 * only queue: a delivery that was not recorded before the controller exited is repeated, with the same ID.
 */
export class MessageSink implements Sink {
  readonly #service: Service;
  readonly #context: SinkContext;
  readonly #attempts: Attempts;
  /** IDs of delivered messages that are still in the outbox. */
  readonly #delivered = new Set<number>();
  readonly #refusals = new Map<number, number>();
  #outbox: readonly Notice[] = [];
  #isSending = false;
  #repeatedAt = Number.NEGATIVE_INFINITY;

  constructor(service: Service, context: SinkContext) {
    this.#service = service;
    this.#context = context;
    this.#attempts = new Attempts(context.clock);
  }

  offer({ key, status }: OnRecord): void {
    const { outbox = [], troubles = [] } = status.notices ?? {};
    this.#outbox = outbox.filter(({ to }) => to.includes(this.#context.name));
    for (const tracked of [this.#delivered, this.#refusals])
      for (const id of tracked.keys()) if (!this.#outbox.some((one) => one.id === id)) tracked.delete(id);
    if (!this.#isSending) void this.#sendWaiting(key);
    if (this.#service.repeat !== undefined) this.#repeat(key, troubles);
  }

  /** Makes one delivery attempt. Never rejects. */
  send(message: Message): Promise<Delivery> {
    return tryDelivery('sent', () => this.#service.send(message));
  }

  async test({ key }: OnRecord): Promise<Delivery> {
    const now = Date.now();
    const [first = 'news', ...others] = this.#service.testStates ?? [];
    const message: Message = {
      id: `${key}-test-${now}`,
      group: key,
      kind: 'ActionNeeded',
      state: first,
      subject: 'test',
      severity: 'info',
      title: 'This is a test',
      text: 'Somebody ran "understudy notify test". Messages about this group arrive here.',
      time: isoTime(now),
    };
    let delivery = await this.send(message);
    for (const state of others)
      if (delivery.kind === 'delivered') delivery = await this.send({ ...message, state });
    return delivery;
  }

  async warning(): Promise<string | undefined> {
    return this.#service.warning?.().catch(() => undefined);
  }

  stop(): void {
    this.#outbox = [];
  }

  get report(): SinkReport | undefined {
    const { report } = this.#attempts;
    const delivered = [...this.#delivered];
    return report === undefined || delivered.length === 0 ? report : { ...report, delivered };
  }

  async #sendWaiting(group: string): Promise<void> {
    this.#isSending = true;
    for (let next = this.#next(); next !== undefined && this.#attempts.isDue; next = this.#next()) {
      const [{ id }, message] = [next, messageOf(group, next)];
      const delivery = await this.#attempts.run(() => this.send(message));
      if (delivery.kind === 'delivered') this.#delivered.add(id);
      else if (delivery.isRefused === true) this.#refusals.set(id, (this.#refusals.get(id) ?? 0) + 1);
    }
    this.#isSending = false;
  }

  #next(): Notice | undefined {
    const undelivered = this.#outbox.filter(({ id }) => !this.#delivered.has(id));
    return undelivered.find(({ id }) => (this.#refusals.get(id) ?? 0) < maxRefusals) ?? undelivered[0];
  }

  /**
   * Resends the firing alerts every minute. A failure is ignored: the next repetition comes before the alert expires.
   */
  #repeat(group: string, alerts: readonly AlertRecord[]): void {
    const { name, clock } = this.#context;
    // `told` lists the sinks that were notified of the alert, and `as` is the message that they got.
    const firing = alerts.flatMap(({ told = [], as, subject, since }): Message[] =>
      as === undefined || !told.includes(name)
        ? []
        : [{ ...as, subject, state: 'firing', time: since, group, id: '' }],
    );
    if (firing.length === 0 || clock.now() - this.#repeatedAt < repeatMs) return;
    this.#repeatedAt = clock.now();
    this.#service.repeat?.(firing).catch(() => undefined);
  }
}
