import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Status } from '../../../crd/status.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import { healthOf, recordedHealth } from '../render/conditions.ts';
import type { FindDocument, GroupView } from '../render/group-view.ts';
import { describeFault } from '../telemetry/event-log.ts';
import { LagHistory } from './lag-history.ts';
import { type GroupRow, groupRow, unprobedRow } from './overview.ts';
import { type PageView, pageView, problemRow } from './page-view.ts';

interface Fault {
  readonly message: string;
  readonly findings: readonly ReportedFinding[];
}

interface LatestView {
  readonly groupView: GroupView;
  readonly lag: LagHistory;
  /** By `performance.now()`. */
  readonly storedAt: number;
}

/** A group counts as open in a browser for this long (ms) after it was last asked for. */
const viewedMs = 5_000;
/** A view that is older than this (s) is marked as out of date. */
const maxAgeSeconds = 30;

/** Holds the latest view of each group for the web UI. */
export class GroupFeed {
  readonly #find: FindDocument;
  readonly #views = new Map<string, LatestView>();
  /** Groups that the controller cannot probe, and why. */
  readonly #faults = new Map<string, Fault>();
  /** The stored status of every group, while another controller leads. */
  #mirrored: ReadonlyMap<string, Status> = new Map();
  /** Whether another controller can be assumed to keep `#mirrored` up to date. */
  #isLed = true;
  /** When a browser last asked for each mirrored group, by `performance.now()`. */
  readonly #viewedAt = new Map<string, number>();

  constructor(find: FindDocument) {
    this.#find = find;
  }

  note(event: ControllerEvent): void {
    const { key } = event;
    if (event.kind === 'decided') this.#onDecided(event);
    else if (event.kind === 'fault')
      this.#faults.set(key, {
        message: describeFault(event.cause).split('\n')[0] ?? '',
        findings: event.findings ?? [],
      });
    else if (event.kind === 'acted' && event.action.kind === 'record' && event.outcome.kind === 'done')
      this.#onRecorded(key, event.action.status);
    else if (event.kind === 'gone' || event.kind === 'retired') this.#forget(key);
  }

  /**
   * While another controller leads: stores the statuses, and returns the groups open in a browser. Drops other views.
   */
  mirror(records: ReadonlyMap<string, Status>, isLed: boolean): readonly string[] {
    this.#mirrored = records;
    this.#isLed = isLed;
    for (const [key, at] of this.#viewedAt)
      if (!records.has(key) || performance.now() - at > viewedMs) this.#viewedAt.delete(key);
    for (const key of [...this.#views.keys(), ...this.#faults.keys()])
      if (!this.#viewedAt.has(key)) this.#forget(key);
    return [...this.#viewedAt.keys()];
  }

  /** Publishes a probe that this controller has made while it does not lead. */
  show(key: string, groupView: GroupView): void {
    this.#storeView(key, groupView);
  }

  noteViewer(key: string): void {
    if (this.#mirrored.has(key)) this.#viewedAt.set(key, performance.now());
  }

  /** Forgets all groups. Call it when this controller gains or loses the leadership. */
  clear(): void {
    this.#mirrored = new Map();
    this.#views.clear();
    this.#faults.clear();
  }

  groupView(key: string): GroupView | undefined {
    return this.#views.get(key)?.groupView;
  }

  view(groupKey: string): PageView | undefined {
    const latest = this.#views.get(groupKey);
    const fault = this.#faults.get(groupKey);
    const view = latest && pageView(latest.groupView, groupKey, latest.lag);
    if (fault !== undefined) return faultView(groupKey, fault, view);
    const text = this.#ageWarning(groupKey);
    if (view === undefined || text === undefined) return view;
    return { ...view, headlines: [{ level: 'warn', words: [{ text }] }, ...view.headlines] };
  }

  keys(): readonly string[] {
    return [...new Set([...this.#mirrored.keys(), ...this.#views.keys(), ...this.#faults.keys()])];
  }

  row(key: string): GroupRow {
    const fault = this.#faults.get(key);
    if (fault !== undefined) return { key, level: 'bad', verdict: faultText(fault) };
    const view = this.groupView(key);
    if (view !== undefined) {
      const row = groupRow(key, healthOf(view), view.situation.spec);
      const verdict = this.#ageWarning(key);
      return verdict === undefined || row.level === 'bad' ? row : { key, level: 'warn', verdict };
    }
    const [status, document] = [this.#mirrored.get(key), this.#find(key)];
    if (status?.conditions === undefined || document === undefined) return unprobedRow(key);
    const health = recordedHealth({ ...document, status, controllerRunning: this.#isLed }, Date.now());
    return groupRow(key, health, document.group.spec);
  }

  #ageWarning(key: string): string | undefined {
    const now = performance.now();
    const seconds = Math.round((now - (this.#views.get(key)?.storedAt ?? now)) / 1000);
    return seconds > maxAgeSeconds
      ? `The last probe of this group was ${seconds} s ago, so its state may have changed.`
      : undefined;
  }

  #onDecided({ key, decision, situation }: Extract<ControllerEvent, { kind: 'decided' }>): void {
    const document = this.#find(key);
    if (document === undefined) return;
    const recorded = situation.status;
    const ownPassFields = { controllerRunning: true, controllers: [], isOwnPass: true };
    this.#storeView(key, { ...ownPassFields, document, recorded, situation, decision });
  }

  #storeView(key: string, groupView: GroupView): void {
    const { situation, decision } = groupView;
    const lag = this.#views.get(key)?.lag ?? new LagHistory();
    for (const { name, lagBytes, linkStatus } of decision.status.nodes ?? []) {
      // Status keeps the last known lag while the primary is away, but the chart shows only what was measured.
      const measured = name === decision.verdict.current ? 0 : linkStatus === 'up' ? lagBytes : undefined;
      lag.note(name, decision.verdict.settled ? measured : undefined, situation.now);
    }
    this.#views.set(key, { groupView, lag, storedAt: performance.now() });
    this.#faults.delete(key);
  }

  #onRecorded(key: string, status: Status): void {
    const latest = this.#views.get(key);
    if (latest !== undefined)
      this.#views.set(key, { ...latest, groupView: { ...latest.groupView, recorded: status } });
  }

  #forget(key: string): void {
    this.#views.delete(key);
    this.#faults.delete(key);
  }
}

const faultText = ({ message }: Fault): string => `The controller cannot probe this group: ${message}`;

const faultView = (group: string, fault: Fault, known: PageView | undefined): PageView => ({
  at: Date.now(),
  isPaused: false,
  nodes: [],
  events: [],
  sections: [],
  others: [],
  ...known,
  details: [],
  failover: undefined,
  problems: fault.findings.map(problemRow),
  group,
  headlines: [{ level: 'bad', words: [{ text: faultText(fault) }] }],
});
