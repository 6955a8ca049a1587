import { FaultProxy } from '../network/fault-proxy.ts';
import { type RedisPair, startPair } from './redis-pair.ts';
import type { RedisServer, RedisServerOptions } from './redis-server.ts';

/**
 * Two servers that are a round trip away from each other and from their manager. A client that uses a server's own port
 * is beside it. Proxies add the delay, so TCP's handshake and slow start cost nothing.
 */
export async function startDistantPair(
  roundTripMs: number,
  options: RedisServerOptions = {},
): Promise<RedisPair> {
  const pair = await startPair(options);
  const { primary, replica } = pair;
  const [first, second] = [await proxyFor(primary, roundTripMs), await proxyFor(replica, roundTripMs)];
  await replica.call('REPLICAOF', primary.host, first.port);
  await replica.untilLinked();
  return {
    ...pair,
    routeTo: (server) => ({ host: server.host, port: (server === primary ? first : second).port }),
    stop: () => {
      for (const proxy of [first, second]) proxy.stop();
      return pair.stop();
    },
  };
}

async function proxyFor(server: RedisServer, roundTripMs: number): Promise<FaultProxy> {
  const proxy = await FaultProxy.start(server.port, {
    onConnection: (connection) => connection.is({ cut: false, delayMs: roundTripMs / 2 }),
  });
  server.onKill = () => proxy.stopListening();
  await server.call('CONFIG', 'SET', 'replica-announce-port', proxy.port);
  return proxy;
}
