import { setTimeout as delay } from 'node:timers/promises';
import type { Endpoint } from '../../../../controller/ports/redis-node.ts';
import { allowances } from '../../excuses/allowances.ts';
import { Failure, Line } from './line.ts';
import type { SideName } from './oracle.ts';
import { clientAddress, groupName, proxyEndpoint, sentinelEndpoint, type TwinStage } from './twin-stage.ts';

/** A way to find the primary of one side. */
export interface Route {
  readonly side: SideName;
  readonly name: 'direct' | 'Sentinel' | 'HAProxy';
  readonly find: () => Promise<Endpoint>;
}

/** Like a library, it waits while the port is closed, as it is during a restart of the controller. */
async function askSentinel(): Promise<Endpoint> {
  const { boundMs } = allowances['sentinel-port-closed'];
  for (const deadline = performance.now() + boundMs; performance.now() < deadline; await delay(100)) {
    const line = new Line({ ...sentinelEndpoint, localAddress: clientAddress });
    const reply = await line
      .call('SENTINEL', 'get-master-addr-by-name', groupName)
      .catch((error: Error) => error);
    const wasClosed = line.isClosed;
    line.close();
    if (Array.isArray(reply)) return { host: String(reply[0]), port: Number(reply[1]) };
    if (!wasClosed) throw new Failure('no primary named');
  }
  throw new Failure('no Sentinel port');
}

export const routesOf = (stage: TwinStage): Route[] => [
  ...stage.sides.map(
    ({ name, primary }): Route => ({ side: name, name: 'direct', find: async () => stage.endpoint(primary) }),
  ),
  { side: 'managed', name: 'Sentinel', find: askSentinel },
  { side: 'managed', name: 'HAProxy', find: async () => proxyEndpoint },
];
