import type { NodeObservation } from '../../reconcilers/facts/observation.ts';
import type { Clock } from '../ports/clock.ts';
import type { GroupNode } from '../ports/group-nodes.ts';
import { SavedAdmissions } from './saved-admissions.ts';

/** How often (ms) each host is asked. */
const askAgainMs = 60_000;

/**
 * Asks the hosts which roles their Redis servers would have after a restart. A person may have changed roles while no
 * controller ran, and tools such as Ansible put an older redis.conf back. No look waits for the answer: it goes with the
 * next one. The same answer shows admissions on disk.
 */
export class ConfigFileRoles {
  readonly #clock: Clock;
  readonly #admissions: SavedAdmissions;
  readonly #askedAt = new Map<string, number>();
  readonly #answers = new Map<string, Pick<NodeObservation, 'startsAs'>>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#admissions = new SavedAdmissions(clock);
  }

  /** What the node's host has answered since the last look. Asks again when it is time. */
  take(
    node: GroupNode,
    { redis }: Pick<NodeObservation, 'redis'>,
  ): Partial<Pick<NodeObservation, 'startsAs' | 'redis'>> {
    const { name, host } = node;
    const now = this.#clock.now();
    const isDue = now - (this.#askedAt.get(name) ?? Number.NEGATIVE_INFINITY) >= askAgainMs;
    const answer = this.#answers.get(name) ?? {};
    this.#answers.delete(name);
    const file = isDue && redis.state === 'answers' ? redis.configFile : undefined;
    if (file !== undefined) this.#askedAt.set(name, now);
    const reading = file === undefined ? undefined : host?.roleAtStart?.(file);
    void reading?.then((start) => start && this.#answers.set(name, { startsAs: start.replicaOf }));
    const view = this.#admissions.take(node, redis, reading);
    return view === redis ? answer : { ...answer, redis: view };
  }
}
