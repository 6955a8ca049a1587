import type { PrimaryView, ServerView } from './observation.ts';

/** An isolated primary refuses writes after this long (redis.conf: min-replicas-max-lag). */
export const maxLagSeconds = 3;

/** With a lag of 0, Redis ignores min-replicas-to-write (redis.conf). */
export const dormantFence = { 'min-replicas-max-lag': '0' } as const;
export const awakeFence = { 'min-replicas-max-lag': String(maxLagSeconds) } as const;

/**
 * Makes a primary refuse all writes, even with a replica attached: it requires more replicas than any node has (redis.conf:
 * min-replicas-to-write). Not 1000, since a node's watch sets 1000 and undoes it when a replica connects
 * (deploy/understudy-node).
 */
export const closedToWrites = { 'min-replicas-to-write': '1001', ...awakeFence } as const;

/** Only a start sets this value, so a server that has it has accepted no write since then (deploy/node/start/hooks.sh). */
// safeguard: closed-start
export const closedAtStart = { 'min-replicas-to-write': '1002' } as const;

type Configured = Pick<ServerView, 'config'>;

export const isDormant = ({ config }: Configured): boolean =>
  config['min-replicas-max-lag'] === dormantFence['min-replicas-max-lag'];

/** Whether the write fence is set, be it awake or dormant. */
export const hasWriteFence = ({ config }: Configured): boolean =>
  Number(config['min-replicas-to-write'] ?? 0) >= 1;

/** How many replicas must acknowledge right now for a primary to accept a write. */
export const requiredReplicas = (view: Configured): number =>
  isDormant(view) ? 0 : Number(view.config['min-replicas-to-write'] ?? 0);

export const isClosedSinceStart = (view: ServerView): boolean =>
  requiredReplicas(view) === Number(closedAtStart['min-replicas-to-write']);

export const isClosedToWrites = (view: ServerView): boolean =>
  requiredReplicas(view) >= Number(closedToWrites['min-replicas-to-write']);

/** Whether the primary refuses writes when no replica acknowledges them. */
export const refusesAlone = (view: PrimaryView): boolean => requiredReplicas(view) >= 1;

/** Whether its watchdog, its start or the controller has closed it. */
export const refusesAll = (view: PrimaryView): boolean => requiredReplicas(view) >= 1000;
