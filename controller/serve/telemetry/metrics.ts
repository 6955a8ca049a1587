import { setImmediate as turn } from 'node:timers/promises';
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { sinkNames } from '../../../crd/spec/notify-spec.ts';
import { leaseSecondsOf } from '../../../crd/spec/policy-spec.ts';
import { type Status, type TransitionRecord, transitionKinds } from '../../../crd/status.ts';
import { freshChanges } from '../../../reconcilers/transition/history.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { addGroupGauges, LagClock, type LastPass } from './group-figures.ts';

export interface WatchStats {
  readonly staleMs: number | undefined;
  readonly restarts: number;
}

type Decided = Extract<ControllerEvent, { kind: 'decided' }>;

/** Metrics for Prometheus. Values that change all the time, such as lag, are here and not in status. */
export class Metrics {
  readonly #registry = new Registry();
  readonly #requests = this.#counter(
    'understudy_api_requests_total',
    'Requests to the Kubernetes API server, by response code',
    ['method', 'resource', 'code'],
  );
  readonly #checkWrites = this.#counter(
    'understudy_check_time_writes_total',
    'Writes to the Kubernetes API server that only refresh status.lastCheckTime',
  );
  readonly #actions = this.#counter(
    'understudy_actions_total',
    'Actions that the controller carried out, by outcome',
    ['action', 'outcome'],
  );
  readonly #passes = this.#counter('understudy_passes_total', 'Reconcile passes over all groups');
  readonly #errors = this.#counter(
    'understudy_pass_errors_total',
    'Reconcile passes that failed with an error',
    ['reason'],
  );
  readonly #leader = this.#gauge(
    'understudy_leader',
    '1 while this process is the active controller, otherwise 0',
  );
  readonly #changes = this.#counter('understudy_transitions_total', 'Changes of primary', ['group', 'kind']);
  readonly #durations = durations.map(([name, what, of]) => ({ histogram: this.#histogram(name, what), of }));
  readonly #groups = new Map<string, LastPass>();
  /** Each group's stored status. */
  readonly #recorded = new Map<string, Status>();
  readonly #findings = new Map<string, Readonly<Status['findings']>>();
  readonly #mirrors = new Map<string, WatchStats>();

  constructor() {
    for (const reason of ['SecretUnavailable', 'Unexpected']) this.#errors.inc({ reason }, 0);
    this.#leader.set(0);
    this.#addWatchGauge(
      'understudy_watch_staleness_seconds',
      'Seconds since the API server last sent anything about a watched resource',
      ({ staleMs }) => staleMs && staleMs / 1000,
    );
    this.#addWatchGauge(
      'understudy_watch_restarts',
      'How often the watch of a resource was restarted after a fault',
      ({ restarts }) => restarts,
    );
    this.#addFindingGauge();
    addGroupGauges(this.#registry, this.#groups);
  }

  /** Registers the watch of a Kubernetes resource, to export its staleness and restarts. */
  mirror(resource: string, mirror: WatchStats): void {
    this.#mirrors.set(resource, mirror);
  }

  call(labels: { readonly method: string; readonly resource: string; readonly code: string }): void {
    this.#requests.inc(labels);
  }

  wroteCheckTime(): void {
    this.#checkWrites.inc();
  }

  set leading(isLeading: boolean) {
    this.#leader.set(isLeading ? 1 : 0);
    // A controller that no longer leads does not know the state of the groups.
    if (!isLeading) for (const group of [...this.#findings.keys()]) this.#forget(group);
  }

  note(event: ControllerEvent): void {
    if (event.kind === 'decided') {
      this.#passes.inc();
      this.#findings.set(event.key, event.decision.status.findings);
      // Start a new group's series at 0, since alert rules see no increase from a missing series.
      if (!this.#groups.has(event.key))
        for (const kind of transitionKinds) this.#changes.inc({ group: event.key, kind }, 0);
      this.#groups.set(event.key, lastPassOf(event, this.#groups.get(event.key)));
      this.#recorded.set(event.key, event.situation.status);
    } else if (event.kind === 'acted') {
      this.#actions.inc({ action: event.action.kind, outcome: event.outcome.kind });
      if (event.action.kind !== 'record' || event.outcome.kind !== 'done') return;
      this.#countChanges(event.key, event.action.status);
    } else if (event.kind === 'fault') {
      this.#findings.set(event.key, event.findings);
      this.#errors.inc({ reason: event.cause instanceof UnderstudyError ? event.cause.code : 'Unexpected' });
    } else if (event.kind === 'gone' || event.kind === 'retired' || event.kind === 'waiting')
      this.#forget(event.key);
  }

  /** Renders /metrics, and yields after each metric: with a thousand groups, all at once would block the loop. */
  async page(): Promise<{ readonly type: string; readonly text: string }> {
    const texts: string[] = [];
    for (const { name } of this.#registry.getMetricsAsArray()) {
      texts.push(await this.#registry.getSingleMetricAsString(name));
      await turn();
    }
    return { type: this.#registry.contentType, text: `${texts.join('\n\n')}\n` };
  }

  /** Counts and times the changes of primary that were completed since the last stored status. */
  #countChanges(group: string, status: Status): void {
    for (const record of freshChanges(this.#recorded.get(group) ?? {}, status)) {
      const { kind } = record;
      this.#changes.inc({ group, kind });
      for (const { histogram, of } of this.#durations) {
        const seconds = of(record);
        if (seconds !== undefined) histogram.observe({ kind }, seconds);
      }
    }
    this.#recorded.set(group, status);
  }

  #forget(group: string): void {
    if (this.#groups.delete(group)) for (const kind of transitionKinds) this.#changes.remove({ group, kind });
    this.#recorded.delete(group);
    this.#findings.delete(group);
  }

  #counter(name: string, help: string, labelNames: readonly string[] = []): Counter {
    return new Counter({ name, help, labelNames, registers: [this.#registry] });
  }

  /** `update` runs at each scrape. */
  #gauge(name: string, help: string, labelNames: string[] = [], update?: (gauge: Gauge) => void): Gauge {
    const collect = (): void => update?.(gauge);
    const gauge = new Gauge({ name, help, labelNames, collect, registers: [this.#registry] });
    return gauge;
  }

  #histogram(name: string, what: string): Histogram {
    const help = `${what} in a change of primary`;
    const histogram = new Histogram({
      name,
      help,
      labelNames: ['kind'],
      buckets,
      registers: [this.#registry],
    });
    for (const kind of transitionKinds) histogram.zero({ kind });
    return histogram;
  }

  #addWatchGauge(name: string, help: string, of: (watch: WatchStats) => number | undefined): void {
    this.#gauge(name, help, ['resource'], (gauge) => {
      for (const [resource, watch] of this.#mirrors) {
        const value = of(watch);
        if (value !== undefined) gauge.set({ resource }, value);
      }
    });
  }

  /** Unlike the other gauges of a group, this one also covers a group that cannot be probed. */
  #addFindingGauge(): void {
    const help = '1 for each current finding; the series ends when the finding is resolved';
    const labelNames = ['group', 'reason', 'subject', 'severity', 'condition', 'acknowledged'];
    this.#gauge('understudy_finding', help, labelNames, (gauge) => {
      gauge.reset();
      for (const [group, findings = []] of this.#findings)
        for (const { reason, subject, severity, condition = '', acknowledged = false } of findings)
          gauge.set({ group, reason, subject, severity, condition, acknowledged: String(acknowledged) }, 1);
    });
  }
}

function lastPassOf({ decision, situation }: Decided, before: LastPass | undefined): LastPass {
  const { observation, spec, now } = situation;
  const { nodes } = observation;
  const lag = before?.lag ?? new LagClock();
  const views = nodes.flatMap(({ name, redis }) => (redis.state === 'answers' ? [{ name, redis }] : []));
  const primary = views.find(({ name }) => name === decision.status.currentPrimary)?.redis;
  const others = views.filter(({ redis }) => redis !== primary).map(({ redis }) => redis.offset);
  if (primary !== undefined)
    lag.note(primary.replicationId, { at: now, offset: primary.offset }, Math.min(primary.offset, ...others));
  const heardAt = new Map(before?.heardAt);
  for (const { name, host } of nodes) if (host.state === 'answers') heardAt.set(name, now);
  return {
    status: decision.status,
    nodes,
    heartbeats: decision.memory.heartbeats,
    units: spec.units.map(({ name }) => name),
    sinks: sinkNames(spec.notify ?? []),
    leaseSeconds: leaseSecondsOf(spec),
    heardAt,
    lag,
    at: now,
    notedAt: performance.now(),
  };
}

/** Histogram buckets (s), from a switchover of milliseconds to an outage that waits for an operator. */
const buckets = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800];

const durations: readonly (readonly [string, string, (record: TransitionRecord) => number | undefined])[] = [
  ['understudy_write_gap_seconds', 'Write downtime', (record) => record.writeGapSeconds],
  ['understudy_program_gap_seconds', 'Time until the programs were started', (record) => record.unitsSeconds],
  [
    'understudy_detection_seconds',
    'Time from the last successful probe to the decision',
    (record) => record.detectSeconds,
  ],
];
