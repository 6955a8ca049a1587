import { say } from '../../reconcilers/facts/advice.ts';
import type { Observation } from '../../reconcilers/facts/observation.ts';
import type { ControllerAdvice } from '../ports/group-access.ts';
import { type ControllerConnection, isLive } from '../ports/presence.ts';

type Connections = readonly ControllerConnection[];

/** Far more than `expiredSeconds`, so that a busy machine causes no false alarm. */
const stuckSeconds = 30;

/** The live controllers' addresses, from the node that most are connected to: each keeps a connection to every node. */
export function addressesOf(byNode: readonly Connections[], { nodes }: Observation): readonly string[] {
  const lists = byNode.map((connections) => connections.filter(isLive).map(({ address }) => address));
  const longest = lists.reduce((most, list) => (list.length > most.length ? list : most), []);
  // One controller has a connection for each node, and two nodes may have led it to one server.
  const isDoubled = nodes.some(({ redis }) => redis.state === 'unusable' && redis.sameServerAs !== undefined);
  return isDoubled ? longest.slice(0, 1) : longest;
}

/** A frozen controller keeps its lock and its connections. Only their idle time gives it away. */
export function adviceIfStuck(
  { restart }: ControllerAdvice,
  connections: Connections,
): ControllerAdvice | undefined {
  if (restart === undefined || connections.length === 0) return undefined;
  const idle = Math.min(...connections.map(({ idleSeconds }) => idleSeconds));
  return idle >= stuckSeconds
    ? {
        absent: 'The controller is stuck',
        start: say`It has not contacted Redis for ${String(idle)} s. ${restart}`,
      }
    : undefined;
}
