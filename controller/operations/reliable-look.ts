import type { GroupAccess } from '../ports/group-access.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import type { Look } from '../render/look.ts';
import { lookOnce } from './look.ts';

/**
 * Probes the nodes. Throws UnderstudyError if a remote controller reaches a node that the caller does not: a firewall
 * must not look like an outage.
 */
export async function reliableLook(access: GroupAccess, probe: typeof lookOnce = lookOnce): Promise<Look> {
  const look = await probe(access);
  const hidden = access.isRemote === true && isRecordCurrent(look) ? hiddenNodes(look) : [];
  if (hidden.length === 0) return look;
  const message = `This machine cannot reach ${hidden.join(', ')}, although the controller can. Probing needs access to the Redis and SSH ports of the nodes.`;
  throw new UnderstudyError('NotSupported', message);
}

/** A controller that works on the group has a connection to every Redis. */
const isRecordCurrent = ({ controllerRunning, controllers, situation }: Look): boolean =>
  controllerRunning &&
  (controllers.length > 0 || situation.observation.nodes.every(({ redis }) => redis.state !== 'answers'));

function hiddenNodes({ situation, recorded }: Look): string[] {
  return situation.observation.nodes.flatMap(({ name, redis, host }) => {
    const known = recorded.nodes?.find((node) => node.name === name);
    const isRedisHidden = known?.reachable === true && redis.state !== 'answers';
    const isHostHidden = known?.units !== undefined && host.state !== 'answers' && host.state !== 'none';
    return isRedisHidden || isHostHidden ? [name] : [];
  });
}
