import type { PeerCertificate } from 'node:tls';
import { wholeSecond } from '../../../../reconcilers/facts/iso-time.ts';
import type { RedisView, Validity } from '../../../../reconcilers/facts/observation.ts';
import { mostUrgent } from '../../../../reconcilers/findings/certificate.ts';
import { firstError } from '../../../ports/error-code.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { RedisReason } from '../refusals.ts';

export type NoAnswer = Exclude<RedisView, { state: 'answers' }> & {
  /** The server's certificate is for another name. */
  readonly isOtherName?: true;
};

function errnoOf(cause: unknown): string | undefined {
  const error = firstError(cause);
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}

const noAnswerCodes = new Set(['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH', 'EHOSTDOWN', 'ENETDOWN']);

/**
 * Translates a failed TCP or TLS connect into the node's state. The codes are from errno(3) and Node's `dns` and `tls`.
 */
export function viewOfConnectError(error: unknown, chain: () => readonly Validity[] = () => []): NoAnswer {
  const code = errnoOf(error);
  if (code === 'ECONNREFUSED') return { state: 'refused' };
  if (code !== undefined && noAnswerCodes.has(code)) return { state: 'silent' };
  // With Docker's DNS and mDNS, a machine's name disappears when the machine stops. So it counts as unreachable.
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return { state: 'silent', detail: `its host name does not resolve (${code})`, isUnresolved: true };
  const remedy = (code === 'CERT_HAS_EXPIRED' ? expiryIn(chain()) : undefined) ?? tlsFault(code, error);
  return {
    state: 'unusable',
    detail: remedy ?? `no connection: ${code ?? 'unknown error'}`,
    connection: 'failed',
    ...(code === 'ERR_TLS_CERT_ALTNAME_INVALID' && { isOtherName: true }),
  };
}

/** Whether the server ended an open connection. That alone does not prove that no server is listening. */
export function isClosedByPeer(error: unknown): boolean {
  return errnoOf(error) === 'ECONNRESET' || errnoOf(error) === 'EPIPE';
}

export const clientCertificateAdvice =
  'spec.redis.tls.clientCertFrom must be a valid client certificate by an authority in its tls-ca-cert-file';
export const tlsPortAdvice =
  'give its tls-port in spec.nodes[].redis.port, or remove spec.redis.tls, which sends the password and the data unencrypted';

/** The fault in a server's TLS and how to fix it; codes are those of OpenSSL's X509_V_ERR_* and of Node's `tls`. */
function tlsFault(code: string | undefined, error: unknown): string | undefined {
  switch (code) {
    case undefined:
      return undefined;
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `its certificate is issued for ${namesIn(error)}: set spec.redis.tls.serverName to a name in it`;
    case 'CERT_HAS_EXPIRED':
      return 'its certificate, or that of its authority, has expired: renew it';
    case 'CERT_NOT_YET_VALID':
      return 'its certificate is not valid yet: is the clock of this machine right?';
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_GET_ISSUER_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
    case 'CERT_SIGNATURE_FAILURE':
      return `its certificate is by an authority that is not trusted here (${code}): give that authority's certificate in spec.redis.tls.caFrom`;
    case 'ERR_SSL_WRONG_VERSION_NUMBER':
    case 'ERR_SSL_PACKET_LENGTH_TOO_LONG':
      return `it does not speak TLS on this port (${code}): ${tlsPortAdvice}`;
  }
  if (/CERTIFICATE_REQUIRED|ALERT_HANDSHAKE_FAILURE/.test(code))
    return `it asks its clients for certificates (${code}): ${clientCertificateAdvice}`;
  if (/ALERT_(UNKNOWN_CA|DECRYPT_ERROR|\w*CERTIFICATE)/.test(code))
    return `it refuses the client certificate (${code}): ${clientCertificateAdvice}`;
  return undefined;
}

function expiryIn(chain: readonly Validity[]): string | undefined {
  const first = mostUrgent(chain, Date.now());
  if (first === undefined || first.to > Date.now()) return undefined;
  const which =
    first.authority === undefined
      ? 'its certificate'
      : `the certificate of its authority "${first.authority}"`;
  return `${which} expired at ${wholeSecond(first.to)}: renew it`;
}

/** Node compares the common name only with a host name, and only if the certificate has no other names. */
function namesIn(error: unknown): string {
  const { subjectaltname, subject } = (error as { cert?: Partial<PeerCertificate> }).cert ?? {};
  return terminalText(subjectaltname ?? (subject?.CN ? `CN=${subject.CN}` : 'another name')).slice(0, 200);
}

const viewsByWord: ReadonlyMap<string, NoAnswer> = new Map([
  ['LOADING', { state: 'loading' }],
  ['BUSY', { state: 'busy' }],
  ['NOAUTH', { state: 'unauthorised', detail: 'it asks for a password and none is configured' }],
  ['WRONGPASS', { state: 'unauthorised', detail: 'it refuses the password or the user' }],
]);

/** Translates an error reply by its first word. The words are those of Redis's `shared` replies (server.c). */
export function viewOfErrorReply(message: string): NoAnswer {
  const view = viewsByWord.get(firstWord(message));
  if (view !== undefined) return view;
  if (firstWord(message) === 'NOPERM') return { state: 'unauthorised', detail: explainErrorReply(message) };
  if (/without any password configured|no password is set/.test(message))
    return { state: 'unauthorised', detail: 'it asks for no password although one is configured' };
  return { state: 'unusable', detail: explainErrorReply(message) };
}

/** Rewords an error reply with advice on how to fix it. NOPERM names the command that the user may not run. */
export function explainErrorReply(message: string): string {
  const missing = /^ERR unknown command ['`]([^'`]*)['`]/.exec(message)?.[1];
  if (missing !== undefined)
    return `it has no command '${missing}', which Understudy needs: look for rename-command in its redis.conf`;
  if (isAtClientLimit(message))
    return 'all its connections are in use: end some clients there, and then raise maxclients';
  if (firstWord(message) !== 'NOPERM') return message;
  return `its user lacks a right that docs/redis-acl.md lists: ${message}`;
}

export const isAtClientLimit = (reply: string): boolean =>
  reply.startsWith('ERR max number of clients reached');

/** Why a server refused a command that it has understood. */
export function reasonOfErrorReply(message: string): RedisReason {
  if (['NOAUTH', 'WRONGPASS', 'NOPERM'].includes(firstWord(message))) return RedisReason.NotAuthorised;
  if (firstWord(message) === 'LOADING') return RedisReason.StillLoading;
  if (message.includes('without a config file')) return RedisReason.NoConfigFile;
  // Since 7.0 every such message contains CONFIG SET. 6.2 uses one of the other two.
  if (/CONFIG SET|Invalid argument|Unsupported CONFIG parameter/.test(message))
    return RedisReason.InvalidSetting;
  return RedisReason.CommandRefused;
}

/** True if CONFIG SET replied that the setting cannot change at run time. 6.2 says the same of an unknown setting. */
export const isStartOnlyReply = (reply: string): boolean =>
  /can't set (immutable|protected) config|Unsupported CONFIG parameter/.test(reply);

/** Redis ends the reply to a failed CONFIG REWRITE with the text of strerror(3). */
const errnos: Readonly<Record<string, string>> = {
  'Permission denied': 'EACCES',
  'Operation not permitted': 'EPERM',
  'No space left on device': 'ENOSPC',
  'Disk quota exceeded': 'EDQUOT',
  'Read-only file system': 'EROFS',
  'Device or resource busy': 'EBUSY',
  'Input/output error': 'EIO',
  'No such file or directory': 'ENOENT',
};

export const errnoOfErrorReply = (reply: string): string | undefined =>
  Object.entries(errnos).find(([text]) => reply.includes(text))?.[1];

const firstWord = (message: string): string => message.split(' ', 1)[0] ?? '';
