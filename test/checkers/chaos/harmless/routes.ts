import type { Endpoint } from '../../../../controller/ports/redis-node.ts';
import { allowances } from '../../excuses/allowances.ts';
import { disconnected, Failure, Line } from './line.ts';
import type { SideName } from './oracle.ts';
import { clientAddress, groupName, proxyEndpoint, sentinelEndpoint, type TwinStage } from './twin-stage.ts';

/** A way to find the primary of one side. */
export interface Route {
  readonly side: SideName;
  readonly name: 'direct' | 'Sentinel' | 'HAProxy';
  readonly find: () => Promise<Endpoint>;
}

/** A refused connection is an error, also while the controller restarts. */
async function askSentinel(repeats: number = allowances['sentinel-query-cut'].times): Promise<Endpoint> {
  const line = new Line({ ...sentinelEndpoint, localAddress: clientAddress });
  const reply = await line
    .call('SENTINEL', 'get-master-addr-by-name', groupName)
    .catch((error: Error) => error);
  line.close();
  if (Array.isArray(reply)) return { host: String(reply[0]), port: Number(reply[1]) };
  if (!line.wasOpen) throw new Failure('no Sentinel port');
  if (!(reply instanceof Error) || reply.message !== disconnected) throw new Failure('no primary named');
  if (repeats === 0) throw new Failure('Sentinel query cut');
  return askSentinel(repeats - 1);
}

/** A fixed address cannot follow a requested move, so the group's direct clients ask the Sentinel port while `isOutbound`. */
export const routesOf = (stage: TwinStage, isAway: () => boolean): Route[] => [
  ...stage.sides.map(
    ({ name: side, primary }): Route => ({
      side,
      name: 'direct',
      find: async () => (side === 'managed' && isAway() ? askSentinel() : stage.endpoint(primary)),
    }),
  ),
  { side: 'managed', name: 'Sentinel', find: () => askSentinel() },
  { side: 'managed', name: 'HAProxy', find: async () => proxyEndpoint },
];
