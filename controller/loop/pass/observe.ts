import type {
  HostView,
  NodeObservation,
  Observation,
  RedisView,
} from '../../../reconcilers/facts/observation.ts';
import { absentMs } from '../../../reconcilers/facts/time/observed-time.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { LeaseOptions } from '../../ports/host.ts';
import type { ConfigFileRoles } from './config-file-roles.ts';
import type { PathProbes } from './path-probes.ts';

/**
 * How long (ms) a probe waits for a Redis or host that was unreachable last time, so that it does not delay the others.
 */
const unreachableGraceMs = 20;

/**
 * Every Nth probe rereads the settings, on all nodes at once so that they can be compared. The others may reuse them.
 */
const fullProbeEvery = 5;

/**
 * A probe is stale if this process was frozen for over `absence` ms, or if it has a timeout and took over `timeout` ms.
 */
const staleAfterMs = { absence: 1_500, timeout: 5_000 };
const maxAttempts = 3;

export class Observer {
  /** Called when an unreachable Redis or host answers after the probe has stopped waiting for it. */
  onLateAnswer: () => void = () => undefined;
  readonly #clock: Clock;
  readonly #files: ConfigFileRoles | undefined;
  readonly #paths: PathProbes | undefined;
  #probeCount = 0;
  readonly #probes = new Map<string, Probe<{ readonly state: string }>>();

  /** `files` reads each redis.conf, and `paths` tests stalled links. Callers that probe only once omit both. */
  constructor(clock: Clock, files?: ConfigFileRoles, paths?: PathProbes) {
    this.#clock = clock;
    this.#files = files;
    this.#paths = paths;
  }

  /**
   * Probes all nodes, and renews the given `leases`. A freeze of this process (an "absence") makes answers
   * stale, and can make a healthy node time out. The probe is then repeated. The result, with its `askedAt`,
   * is that of the last attempt.
   */
  async observe(
    nodes: Iterable<GroupNode>,
    leases: ReadonlyMap<string, LeaseOptions> = new Map(),
  ): Promise<Observation> {
    const all = [...nodes];
    for (let attempt = 1; ; attempt += 1) {
      // Called for its side effect: it closes the record of a freeze that came before this probe.
      this.#clock.absences?.();
      const now = this.#clock.now();
      // A request that is pending from an earlier probe may answer this one, so freezes count from its start.
      const since = Math.min(now, ...Array.from(this.#probes.values(), (probe) => probe.pendingSince ?? now));
      const seen = await this.#observeOnce(all, leases);
      const absences = this.#clock.absences?.() ?? [];
      const hasTimeout = seen.nodes.some(
        ({ redis, host }) => redis.state === 'silent' || host.state === 'silent',
      );
      const isTimeoutLate = hasTimeout && this.#clock.now() - now > staleAfterMs.timeout;
      const isStale = isTimeoutLate || absentMs(absences, since, Infinity) > staleAfterMs.absence;
      // After a timeout during a freeze, repeat with the full timeout for every node, not `unreachableGraceMs`.
      if (attempt === 1 && hasTimeout && absentMs(absences, now, Infinity) > 0)
        for (const probe of this.#probes.values()) probe.wasUnreachable = false;
      else if (!isStale || attempt === maxAttempts)
        return absences.length === 0 ? seen : { ...seen, absences };
    }
  }

  /** Makes the next probe a full one, without cached values. */
  forget(): void {
    this.#probeCount = 0;
  }

  async #observeOnce(
    all: readonly GroupNode[],
    leases: ReadonlyMap<string, LeaseOptions>,
  ): Promise<Observation> {
    const begunAt = this.#clock.now();
    const mayRecall = this.#probeCount % fullProbeEvery !== 0;
    this.#probeCount += 1;
    const probes = all.map((node) => this.#probeNode(node, { mayRecall, lease: leases.get(node.name) }));
    const askedAt = this.#clock.now();
    const seen = await Promise.all(probes);
    return { begunAt, askedAt, nodes: markDuplicates(this.#paths?.take(all, seen) ?? seen) };
  }

  async #probeNode(
    node: GroupNode,
    { mayRecall, lease }: { readonly mayRecall: boolean; readonly lease: LeaseOptions | undefined },
  ): Promise<NodeObservation> {
    const { name, host, hasController } = node;
    const noHost: HostView = { state: 'none' };
    const timed = (redis: RedisView) => ({ redis, redisAt: this.#clock.now() });
    const [{ redis, redisAt }, machine] = await Promise.all([
      this.#probe<RedisView>(`${name}/redis`, () => node.redis.observe(mayRecall)).then(timed),
      host === undefined ? noHost : this.#probe<HostView>(`${name}/host`, () => host.observe(lease)),
    ]);
    const runId = redis.state === 'answers' ? redis.runId : undefined;
    return {
      name,
      redis,
      redisAt,
      host: machine,
      ...(hasController === true && { hasController }),
      ...(node.pulled && { pulled: node.pulled.view(runId) }),
      ...(node.isDnsUnreachable?.() === true && { isDnsUnreachable: true }),
      ...this.#files?.take(node, { redis }),
    };
  }

  async #probe<T extends { readonly state: string }>(
    key: string,
    begin: () => Promise<T>,
  ): Promise<T | { state: 'silent' }> {
    const known = this.#probes.get(key) as Probe<T> | undefined;
    const probe = known ?? new Probe<T>();
    if (known === undefined) this.#probes.set(key, probe);
    const answer = probe.ask(begin, this.#clock.now());
    if (!probe.wasUnreachable) return answer;
    const grace = this.#clock.sleep(unreachableGraceMs).then(() => probe.unreachableView);
    const first = await Promise.race([answer, grace]);
    if (first.state === 'silent') void answer.then(({ state }) => state !== 'silent' && this.onLateAnswer());
    return first;
  }
}

/**
 * Marks a node as unusable if an earlier node has the same `run_id`. Two addresses may lead to one server, such as a
 * node's own and a virtual IP. As a replica of the first node, it would replicate from itself and refuse writes.
 */
function markDuplicates(nodes: readonly NodeObservation[]): readonly NodeObservation[] {
  return nodes.map((node) => {
    const { redis } = node;
    if (redis.state !== 'answers') return node;
    const first =
      nodes.find((one) => one.redis.state === 'answers' && one.redis.runId === redis.runId) ?? node;
    if (first === node) return node;
    const detail = `it is the same server as ${first.name}`;
    return { ...node, redis: { state: 'unusable', detail, sameServerAs: first.name } };
  });
}

/** Probes one Redis or host. Only one request runs at a time, and a late answer goes to the next caller too. */
class Probe<T extends { readonly state: string }> {
  wasUnreachable = false;
  /** The last result that was unreachable, with its cause. */
  unreachableView: T | { state: 'silent' } = { state: 'silent' };
  #pending: Promise<T> | undefined;
  pendingSince: number | undefined;

  ask(begin: () => Promise<T>, now: number): Promise<T> {
    this.pendingSince ??= now;
    this.#pending ??= begin().then((view) => {
      this.#pending = undefined;
      this.pendingSince = undefined;
      this.wasUnreachable = view.state === 'silent';
      if (this.wasUnreachable) this.unreachableView = view;
      return view;
    });
    return this.#pending;
  }
}
