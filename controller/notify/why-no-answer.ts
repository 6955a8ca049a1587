/** For a URL whose password was pasted as it is. */
export const specialCharacters =
  'In a user name or password, special characters are written as in a URL: @ as %40, # as %23, / as %2F, % as %25.';

const untrusted =
  'its certificate is signed by nobody that this machine trusts; name your CA in the environment of the controller: NODE_EXTRA_CA_CERTS=/path/to/ca.pem';
const notTls = 'it speaks no TLS there; is the port right, or should the URL begin with http or smtp?';

const meanings: Readonly<Record<string, string>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: untrusted,
  SELF_SIGNED_CERT_IN_CHAIN: untrusted,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrusted,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrusted,
  CERT_HAS_EXPIRED: 'its certificate has expired',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another name',
  EPROTO: notTls,
  ERR_SSL_WRONG_VERSION_NUMBER: notTls,
  ERR_PROXY_TUNNEL: 'the proxy did not open a tunnel to it',
  ENOTFOUND: 'its name is not known (DNS)',
  ECONNREFUSED: 'nothing listens there',
};

/** Why a service could not be reached, in a few words. Its URL stays out: most are secret. */
export function whyNoAnswer(cause: unknown, limitMs = 10_000): string {
  if (cause instanceof Error && (cause.name === 'TimeoutError' || cause.name === 'AbortError'))
    return `it did not answer within ${limitMs / 1000} s`;
  const inner = cause instanceof Error ? (cause.cause ?? cause) : cause;
  const { code, message = '' } = (inner ?? {}) as { code?: unknown; message?: string };
  if (typeof code !== 'string' || !/^[A-Z0-9_]+$/.test(code)) return 'it cannot be reached';
  const known = /wrong version number/i.test(message) ? notTls : meanings[code];
  return known === undefined ? `it cannot be reached (${code})` : `${known} (${code})`;
}
