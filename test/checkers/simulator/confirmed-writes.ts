import type { Data, Segment } from '../../support/node/history.ts';
import { commonEnd } from '../../support/node/history.ts';
import type { Bench } from './bench.ts';
import { conditionOf } from './rest.ts';

/** Faults of one process, machine or link. */
const failures: readonly string[] = [
  'crash',
  'wipe',
  'restart',
  'stop',
  'hang',
  'block',
  'script',
  'power',
  'hibernate',
  'loseTail',
  'dieAhead',
  'dieYoung',
  'unplug',
  'cutRedis',
  'cutHost',
  'cutPeers',
  'kill',
  'isolate',
  'freezeMachine',
  'killController',
  'cutDatabase',
  'databaseDown',
  'databaseSlow',
];
/** Events that may accompany a single failure. */
const harmless: readonly string[] = ['lag', 'failedSave', 'request', 'leadFrom', 'backUpDatabase'];

/**
 * The rule `confirmed`: a write that reached a replica, as WAIT 1 confirms, survives any single failure. An episode lasts from
 * one healthy state to the next. If it had at most one failure, the primary must then hold every such write.
 */
export class ConfirmedWrites {
  readonly #bench: Bench;
  readonly #confirmed = new Map<Segment, Data>();
  #failures = Number.POSITIVE_INFINITY;

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** To be called before each fault. `isMended`: no earlier fault is still in effect. */
  beforeFault(kind: string, isMended: boolean): void {
    if (isMended) this.closeEpisode();
    this.settled();
    if (!harmless.includes(kind)) this.#failures += failures.includes(kind) ? 1 : 2;
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    if (this.#failures > 1) return;
    for (const { role, link, data } of this.#bench.stage.servers.values())
      if (
        role === 'replica' &&
        link === 'up' &&
        data.offset > (this.#confirmed.get(data.segment)?.offset ?? 0)
      )
        this.#confirmed.set(data.segment, data);
  }

  /** Checks the episode and begins the next one, if the group is healthy. */
  closeEpisode(): void {
    const { stage, store, tally, accuse } = this.#bench;
    // The guarantee needs the resync guard: without it, a primary that restarts may wipe its replica.
    if (stage.options.isUnguarded === true || !isHealthy(this.#bench)) return;
    const primary = stage.server(store.status.currentPrimary ?? '');
    if (this.#failures === 1) tally.singleFailures += 1;
    for (const data of this.#failures > 1 ? [] : this.#confirmed.values()) {
      const kept = commonEnd(data, primary.data);
      const lost = data.offset - kept - stage.log.pingsAfter(data, kept);
      if (lost > 0)
        accuse(
          'confirmed',
          `after a single failure, ${primary.name} lacks ${lost} bytes that a replica confirmed`,
        );
    }
    this.#confirmed.clear();
    this.#failures = 0;
  }
}

/**
 * Every server runs in its saved role, the controller has recorded that, and no machine is shutting down. Failovers may be
 * manual.
 */
function isHealthy({ stage, store }: Bench): boolean {
  const { currentPrimary, primaryReplicationId, transition } = store.status;
  if (transition !== undefined || conditionOf(store, 'ReplicaInSync')?.status !== 'True') return false;
  if ([...stage.machines.values()].some(({ leaving }) => leaving !== undefined)) return false;
  return [...stage.servers.values()].every(({ name, process, role, of, link, savedRole, data }) => {
    const isInPlace = name === currentPrimary ? role === 'primary' : of === currentPrimary && link === 'up';
    return (
      isInPlace && process === 'running' && savedRole.of === of && data.segment.id === primaryReplicationId
    );
  });
}
