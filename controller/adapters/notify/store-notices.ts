import type { SinkSpec } from '../../../crd/failover-group.ts';
import type { Notice } from '../../../crd/status/notice-status.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { type Recipient, recipientsOf } from '../../../reconcilers/notices/recipients.ts';
import { reminderPeriodMs } from '../../../reconcilers/notices/reminders.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { formatSeconds } from '../../../reconcilers/report/quantities.ts';
import type { OnRecord, Sink, SinkContext } from './sink.ts';
import { sinkFor } from './sinks.ts';

/**
 * A period in which the controller cannot reach its store (files, PostgreSQL or Kubernetes), and so cannot fail over.
 */
export interface Outage {
  readonly since: number;
  readonly message: string;
  /** Absent: no watchdog is known to have stopped the programs during this outage. */
  readonly programs?: Programs | undefined;
}

/** Whether the primary's watchdog has stopped the programs during the outage, or has started them again. */
export interface Programs {
  readonly node: string;
  readonly state: 'stopped' | 'startedAgain';
}

function contentOf({ message, programs }: Outage): Pick<Notice, 'title' | 'text'> {
  if (programs === undefined)
    return { title: 'No failover is possible: status cannot be saved', text: message };
  const { node, state } = programs;
  if (state === 'startedAgain')
    return {
      title: `The programs run again on ${node}, but no failover is possible`,
      text: `${node} has started them, since every standby replicates from it again. ${message}`,
    };
  return {
    title: `${node} has stopped its programs, and status cannot be saved`,
    text: `${node} lost its standby while no controller was leading, so another node might have taken over. The programs start again when every standby replicates from it, or a controller leads. ${message}`,
  };
}

const subject = 'store';
/** IDs start this high so that they cannot collide with those of the outbox in status. */
const firstId = 1_000_000_000;
const maxQueued = 10;

/** Alerts one sink while the store is unreachable. It queues in memory, since the normal outbox is in that store. */
export class StoreNotices {
  readonly #recipient: Recipient;
  readonly #clock: SinkContext['clock'];
  readonly #sink: Sink;
  #outbox: Notice[] = [];
  #firingNotice: Notice | undefined;
  #lastId = firstId;
  #notifiedAt = 0;
  #reminderId: number | undefined;

  constructor(recipient: Recipient, { spec, ...context }: SinkContext & { readonly spec: SinkSpec }) {
    this.#recipient = recipient;
    this.#clock = context.clock;
    this.#sink = sinkFor(spec, context);
  }

  get isIdle(): boolean {
    return this.#firingNotice === undefined && this.#outbox.length === 0;
  }

  update(stored: OnRecord, outage: Outage | undefined): void {
    const { name, afterMs } = this.#recipient;
    if (outage !== undefined && this.#clock.now() - outage.since >= afterMs) {
      const { title, text } = contentOf(outage);
      if (title !== this.#firingNotice?.title) this.#firingNotice = this.#queue('firing', title, text);
      else if (this.#clock.now() - this.#notifiedAt >= reminderPeriodMs.critical)
        this.#remind(stored, outage);
    }
    if (outage === undefined && this.#firingNotice !== undefined) {
      this.#queue('resolved', 'Status can be saved again', 'The controller has reached its store again.');
      this.#firingNotice = undefined;
    }
    const delivered = this.#sink.report?.delivered ?? [];
    this.#outbox = this.#outbox.filter(({ id }) => !delivered.includes(id)).slice(-maxQueued);
    const alerts = [this.#firingNotice ?? []].flat().map(({ kind, severity, title, text, time, alert }) => ({
      subject,
      reason: Reason.StoreUnavailable,
      since: time,
      reasonSince: time,
      told: [name],
      as: { kind, severity, title, text, alert },
    }));
    // Sinks read their queue from status, so give this one a stand-in. `told` and `as` say who was sent which alert.
    this.#sink.offer({
      ...stored,
      status: { notices: { last: this.#lastId, outbox: this.#outbox, troubles: alerts } },
    });
  }

  /** Queues a reminder. It replaces an undelivered one, so that a sink that was unreachable gets only one. */
  #remind({ group }: OnRecord, outage: Outage): void {
    const { name, keepsAlerts } = this.#recipient;
    this.#notifiedAt = this.#clock.now();
    // The spec may have been edited during the outage.
    const isWanted = recipientsOf(group.spec.notify ?? []).find((one) => one.name === name)?.wantsReminders;
    if (this.#firingNotice === undefined || isWanted !== true) return;
    const { alert, replaces: _closed, ...firing } = this.#firingNotice;
    const { title, text } = contentOf(outage);
    this.#outbox = this.#outbox.filter(({ id }) => id !== this.#reminderId);
    this.#lastId += 1;
    this.#reminderId = this.#lastId;
    // PagerDuty and Alertmanager (`keepsAlerts`) get the open alert again. Other sinks get a one-off message.
    this.#outbox.push({
      ...firing,
      ...(keepsAlerts ? { alert } : { state: 'news', subject: 'reminder', title: `Reminder: ${title}` }),
      id: this.#lastId,
      text: `For ${formatSeconds((this.#notifiedAt - outage.since) / 1000)}: ${text}`,
      time: isoTime(Date.now()),
    });
  }

  #queue(state: Notice['state'], title: string, text: string): Notice | undefined {
    const { name, kinds } = this.#recipient;
    const kind = (['ProtectionLost', 'ActionNeeded'] as const).find((one) => kinds.includes(one));
    if (kind === undefined) return undefined;
    this.#lastId += 1;
    this.#notifiedAt = this.#clock.now();
    const time = isoTime(Date.now());
    const sentAlert = this.#firingNotice?.alert;
    // If a firing alert changes, a new revision replaces it, because services ignore an alert that they already have.
    const isUpdate = state === 'firing' && sentAlert !== undefined;
    const notice: Notice = {
      id: this.#lastId,
      kind,
      state,
      subject,
      severity: 'critical',
      title,
      text,
      time,
      alert: isUpdate ? { time, revision: sentAlert.revision + 1 } : (sentAlert ?? { time, revision: 0 }),
      ...(isUpdate && { replaces: { kind, severity: 'critical', alert: sentAlert } }),
      to: [name],
    };
    this.#outbox.push(notice);
    return notice;
  }
}
