import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls';
import type { Certificate } from '../../ports/certificate.ts';
import { limitConnections } from '../clients/connection-limit.ts';
import { closeGracefully, type Listen, listenOn } from '../clients/listening.ts';

/** More connections than all programs of a group need. Each costs the controller memory. */
const maxClients = 4_096;

/** The first byte of a TLS handshake. No command starts with it. */
const handshake = 0x16;

const tlsRequiredError =
  '-ERR This port speaks TLS, and you do not. With redis-cli, add: --tls --cacert FILE. Or start the controller without --sentinel-cert-from, which leaves this port unencrypted.\r\n';
const noTlsError =
  '-ERR This port does not speak TLS. Start the controller with --sentinel-cert-from FILE, or connect without TLS.\r\n';

/**
 * Accepts connections, with TLS if there is a certificate. A client in the wrong mode gets an error, and does not hang.
 */
export class Listener {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #certificate: Certificate | undefined;
  readonly #secure: TlsServer | undefined;

  constructor(serve: (socket: Socket) => void, certificate?: Certificate) {
    this.#certificate = certificate;
    if (certificate !== undefined) {
      const { pem } = certificate;
      this.#secure = createTlsServer({ cert: pem, key: pem }, serve);
      this.#secure.on('tlsClientError', (_fault, socket) => socket.destroy());
    }
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket, serve));
    limitConnections(this.#server, maxClients);
  }

  async listen(host: string, port: number, listen: Listen = listenOn): Promise<number> {
    await listen(this.#server, { host, port });
    // Connections that are open keep the certificate that they began with.
    this.#certificate?.watch((pem) => this.#secure?.setSecureContext({ cert: pem, key: pem }));
    return (this.#server.address() as AddressInfo).port;
  }

  close(): Promise<void> {
    return closeGracefully(this.#server, () => {
      for (const socket of this.#sockets) socket.destroy();
    });
  }

  #accept(socket: Socket, serve: (socket: Socket) => void): void {
    this.#sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
    socket.once('data', (first: Buffer) => {
      socket.pause();
      const isTls = first[0] === handshake;
      if (isTls !== (this.#secure !== undefined)) {
        socket.end(isTls ? noTlsError : tlsRequiredError).resume();
        return;
      }
      socket.unshift(first);
      if (this.#secure === undefined) serve(socket);
      else this.#secure.emit('connection', socket);
    });
  }
}
