/** Which certificates a TLS connection depends on, and when they expire. */
import { X509Certificate } from 'node:crypto';
import { type DetailedPeerCertificate, getCACertificates, type TLSSocket } from 'node:tls';
import type { Validity } from '../../../reconcilers/facts/observation.ts';
import { attempt } from '../../ports/error-code.ts';
import { terminalText } from '../../ports/terminal-text.ts';

const maxNameLength = 100;

/** Node's own authorities and those of the machine. Reading them takes 0.1 s or more. */
export const systemAuthorities = (): string[] => [
  ...new Set([...getCACertificates('default'), ...getCACertificates('system')]),
];

/** The certificates in a PEM text, in order. Keys and unreadable blocks are left out. */
export const certificatesIn = (pem: string): X509Certificate[] =>
  (pem.match(/-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----[^-]+-----END \1-----/g) ?? []).flatMap(
    (block) => attempt(() => new X509Certificate(block)) ?? [],
  );

/** The certificates that the server has sent, its own first. A closed socket no longer has them. */
export function presentedOn(socket: TLSSocket): Buffer[] {
  const seen = new Set<DetailedPeerCertificate>();
  let next: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  for (; next?.raw !== undefined && !seen.has(next); next = next.issuerCertificate) seen.add(next);
  return [...seen].map(({ raw }) => raw);
}

/**
 * The first certificate and its issuers, found as OpenSSL finds them: a trusted issuer goes before one that was
 * presented. Of an authority and its renewal, the later one counts. Any other certificate in a bundle does not.
 * `certificates`: in PEM, or as a server has sent them. `authorities`: in PEM; absent: the system's.
 */
export function chainOf(certificates: string | readonly Buffer[], authorities?: string): Validity[] {
  if (certificates.length === 0) return [];
  const presented =
    typeof certificates === 'string'
      ? certificatesIn(certificates)
      : certificates.map((raw) => new X509Certificate(raw));
  const trusted = certificatesIn(authorities ?? systemAuthorities().join('\n'));
  const chain: X509Certificate[] = [];
  for (let next = presented[0]; next !== undefined;) {
    const last = next;
    chain.push(last);
    const issuerAmong = (pool: readonly X509Certificate[]): X509Certificate | undefined =>
      pool
        .filter((one) => !chain.includes(one) && isIssuedBy(last, one))
        .sort((one, other) => expiryOf(other) - expiryOf(one))[0];
    next = isIssuedBy(last, last) ? undefined : (issuerAmong(trusted) ?? issuerAmong(presented));
  }
  return chain.map((certificate, depth) => ({
    from: certificate.validFromDate.getTime(),
    to: expiryOf(certificate),
    ...(depth > 0 && { authority: nameOf(certificate) }),
  }));
}

const isIssuedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  certificate.checkIssued(issuer) && attempt(() => certificate.verify(issuer.publicKey)) === true;

const expiryOf = ({ validToDate }: X509Certificate): number => validToDate.getTime();

const nameOf = ({ subject = '' }: X509Certificate): string =>
  terminalText(subject.replaceAll('\n', ', ')).slice(-maxNameLength);
