import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { until } from '../../../support/redis/until.ts';

/** A webhook that accepts every notification. */
export async function webhook(context: TestContext) {
  const bodies: string[] = [];
  const server = createServer(async (request, response) => {
    bodies.push(await text(request).catch(() => ''));
    response.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  context.after(() => server.close().closeAllConnections());
  const count = (pattern: RegExp): number => bodies.filter((body) => pattern.test(body)).length;
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    count,
    gets: (pattern: RegExp) =>
      until(`a notification with ${pattern}`, async () => count(pattern) > 0, { timeoutMs: 90_000 }),
  };
}
