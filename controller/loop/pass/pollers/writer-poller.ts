import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { isNoProgram } from '../../../../reconcilers/adopt/programs.ts';
import { type Observation, unitsOn } from '../../../../reconcilers/facts/observation.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { fewClients } from '../../../adapters/redis/client-list.ts';
import { Job, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';
import { RefusedWrites } from './refused-writes.ts';
import { type Writer, WriterSurvey } from './writer-survey.ts';

/** The time (ms) between two surveys of a server's clients. */
const surveyMs = 30_000;
/** A long CLIENT LIST costs Redis time, so each client beyond a few delays the next survey by this long (ms). */
const waitPerClientMs = 150;
/** A service stays reported for this long (ms) after a survey last saw it, since it may reconnect or restart. */
const keptMs = 300_000;

type Pass = Pick<PassContext, 'group' | 'status' | 'nodes' | 'seen'>;

/** When (ms) a survey of `server` last saw an unlisted service on `node`. */
interface Sighting {
  readonly unit: string;
  readonly seenAt: number;
  readonly node?: string;
  readonly server?: string;
}

interface Watched {
  readonly refusals: RefusedWrites;
  readonly survey: WriterSurvey;
  readonly job: Job<readonly Writer[]>;
}

/**
 * Looks for writers that will not follow the primary: services on the nodes that the spec does not list, and clients
 * that keep writing to a replica. It only reports them.
 */
export class WriterPoller implements Poller {
  readonly #lifetime: Lifetime;
  readonly #createdAt: number;
  #watched = new Map<string, Watched>();
  /** undefined before the first pass. */
  #sightings: readonly Sighting[] | undefined;

  constructor(lifetime: Lifetime) {
    this.#lifetime = lifetime;
    this.#createdAt = lifetime.clock.now();
  }

  take(pass: Pass): Pick<Observation, 'unlistedWriters' | 'writtenReplicas'> {
    const { seen, status } = pass;
    const now = this.#lifetime.clock.now();
    if (this.#watched.size !== seen.nodes.length || seen.nodes.some(({ name }) => !this.#watched.has(name)))
      this.#watched = new Map(seen.nodes.map(({ name }) => [name, this.#watch(name, status, now)]));
    const writtenReplicas = seen.nodes
      .filter(({ name, redis }) => this.#watched.get(name)?.refusals.note(redis, now))
      .map(({ name }) => name);
    const unlistedWriters = this.#unlistedWriters(pass, now);
    if (status.transition === undefined) this.#startSurveys(pass, now);
    return {
      ...(writtenReplicas.length > 0 && { writtenReplicas }),
      ...(unlistedWriters.length > 0 && { unlistedWriters }),
    };
  }

  #watch(node: string, status: Status, now: number): Watched {
    const isReported = subjectsOf(status, Reason.StandbyGetsWrites).includes(node);
    return (
      this.#watched.get(node) ?? {
        refusals: new RefusedWrites(isReported ? now : undefined),
        survey: new WriterSurvey(),
        job: new Job(this.#lifetime),
      }
    );
  }

  #startSurveys({ nodes, seen }: Pass, now: number): void {
    for (const { name, redis, host } of seen.nodes) {
      const [server, watched] = [nodes.get(name), this.#watched.get(name)];
      const canIdentify = host.state === 'answers' && server?.host?.clients !== undefined;
      if (!canIdentify || watched === undefined || redis.state !== 'answers') continue;
      const crowdMs = Math.max(0, (redis.clients ?? 0) - fewClients) * waitPerClientMs;
      if (now - this.#createdAt < crowdMs) continue;
      watched.job.every(surveyMs + crowdMs, () => {
        const probed = seen.nodes.flatMap((node) => {
          const ports = nodes.get(node.name);
          return ports === undefined ? [] : { ...node, ports };
        });
        return watched.survey.run(server, redis, probed);
      });
    }
  }

  /** Takes in the surveys that have ended. What an earlier controller reported counts as just seen, on no node. */
  #unlistedWriters({ group, status, seen }: Pass, now: number): NonNullable<Observation['unlistedWriters']> {
    this.#sightings ??= subjectsOf(status, Reason.ProgramNotListed).map((unit) => ({ unit, seenAt: now }));
    for (const [server, { job }] of this.#watched) {
      const writers = job.collect();
      if (writers === undefined) continue;
      // Only a newer survey of the same server ends a sighting, and a crowded server gets few.
      const isKept = (one: Sighting): boolean =>
        !writers.some(({ unit, node }) => unit === one.unit && node === (one.node ?? node)) &&
        (now - one.seenAt < keptMs || (one.server !== server && this.#watched.has(one.server ?? '')));
      const fresh = writers.map((writer) => ({ ...writer, server, seenAt: now }));
      this.#sightings = [...this.#sightings.filter(isKept), ...fresh];
    }
    if (this.#sightings.length === 0) return [];
    const known = knownUnits(group.spec, seen);
    this.#sightings = this.#sightings.filter(({ unit }) => !known.has(unit) && !isNoProgram(unit));
    return [...Map.groupBy(this.#sightings, ({ unit }) => unit)]
      .map(([unit, all]) => ({ unit, nodes: [...new Set(all.flatMap(({ node }) => node ?? []))].sort() }))
      .sort((one, other) => one.unit.localeCompare(other.unit));
  }
}

const subjectsOf = ({ findings = [] }: Status, reason: Reason): string[] =>
  findings.filter((one) => one.reason === reason).map(({ subject }) => subject);

/** The units that the spec names, and the jobs of its timers. */
const knownUnits = ({ units, redis }: FailoverGroupSpec, { nodes }: Observation): Set<string | undefined> =>
  new Set([
    redis.unit,
    ...units.flatMap(({ name, check }) => [name, check]),
    ...nodes.flatMap(({ host }) => unitsOn(host).map(({ job }) => job?.name)),
  ]);
