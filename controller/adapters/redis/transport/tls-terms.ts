import { isIP, type Socket } from 'node:net';
import {
  type ConnectionOptions,
  checkServerIdentity,
  connect,
  createSecureContext,
  getCACertificates,
  type PeerCertificate,
  TLSSocket,
} from 'node:tls';
import type { Validity } from '../../../../reconcilers/facts/observation.ts';
import { isExpiring } from '../../../../reconcilers/findings/certificate.ts';
import type { RedisNodeOptions } from '../options.ts';

/**
 * The authorities that a TLS connection trusts, and the name that the certificate must have. Create this once for each
 * node: reading the system's authorities takes 0.1 s or more. They are read here because Node's default is a built-in list.
 */
export function tlsTerms({ host, tls }: RedisNodeOptions): ConnectionOptions | undefined {
  if (tls === undefined) return undefined;
  const name = tls.serverName ?? host;
  const authorities = tls.ca ?? [
    ...new Set([...getCACertificates('default'), ...getCACertificates('system')]),
  ];
  return {
    secureContext: createSecureContext({ ca: authorities }),
    checkServerIdentity: (_, certificate: PeerCertificate) => checkServerIdentity(name, certificate),
    // RFC 6066: an IP address is not allowed as the server name.
    ...(isIP(name) === 0 && { servername: name }),
  };
}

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
