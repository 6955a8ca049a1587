import type { Socket } from 'node:net';
import { type ConnectionOptions, connect, TLSSocket } from 'node:tls';
import type { Validity } from '../../../reconcilers/facts/observation.ts';
import { isExpiring } from '../../../reconcilers/findings/certificate.ts';

const recheckMs = 60_000;
const handshakeMs = 5_000;

function validityOf(socket: Socket): Validity | undefined {
  const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
  return certificate && { from: Date.parse(certificate.validFrom), to: Date.parse(certificate.validTo) };
}

/** A lasting connection never sees a reloaded certificate, so an expiring one is checked again by a separate handshake. */
export class ServerCertificate {
  readonly #target: ConnectionOptions;
  #validity: Validity | undefined;
  #checkedAt = Date.now();

  constructor(socket: Socket, target: ConnectionOptions) {
    this.#validity = validityOf(socket);
    this.#target = target;
  }

  validity(now: number): Validity | undefined {
    if (
      this.#validity !== undefined &&
      isExpiring(this.#validity, now) &&
      now - this.#checkedAt >= recheckMs
    ) {
      this.#checkedAt = now;
      this.#recheck();
    }
    return this.#validity;
  }

  #recheck(): void {
    const socket = connect(this.#target, () => {
      this.#validity = validityOf(socket) ?? this.#validity;
      socket.end();
    });
    socket.unref().setTimeout(handshakeMs, () => socket.destroy());
    // The last known validity stands.
    socket.on('error', () => undefined);
  }
}
