import { Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { AbstractConnector } from 'ioredis';
import { presentedOn } from '../../tls/certificate-chain.ts';
import type { RedisNodeOptions } from '../options.ts';
import { lookupWith, type Resolution } from './host-names.ts';

interface Target extends Pick<RedisNodeOptions, 'host' | 'port' | 'membership'> {
  readonly secure: ConnectionOptions | undefined;
}

/** A TCP connection that can be reset, also when TLS runs over it: Node's TLS sockets cannot be reset. */
export class TcpSocket extends Socket {
  /** The certificates that the server has sent in the TLS handshake, even if they were refused. */
  presented: readonly Buffer[] = [];
  /** Where the address came from, if a node's host name was dialled. */
  resolution: Resolution | undefined;

  /**
   * Ends the connection now. A reset makes the kernel drop unsent data. After an ordinary close the kernel
   * would go on sending for minutes: a command from before a network failure would still arrive after it.
   */
  reset(): void {
    // libuv refuses to reset a connection that is already closing, and leaks it.
    if (this.connecting || this.writableEnded) this.destroy();
    else this.resetAndDestroy();
  }

  /** Called by resetAndDestroy. Must not wait for unsent bytes, since a hung server never reads them. */
  override destroySoon(): void {
    this.destroy();
  }
}

/** Makes ioredis connect over this socket. */
export function connectorOver(tcp: TcpSocket, { host, port, secure, membership }: Target) {
  return class TcpConnector extends AbstractConnector {
    constructor() {
      super(0);
    }

    override connect(): Promise<Socket> {
      const secured = secure && connectTls({ ...secure, socket: tcp });
      // Node's own listener closes the socket if it refuses a certificate.
      secured?.prependOnceListener('secure', () => {
        tcp.presented = presentedOn(secured);
      });
      this.stream = secured ?? tcp;
      // ioredis listens only for the first error. After a refused certificate there is a second one: a failed write.
      this.stream.on('error', () => undefined);
      const server = membership?.namedServerAt({ host, port });
      const lookup =
        server &&
        lookupWith(async () => {
          tcp.resolution = await server.resolve();
          return tcp.resolution.addresses;
        });
      tcp.connect({ host, port, lookup });
      return Promise.resolve(this.stream);
    }

    override disconnect(): void {
      tcp.reset();
    }
  };
}
