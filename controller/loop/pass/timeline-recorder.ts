import type { RecordedEvent } from '../../../crd/status/event-status.ts';
import type { Status } from '../../../crd/status.ts';
import type { Action, Outcome } from '../../../reconcilers/action.ts';
import { isSame } from '../../../reconcilers/facts/is-same.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import type { Clocks } from '../../../reconcilers/facts/time/wall-clock.ts';
import { findingId } from '../../../reconcilers/findings/reported.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import {
  actionEvent,
  type EventContext,
  eventsOf,
  freezeEvents,
  interruptionEvents,
  skipEvent,
  startEvent,
} from '../../../reconcilers/report/events.ts';
import {
  foldedInto,
  type GroupEvent,
  timelineLimits,
  withEvents,
} from '../../../reconcilers/report/timeline/timeline.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';
import type { PassEvent, PassResult } from './reconcile-pass.ts';

/**
 * The events in one status write. `pending` were noted during passes; `derived` come from comparing old and new status.
 */
interface Write {
  readonly pending: readonly GroupEvent[];
  readonly derived: readonly GroupEvent[];
  readonly newest: RecordedEvent | undefined;
}

/** An event that cannot be written at once waits this long (ms) for another write, and then gets its own. */
const flushMs = 10_000;
/** Actions whose success is not an event: they recur at rest, or while the controller waits, and change nothing. */
const routineActions: readonly Action['kind'][] = ['record', 'rehearse', 'askWhetherOff'];
/** Failures that are not events: the controller was deposed, or its status was outdated. The next pass settles both. */
const transientReasons: readonly string[] = [Reason.NotLeading, 'Conflict'];

/**
 * Builds a group's timeline (`status.events`): collects the events of each pass, and adds them to the next
 * status write.
 */
export class TimelineRecorder {
  readonly #emit: (event: GroupEvent) => void;
  #startEvent: GroupEvent;
  /** Unwritten events that cannot be derived from a change of status, such as the outcomes of actions. */
  #pending: readonly GroupEvent[] = [];
  /** Writes with an unknown outcome. Their events stay pending until the stored status shows that one has succeeded. */
  #unconfirmed: readonly Write[] = [];
  /** Each action's last reported failure and skipped dependents, so that a repeated failure adds no event. */
  readonly #reportedFailures = new Map<string, string>();
  #firstSeen: ReadonlyMap<string, number> = new Map();
  #specEdit: EventContext['edit'];
  /** The last pass, with the status that it decided on. */
  #lastPass: Pick<Situation, 'spec' | 'generation' | 'now' | 'status'> | undefined;
  #isSteady = false;
  #flushedAt = Number.NEGATIVE_INFINITY;
  #isWritable = true;

  /** `emit` gets each event once: a pending one at once, a derived one when it has been written. */
  constructor(identity: string | undefined, emit: (event: GroupEvent) => void) {
    this.#startEvent = startEvent(identity);
    this.#emit = emit;
  }

  note(event: PassEvent, now: number): void {
    if (event.kind === 'decided') this.#noteDecision(event);
    if (event.kind !== 'acted' && event.kind !== 'leftOut') return;
    const { outcome } = event;
    const action = event.kind === 'acted' ? event.action : event.after;
    const id = `${action.kind} ${'node' in action ? action.node : ''}`;
    if (outcome.kind === 'done') {
      for (const kind of ['acted', 'leftOut']) this.#reportedFailures.delete(`${kind} ${id}`);
      if (!routineActions.includes(action.kind)) this.#add(actionEvent(action, outcome), now);
      return;
    }
    const { reason } = outcome;
    const failure = event.kind === 'acted' ? reason : event.actions.map(({ kind }) => kind).join();
    if (transientReasons.includes(reason) || this.#reportedFailures.get(`${event.kind} ${id}`) === failure)
      return;
    this.#reportedFailures.set(`${event.kind} ${id}`, failure);
    this.#add(event.kind === 'acted' ? actionEvent(action, outcome) : skipEvent(event.actions, reason), now);
  }

  /** Adds the pending and derived events to the new status, and writes it with `send`. */
  async write(
    before: Status,
    after: Status,
    { now, wall }: Clocks,
    send: (status: Status) => Promise<Outcome>,
  ): Promise<Outcome> {
    this.#confirmIfStored(before);
    const pending = this.#pending;
    const derived = eventsOf(before, after, { firstSeen: this.#firstSeen, edit: this.#specEdit, wall });
    const decidedAt = this.#lastPass?.status === after ? this.#lastPass.now : now;
    const events = withEvents(before.events ?? [], [...pending, ...derived], decidedAt, wall);
    const write = { pending, derived, newest: events.at(-1) };
    const outcome = await send(events.length === 0 ? after : { ...after, events });
    this.#isWritable = outcome.kind === 'done';
    if (outcome.kind === 'done') this.#confirm(write);
    if (outcome.kind === 'unknown') this.#unconfirmed = [...this.#unconfirmed.slice(-10), write];
    return outcome;
  }

  /**
   * True if the caller must now write status just for the pending events. A healthy, idle group writes a new
   * event at once. Repeats wait for `flushMs`, and so do all events during a failure, so that the write does
   * not delay a failover.
   */
  takeFlush({ status, unknownToCrd }: StoredGroup, result: PassResult['result'], now: number): boolean {
    // An old CRD has dropped the timeline, and only a write shows whether it has been updated since.
    const isPruned = unknownToCrd !== undefined && status.events === undefined;
    if (isPruned && this.#pending.length === 0 && now - this.#flushedAt >= flushMs)
      this.#pending = [this.#startEvent];
    const since = this.#pending[0]?.at;
    if (since === undefined || result === 'acted') return false;
    const hasNew = this.#pending.some((event) => foldedInto(status.events ?? [], event) === undefined);
    const isDue =
      this.#isSteady && this.#isWritable && result === 'idle'
        ? hasNew || now - this.#flushedAt >= flushMs
        : now - Math.max(since, this.#flushedAt) >= flushMs;
    if (isDue) this.#flushedAt = now;
    return isDue;
  }

  #noteDecision({ situation, decision }: Extract<PassEvent, { kind: 'decided' }>): void {
    const { spec, generation, now } = situation;
    const { findings = [], transition } = decision.status;
    this.#confirmIfStored(situation.status);
    if (this.#lastPass === undefined) {
      this.#startEvent = { ...this.#startEvent, at: now };
      for (const event of [this.#startEvent, ...interruptionEvents(situation.status)]) this.#add(event, now);
    }
    for (const event of freezeEvents(situation.observation.absences ?? [], this.#lastPass?.now ?? now))
      this.#add(event, now);
    if (this.#lastPass?.generation !== generation)
      this.#specEdit = { at: now, fields: changedFields(this.#lastPass?.spec ?? spec, spec) };
    this.#lastPass = { spec, generation, now, status: decision.status };
    this.#isSteady = transition === undefined && decision.verdict.analysis?.verdict === 'alive';
    this.#firstSeen = new Map(findings.map(findingId).map((id) => [id, this.#firstSeen.get(id) ?? now]));
  }

  #add(event: GroupEvent, at: number): void {
    this.#pending = [...this.#pending, { ...event, at }].slice(-timelineLimits.events);
    this.#emit(event);
  }

  /** Confirms a write with an unknown outcome, if the stored status ends with its newest event. */
  #confirmIfStored({ events }: Status): void {
    const storedWrite = this.#unconfirmed.findLast(({ newest }) => isSame(newest, events?.at(-1)));
    if (storedWrite !== undefined) this.#confirm(storedWrite);
  }

  #confirm({ pending, derived }: Write): void {
    this.#pending = this.#pending.filter((event) => !pending.includes(event));
    this.#unconfirmed = [];
    if (derived.some(({ reason }) => reason === Reason.SpecChanged)) this.#specEdit = undefined;
    for (const event of derived) this.#emit(event);
  }
}

function changedFields(before: Readonly<Record<string, unknown>>, after: typeof before): string[] {
  return Object.keys({ ...before, ...after }).filter((name) => !isSame(before[name], after[name]));
}

/** Wraps the store so that every status write includes the group's timeline. */
export function withTimeline(
  store: StorePort,
  clocksOf: (key: string) => Clocks,
  recorderOf: (key: string) => TimelineRecorder,
): StorePort {
  return {
    start: (onChange) => store.start(onChange),
    keys: () => store.keys(),
    get: (key) => store.get(key),
    rejected: (key) => store.rejected(key),
    claim: (key) => store.claim(key),
    letGo: (key) => store.letGo(key),
    ...(store.handOver === undefined ? {} : { handOver: (key: string) => store.handOver?.(key) }),
    writeStatus: (key, status, version) => {
      const before = (store.get(key) ?? store.rejected(key))?.status ?? {};
      return recorderOf(key).write(before, status, clocksOf(key), (statusWithEvents) =>
        store.writeStatus(key, statusWithEvents, version),
      );
    },
    stop: () => store.stop(),
  };
}
