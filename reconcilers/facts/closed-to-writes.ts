/** Defines and reads the write fence: the `min-replicas-*` settings with which a primary is made to refuse writes. */
import { acknowledging, type PrimaryView, type ServerView } from './observation.ts';

/** An isolated primary refuses writes after this long (redis.conf: min-replicas-max-lag). */
export const maxLagSeconds = 3;

/**
 * How long (ms) a primary with a write fence can still accept writes after its last contact with a replica.
 * Redis counts the lag in whole seconds, and checks it once a second.
 */
export const fenceDelayMs = (maxLagSeconds + 2) * 1000;

/**
 * A dormant fence has no effect: with a lag of 0, Redis ignores `min-replicas-to-write`. An awake fence is enforced.
 */
export const dormantFence = { 'min-replicas-max-lag': '0' } as const;
export const awakeFence = { 'min-replicas-max-lag': String(maxLagSeconds) } as const;

export const fenceSetting = 'min-replicas-to-write';

/**
 * The write fence's values (docs/design/fencing.md#write-fencing). A closed primary requires more replicas than any
 * node has, so it refuses all writes. The value says who closed it. deploy/node/start/fence.sh has the same table.
 */
export const fenceValues = {
  off: '0',
  /** Refuses writes that no replica acknowledges. */
  fenced: '1',
  /** Set by the node's watchdog, which also lifts it again. */
  closedByWatchdog: '1000',
  closedByController: '1001',
  /** Only a start sets this value, so a server that has it has accepted no write since then. */
  closedAtStart: '1002',
} as const;

type FenceName = keyof typeof fenceValues;

/** Returns the key of `fenceValues` for a `min-replicas-to-write` value, or undefined for any other value. */
export const fenceNamed = (value: string | number | undefined): FenceName | undefined =>
  (Object.keys(fenceValues) as FenceName[]).find((name) => fenceValues[name] === String(value));

export const fenceOff = { [fenceSetting]: fenceValues.off } as const;
export const closedToWrites = { [fenceSetting]: fenceValues.closedByController, ...awakeFence } as const;
// safeguard: closed-start
export const closedAtStart = { [fenceSetting]: fenceValues.closedAtStart } as const;

type WithConfig = Pick<ServerView, 'config'>;

export const isDormant = ({ config }: WithConfig): boolean =>
  config['min-replicas-max-lag'] === dormantFence['min-replicas-max-lag'];

/** The value of `min-replicas-to-write`, even if the fence is dormant. `requiredReplicas` gives what Redis enforces. */
export const configuredReplicas = ({ config }: WithConfig): number => Number(config[fenceSetting] ?? 0);

export const hasWriteFence = (view: WithConfig): boolean => configuredReplicas(view) > 0;

/** How many replicas must acknowledge right now for a primary to accept a write. */
export const requiredReplicas = (view: WithConfig): number =>
  isDormant(view) ? 0 : configuredReplicas(view);

/** Whether fewer replicas are attached than the write fence requires, however recently they have acknowledged. */
export const hasTooFewReplicas = (view: PrimaryView): boolean =>
  view.replicas.length < requiredReplicas(view);

const isAtLeast = (fence: FenceName, view: WithConfig): boolean =>
  requiredReplicas(view) >= Number(fenceValues[fence]);

export const isClosedSinceStart = (view: ServerView): boolean =>
  fenceNamed(requiredReplicas(view)) === 'closedAtStart';

/**
 * True if the controller or a start closed it. Unlike `refusesAll`, this excludes the watchdog, which may reopen it.
 */
export const isClosedToWrites = (view: ServerView): boolean => isAtLeast('closedByController', view);

/** Whether the primary is set to refuse writes that no replica acknowledges. A dormant fence does not count. */
export const refusesAlone = (view: PrimaryView): boolean => isAtLeast('fenced', view);

/** True if the primary refuses all writes, whether it was closed by the watchdog, by the controller or at its start. */
export const refusesAll = (view: PrimaryView): boolean => isAtLeast('closedByWatchdog', view);

/** True for a primary that refuses writes right now, because too few replicas acknowledge them. */
export const isFenced = (view: ServerView | undefined): boolean =>
  view?.role === 'primary' && acknowledging(view, maxLagSeconds) < requiredReplicas(view);
