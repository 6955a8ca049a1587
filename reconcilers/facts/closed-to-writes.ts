import type { PrimaryView, ServerView } from './observation.ts';

/**
 * Makes a primary refuse all writes, even with a replica attached: it requires more replicas than any node has (redis.conf:
 * min-replicas-to-write). Not 1000, since a node's watch sets 1000 and undoes it when a replica connects
 * (deploy/understudy-node).
 */
export const closedToWrites = { 'min-replicas-to-write': '1001' } as const;

/** Only a start sets this value, so a server that has it has accepted no write since then (deploy/node/start/hooks.sh). */
export const closedAtStart = { 'min-replicas-to-write': '1002' } as const;

export const isClosedSinceStart = ({ config }: ServerView): boolean =>
  config['min-replicas-to-write'] === closedAtStart['min-replicas-to-write'] &&
  // That turns the fence off.
  config['min-replicas-max-lag'] !== '0';

export function isClosedToWrites({ config }: ServerView): boolean {
  return Number(config['min-replicas-to-write'] ?? 0) >= Number(closedToWrites['min-replicas-to-write']);
}

/** Whether the primary refuses writes when no replica acknowledges them (redis.conf: min-replicas-to-write 1 or more). */
export function refusesAlone({ config }: PrimaryView): boolean {
  return Number(config['min-replicas-to-write'] ?? 0) >= 1;
}

/** Whether its watchdog, its start or the controller has closed it. */
export const refusesAll = ({ config }: PrimaryView): boolean =>
  Number(config['min-replicas-to-write']) >= 1000;
