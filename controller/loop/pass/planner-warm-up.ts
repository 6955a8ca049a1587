import type { NodeObservation } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { type Decision, reconcile } from '../../../reconcilers/reconcile.ts';
import { attempt } from '../../ports/error-code.ts';

/** V8 discards the bytecode of functions that have not run for a while, so the warm-up is repeated this often (ms). */
const intervalMs = 30_000;

/**
 * Keeps the failover code compiled: plans a simulated failover now and then, and discards the plan. V8 compiles a
 * function at its first call, which would otherwise happen while clients wait. One warm-up serves all groups.
 */
export class PlannerWarmUp {
  #dueAt = Number.NEGATIVE_INFINITY;

  /**
   * Call after every decision. If a warm-up is due and the group is idle, runs it and returns the simulated decision.
   */
  after({ verdict, actions, status }: Decision, situation: Situation): Decision | undefined {
    const { now, observation } = situation;
    if (now < this.#dueAt || actions.length > 0 || !verdict.settled) return undefined;
    if (status.nodes?.some(({ inSync }) => inSync === true) !== true) return undefined;
    this.#dueAt = now + intervalMs;
    const nodes = observation.nodes.map(withCrashedPrimary);
    // An error in the simulation must not fail the real pass.
    return attempt(() => reconcile({ ...situation, observation: { ...observation, nodes } }));
  }
}

function withCrashedPrimary(node: NodeObservation): NodeObservation {
  const { redis, host } = node;
  if (redis.state !== 'answers') return node;
  if (redis.role === 'replica') return { ...node, redis: { ...redis, link: 'down', linkDownSeconds: 0 } };
  const crashed =
    host.state === 'answers' && host.redisUnit !== undefined
      ? { ...host, redisUnit: { ...host.redisUnit, state: 'failed' as const, result: 'signal' } }
      : host;
  return { ...node, redis: { state: 'refused' }, host: crashed };
}
