import { type HostView, type NodeObservation, type RedisView, redisUnitOn } from './observation.ts';

/** Why a Redis cannot be used, as text that follows the node's name: 'does not answer'. */
export function redisProblem(redis: RedisView): string {
  if (redis.state === 'refused')
    return `has no running Redis: ${redis.byUnit === true ? 'its unit is not active' : 'nothing listens on its port'}`;
  if (redis.state === 'unusable' && redis.sameServerAs !== undefined)
    return `has the address of ${redis.sameServerAs}'s Redis: fix its redis.host and redis.port in spec.nodes`;
  const why = 'detail' in redis && redis.detail !== undefined ? ` (${redis.detail})` : '';
  return `${problems[redis.state]}${why}`;
}

/** The same for a Redis that is known to run. */
export const runningRedisProblem = (redis: RedisView): string =>
  redis.state === 'refused' ? 'refuses connections to its port' : redisProblem(redis);

type Witnesses = Pick<NodeObservation, 'redis' | 'host'>;

const isRunning = ({ host }: Witnesses): boolean => redisUnitOn(host)?.state === 'running';

/** Chooses between the two by what the node's host reports. */
export const nodeProblem = (node: Witnesses): string =>
  isRunning(node) ? runningRedisProblem(node.redis) : redisProblem(node.redis);

const problems: Readonly<Record<Exclude<RedisView['state'], 'refused'>, string>> = {
  answers: 'answers',
  silent: 'does not answer',
  loading: 'is still loading its data',
  busy: 'is blocked by a script',
  unauthorised: "refuses the group's password",
  unusable: 'cannot be used',
};

/** Advice for a `nodeProblem`. Only a closed port shows that no Redis runs, unless its host reports one. */
export function redisFix(node: Witnesses): string {
  const { redis } = node;
  if ('isForeign' in redis) return 'Fix its address in the spec.';
  return fixes[redis.state === 'refused' && isRunning(node) ? 'silent' : redis.state] ?? '';
}

const fixes: Readonly<Partial<Record<RedisView['state'], string>>> = {
  refused: 'Start Redis there, or fix its address in the spec.',
  silent: 'Its Redis may be running: check its machine, the network, and its address and TLS in the spec.',
  unauthorised: 'Fix the password in the spec or on that node.',
};

/** Why a node's host gives no information. A host that refuses the login needs another fix than an unreachable one. */
export function hostProblem(node: string, host: HostView): string {
  if (host.state === 'unusable')
    return `${node}'s host answers, but cannot be used (see HostUnusable in status)`;
  return host.state === 'none' ? `${node} has no ssh in the spec` : `${node}'s host does not answer`;
}
