/** Checks that a certificate and a private key can be presented together. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { attempt } from '../../ports/error-code.ts';
import { Secret } from '../../ports/secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { certificatesIn } from './certificate-chain.ts';

export interface NamedPem {
  readonly pem: string;
  /** The file or field that it comes from, for messages. */
  readonly name: string;
  readonly file?: string | undefined;
}

/**
 * Says why the pair is unusable, and how to fix it. Undefined if it is usable. `ifMissing` advises on a missing half.
 */
export function keyPairProblem(cert: NamedPem, key: NamedPem, ifMissing: string): string | undefined {
  const certificate = attempt(() => new X509Certificate(cert.pem));
  const privateKey = attempt(() => createPrivateKey(key.pem));
  if (certificate === undefined) return `${cert.name} has no certificate in PEM. ${ifMissing}`;
  if (/^-----BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: 4,ENCRYPTED/m.test(key.pem))
    return `The private key in ${key.name} has a passphrase. Give the controller a copy without one.`;
  if (privateKey === undefined) return `${key.name} has no private key in PEM. ${ifMissing}`;
  if (!certificate.checkPrivateKey(privateKey))
    return `The private key in ${key.name} belongs to another certificate than the first one in ${cert.name}. Renew both together, and put the certificates of authorities last.`;
  if (attempt(() => createSecureContext({ cert: cert.pem, key: key.pem })) === undefined)
    return `OpenSSL refuses the certificate in ${cert.name}: its chain is damaged, or its key or signature is too weak. Issue a new one.`;
  return undefined;
}

/**
 * Joins a client certificate, its chain and its key into one PEM text without empty lines, so that they are
 * replaced together wherever they are stored. Throws UnderstudyError.
 */
export function clientIdentity(cert: NamedPem, key: NamedPem): Secret {
  const problem = keyPairProblem(cert, key, 'A client needs both a certificate and its key.');
  if (problem !== undefined) throw new UnderstudyError('SecretUnavailable', problem);
  const keyPem = createPrivateKey(key.pem).export({ type: 'pkcs8', format: 'pem' });
  return new Secret([...certificatesIn(cert.pem), keyPem].join(''));
}
