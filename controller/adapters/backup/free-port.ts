import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { codeOf } from '../../ports/error-code.ts';

/**
 * The range ends below the kernel's ephemeral ports, which an outgoing connection could take while the server starts.
 */
const [firstPort, endPort] = [10_000, 32_768];

/**
 * Returns a TCP port that is free on `host` now. Another process may take it before it is used, but that is unlikely.
 */
export async function freePort(host = '127.0.0.1'): Promise<number> {
  for (;;) {
    const port = randomInt(firstPort, endPort);
    const server = createServer().listen(port, host);
    try {
      await once(server, 'listening');
    } catch (cause) {
      if (codeOf(cause) === 'EADDRINUSE') continue;
      throw cause;
    }
    server.close();
    await once(server, 'close');
    return port;
  }
}
