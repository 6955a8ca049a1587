import type { SinkSpec } from '../../crd/failover-group.ts';
import type { Notice } from '../../crd/notice-status.ts';
import { isoTime } from '../../reconcilers/facts/iso-time.ts';
import type { Recipient } from '../../reconcilers/notices/recipients.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import type { OnRecord, Sink, SinkContext } from './sink.ts';
import { sinkFor } from './sinks.ts';

export interface Outage {
  readonly since: number;
  readonly message: string;
}

const subject = 'store';
/** Above the IDs of the recorded outbox. */
const firstId = 1_000_000_000;
const maxQueued = 10;

/** One sink's notifications about an unreachable store. They are queued in memory, since the outbox is in that store. */
export class StoreNotices {
  readonly #recipient: Recipient;
  readonly #clock: SinkContext['clock'];
  readonly #sink: Sink;
  #outbox: Notice[] = [];
  #firing: Notice | undefined;
  #lastId = firstId;

  constructor(recipient: Recipient, { spec, ...context }: SinkContext & { readonly spec: SinkSpec }) {
    this.#recipient = recipient;
    this.#clock = context.clock;
    this.#sink = sinkFor(spec, context);
  }

  /** Nothing is firing or waiting for delivery. */
  get isIdle(): boolean {
    return this.#firing === undefined && this.#outbox.length === 0;
  }

  update(stored: OnRecord, outage: Outage | undefined): void {
    const { name, afterMs } = this.#recipient;
    if (outage !== undefined && this.#clock.now() - outage.since >= afterMs)
      this.#firing ??= this.#queue(
        'firing',
        'No failover is possible: status cannot be saved',
        outage.message,
      );
    if (outage === undefined && this.#firing !== undefined) {
      this.#queue('resolved', 'Status can be saved again', 'The controller has reached its store again.');
      this.#firing = undefined;
    }
    const delivered = this.#sink.report?.delivered ?? [];
    this.#outbox = this.#outbox.filter(({ id }) => !delivered.includes(id)).slice(-maxQueued);
    const troubles = [this.#firing ?? []].flat().map(({ kind, severity, title, text, time, alert }) => ({
      subject,
      reason: Reason.StoreUnavailable,
      since: time,
      reasonSince: time,
      told: [name],
      as: { kind, severity, title, text, alert },
    }));
    this.#sink.offer({
      ...stored,
      status: { notices: { last: this.#lastId, outbox: this.#outbox, troubles } },
    });
  }

  #queue(state: Notice['state'], title: string, text: string): Notice | undefined {
    const { name, kinds } = this.#recipient;
    const kind = (['ProtectionLost', 'ActionNeeded'] as const).find((one) => kinds.includes(one));
    if (kind === undefined) return undefined;
    this.#lastId += 1;
    const time = isoTime(this.#clock.now());
    const notice: Notice = {
      id: this.#lastId,
      kind,
      state,
      subject,
      severity: 'critical',
      title,
      text,
      time,
      alert: this.#firing?.alert ?? { time, revision: 0 },
      to: [name],
    };
    this.#outbox.push(notice);
    return notice;
  }
}
