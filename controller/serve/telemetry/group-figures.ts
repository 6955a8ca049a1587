import { Gauge, type Registry } from 'prom-client';
import type { Status } from '../../../crd/status.ts';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import type { NodeObservation, ServerView } from '../../../reconcilers/facts/observation.ts';

/** What the last pass knew of a group. The gauges are computed from it when Prometheus asks. */
export interface LastPass {
  readonly status: Status;
  readonly nodes: readonly NodeObservation[];
  readonly heartbeats: Memory['heartbeats'];
  readonly units: readonly string[];
  readonly sinks: readonly string[];
  readonly leaseSeconds: number;
  /** When each host last answered (ms): that renewed its lease. */
  readonly heardAt: ReadonlyMap<string, number>;
  readonly lag: LagClock;
  /** When the pass was made (ms), by the loop's clock, which does not follow the wall clock. */
  readonly at: number;
  /** The same moment by `performance.now()`. */
  readonly notedAt: number;
}

type Labels = Readonly<Record<string, string>>;
type Sample = readonly [Labels, number];

interface GaugeSpec {
  readonly name: string;
  readonly help: string;
  readonly labels: readonly string[];
  readonly of: (pass: LastPass, now: number) => readonly Sample[];
}

/** A value that is currently unknown. The series stays, so that no alert resolves because its series is gone. */
const unknown = Number.NaN;
const flag = (is: boolean): number => (is ? 1 : 0);

type Series = Pick<GaugeSpec, 'labels' | 'of'>;

const perNode = (value: (node: NodeObservation, pass: LastPass, now: number) => number): Series => ({
  labels: ['node'],
  of: (pass, now) => pass.nodes.map((node) => [{ node: node.name }, value(node, pass, now)]),
});

const perRedis = (value: (redis: ServerView) => number): Series =>
  perNode(({ redis }) => (redis.state === 'answers' ? value(redis) : unknown));

const isPrimary = ({ name }: NodeObservation, { status }: LastPass): boolean =>
  name === status.currentPrimary;

const gauges: readonly GaugeSpec[] = [
  {
    name: 'understudy_group_condition',
    help: 'Condition of a group: 1 for True, 0 for False, -1 for Unknown',
    labels: ['condition'],
    of: ({ status: { conditions = [] } }) =>
      conditions.map(({ type, status }) => [
        { condition: type },
        status === 'True' ? 1 : status === 'False' ? 0 : -1,
      ]),
  },
  {
    name: 'understudy_epoch',
    help: 'Epoch of a group; every change of primary adds 1',
    labels: [],
    of: ({ status: { epoch = 0 } }) => [[{}, epoch]],
  },
  {
    name: 'understudy_last_pass_timestamp_seconds',
    help: 'When the controller last probed the group',
    labels: [],
    of: ({ at }, now) => [[{}, Math.round(Date.now() - (now - at)) / 1000]],
  },
  {
    name: 'understudy_lost_bytes',
    help: 'Bytes of writes that the last change of primary lost',
    labels: [],
    of: ({ status: { lastTransition } }) => [[{}, lastTransition?.lostBytes ?? 0]],
  },
  {
    name: 'understudy_redis_up',
    help: "Whether a node's Redis responds",
    ...perNode(({ redis }) => flag(redis.state === 'answers')),
  },
  {
    name: 'understudy_redis_role',
    help: "1 for the role that a node's Redis reports, otherwise 0",
    labels: ['node', 'role'],
    of: ({ nodes }) =>
      nodes.flatMap(({ name: node, redis }) =>
        ['primary', 'replica'].map(
          (role): Sample => [{ node, role }, flag(redis.state === 'answers' && redis.role === role)],
        ),
      ),
  },
  {
    name: 'understudy_replica_link_up',
    help: 'Whether a node replicates from the primary now; 1 for the primary itself',
    ...perNode((node, pass) => {
      const { redis } = node;
      if (isPrimary(node, pass)) return 1;
      return flag(redis.state === 'answers' && redis.role === 'replica' && redis.link === 'up');
    }),
  },
  {
    name: 'understudy_replica_lag_bytes',
    help: 'Bytes by which a node is behind the primary; NaN if unknown',
    ...perNode((node, pass) => {
      if (isPrimary(node, pass)) return 0;
      if (node.redis.state !== 'answers') return unknown;
      return pass.status.nodes?.find(({ name }) => name === node.name)?.lagBytes ?? unknown;
    }),
  },
  {
    name: 'understudy_replica_lag_seconds',
    help: 'Time since the primary passed the point that a node has reached; NaN if unknown',
    ...perNode((node, pass) => {
      if (isPrimary(node, pass)) return 0;
      return node.redis.state === 'answers' ? pass.lag.secondsBehind(node.redis.offset, pass.at) : unknown;
    }),
  },
  {
    name: 'understudy_replica_last_io_seconds',
    help: 'Seconds since a node last received data from its primary; 0 for the primary itself',
    ...perRedis((redis) => (redis.role === 'primary' ? 0 : (redis.lastIoSeconds ?? unknown))),
  },
  {
    name: 'understudy_redis_memory_used_bytes',
    help: "Memory used by a node's Redis",
    ...perRedis(({ usedMemoryBytes }) => usedMemoryBytes),
  },
  {
    name: 'understudy_redis_memory_max_bytes',
    help: 'The maxmemory of a Redis; 0: no limit',
    ...perRedis(({ maxMemoryBytes = 0 }) => maxMemoryBytes),
  },
  {
    name: 'understudy_host_up',
    help: "Whether a node's host responds; NaN if the node has neither ssh nor local",
    ...perNode(({ host }) => (host.state === 'none' ? unknown : flag(host.state === 'answers'))),
  },
  {
    name: 'understudy_lease_margin_seconds',
    help: "Seconds until a node's lease expires; NaN without a lease",
    ...perNode(({ name, host }, { heardAt, leaseSeconds }, now) => {
      const at = heardAt.get(name);
      const hasLease =
        host.state !== 'answers' || (host.lease !== undefined && host.lease.state !== 'absent');
      if (leaseSeconds === 0 || at === undefined || !hasLease) return unknown;
      return Math.max(0, leaseSeconds - (now - at) / 1000);
    }),
  },
  {
    name: 'understudy_program_running',
    help: 'Whether a program is running on a node',
    labels: ['node', 'unit'],
    of: ({ nodes, units, status }) =>
      nodes.flatMap(({ name: node }) =>
        units.map((unit): Sample => {
          const seen = status.nodes?.find(({ name }) => name === node)?.units ?? [];
          return [{ node, unit }, flag(seen.some(({ name, state }) => name === unit && state === 'running'))];
        }),
      ),
  },
  {
    name: 'understudy_heartbeat_age_seconds',
    help: "Seconds since a program's last observed heartbeat",
    labels: ['unit'],
    of: ({ heartbeats = {} }, now) =>
      Object.entries(heartbeats).map(([unit, { movedAt }]) => [
        { unit },
        Math.max(0, (now - movedAt) / 1000),
      ]),
  },
  {
    name: 'understudy_program_hangs',
    help: 'Recent restarts of a hung program; 0 once it has been healthy for a while',
    labels: ['unit'],
    of: ({ status: { heartbeats = [], hungUnits = [] } }) =>
      heartbeats.map(({ name: unit }) => [
        { unit },
        hungUnits.find(({ name }) => name === unit)?.restarts ?? 0,
      ]),
  },
  {
    name: 'understudy_notifications_waiting',
    help: 'Notifications not yet delivered to a sink',
    labels: ['sink'],
    of: ({ sinks, status: { notices } }) =>
      sinks.map((sink) => [{ sink }, (notices?.outbox ?? []).filter(({ to }) => to.includes(sink)).length]),
  },
];

/** Registers the per-group gauges. The set of series depends on the spec alone. */
export function addGroupGauges(registry: Registry, groups: ReadonlyMap<string, LastPass>): void {
  for (const { name, help, labels, of } of gauges) {
    const gauge = new Gauge({ name, help, labelNames: ['group', ...labels], registers: [registry] });
    const getEmptyMetric = gauge.get.bind(gauge);
    // Override `get`, because `set` would validate and hash the labels of every series, and keep them until
    // the next scrape.
    gauge.get = async () => {
      const metric = await getEmptyMetric();
      const tick = performance.now();
      for (const [group, pass] of groups)
        for (const [own, value] of of(pass, pass.at + tick - pass.notedAt))
          metric.values.push({ labels: { group, ...own }, value });
      return metric;
    };
  }
}

interface OffsetSample {
  readonly at: number;
  readonly offset: number;
}

/** Above this count, samples are thinned out: a replica may be down for days. */
const maxSamples = 120;

/** Lag in seconds: the time since the primary passed the replica's offset. Redis itself reports only bytes. */
export class LagClock {
  #replicationId = '';
  /** The primary's offset over time (ms), oldest first. */
  #samples: OffsetSample[] = [];

  /** Adds a sample of the primary. `slowest`: the offset of the replica that is furthest behind. */
  note(replicationId: string, sample: OffsetSample, slowest: number): void {
    if (replicationId !== this.#replicationId) this.#samples = [];
    this.#replicationId = replicationId;
    this.#samples.push(sample);
    // Drop the samples before the last one that every replica has passed.
    const firstNeeded = this.#samples.findLastIndex(({ offset }) => offset <= slowest);
    if (firstNeeded > 0) this.#samples.splice(0, firstNeeded);
    if (this.#samples.length > maxSamples)
      this.#samples = this.#samples.filter((_sample, at) => at < 2 || at % 2 === 0);
  }

  secondsBehind(offset: number, now: number): number {
    const firstAhead = this.#samples.find((sample) => sample.offset > offset);
    return firstAhead === undefined ? 0 : Math.max(0, now - firstAhead.at) / 1000;
  }
}
