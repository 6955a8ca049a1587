import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls';
import type { Certificate } from '../../ports/certificate.ts';
import { limitConnections } from '../clients/connection-limit.ts';

/** More than all programs of a group have; each costs memory that the controller needs. */
const mostClients = 4_096;

/** How a TLS handshake begins; no command does. */
const handshake = 0x16;

const speakTls =
  '-ERR This port speaks TLS, and you do not. With redis-cli, add: --tls --cacert FILE. Or start the controller without --sentinel-cert-from.\r\n';
const speakPlainly =
  '-ERR This port does not speak TLS. Start the controller with --sentinel-cert-from FILE, or connect without TLS.\r\n';

/** Takes connections, with TLS where there is a certificate. Those who come the other way are told so, and do not hang. */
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
    this.#server = createServer({ noDelay: true }, (socket) => this.#greet(socket, serve));
    limitConnections(this.#server, mostClients);
  }

  /** Resolves with the port once it listens. */
  listen(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ host, port }, () => {
        // Connections that are open keep the certificate that they began with.
        this.#certificate?.watch((pem) => this.#secure?.setSecureContext({ cert: pem, key: pem }));
        resolve((this.#server.address() as AddressInfo).port);
      });
    });
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
      for (const socket of this.#sockets) socket.destroy();
    });
  }

  #greet(socket: Socket, serve: (socket: Socket) => void): void {
    this.#sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
    socket.once('data', (first: Buffer) => {
      socket.pause();
      const isTls = first[0] === handshake;
      if (isTls !== (this.#secure !== undefined)) {
        socket.end(isTls ? speakPlainly : speakTls).resume();
        return;
      }
      socket.unshift(first);
      if (this.#secure === undefined) serve(socket);
      else this.#secure.emit('connection', socket);
    });
  }
}
