import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';

/** A proxy that can turn new replicas away, while the controller and clients pass. */
export class ReplicationGate {
  isOpen = true;
  readonly #server: Server;

  constructor(port: number) {
    this.#server = createServer({ noDelay: true }, (client) => {
      const redis = connect({ port, host: '127.0.0.1', noDelay: true });
      client.on('data', (chunk) => {
        if (!this.isOpen && chunk.includes('listening-port')) client.destroy();
      });
      for (const [from, to] of [
        [client, redis],
        [redis, client],
      ] as const)
        from
          .on('error', () => to.destroy())
          .on('close', () => to.end())
          .pipe(to);
    });
  }

  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
  }
}
