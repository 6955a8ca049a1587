import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { type Application, type Client, host, ignore, isPrimary } from './application.ts';

/** ioredis with its defaults, behind a proxy that acts on `role:master` one check late and closes no connection. */
export async function behindRoleCheck(application: Application): Promise<Client> {
  const { nodes, password } = application.site;
  const checks = nodes.map((port) => application.connect(port));
  let target = await application.askPrimary();
  let next = target;
  void application.repeat(1_000, async () => {
    const passed = await Promise.all(checks.map((node) => isPrimary(node).catch(ignore)));
    [target, next] = [next, nodes[passed.indexOf(true)] ?? next];
  });
  const proxy = createServer((socket) => pipeline(socket, connect(target, host), socket, ignore));
  await once(proxy.listen(0, host), 'listening');
  const client = new Redis({ host, port: (proxy.address() as AddressInfo).port, password }).on(
    'error',
    ignore,
  );
  application.onStop(() => client.disconnect());
  application.onStop(() => proxy.close());
  return { increment: (key) => client.incr(key) };
}

/** A client that starts its discovery over at an event. */
interface Restarting extends Client {
  discoveries(): number;
}

export async function failoverDetector(application: Application): Promise<Restarting> {
  const { name, password, sentinelPassword } = application.site;
  const sentinels = application.site.sentinels.map((port) => ({ host, port }));
  const client = new Redis({ name, password, sentinelPassword, sentinels, failoverDetector: true });
  let count = 0;
  client.on('error', ignore).on('connecting', () => count++);
  application.onStop(() => client.disconnect());
  return { increment: (key) => client.incr(key), discoveries: () => count };
}

export async function nodeRedis(application: Application): Promise<Restarting> {
  const { name, password, sentinelPassword, sentinels } = application.site;
  const client = createSentinel({
    name,
    sentinelRootNodes: sentinels.map((port) => ({ host, port })),
    nodeClientOptions: { password },
    sentinelClientOptions: { password: sentinelPassword },
  });
  const trace: string[] = [];
  client.on('error', ignore).setTracer(trace);
  application.onStop(() => client.destroy());
  await client.connect();
  return {
    increment: (key) => client.incr(key),
    discoveries: () => trace.filter((line) => line.includes('starting connect loop')).length,
  };
}
