import type { NodeFacts } from '../group-facts.ts';

/**
 * Whether Redis is a unit on the controller's own machine that was never started since that booted. No systemd does that
 * there: the controller does (spec.nodes[].local).
 */
export function isNeverStarted({ spec, redis, host }: Pick<NodeFacts, 'spec' | 'redis' | 'host'>): boolean {
  const unit = host.state === 'answers' ? host.redisUnit : undefined;
  if (spec?.local === undefined || redis.state !== 'refused' || unit === undefined) return false;
  return unit.state === 'stopped' && unit.result === 'success' && unit.endedSeconds === undefined;
}
