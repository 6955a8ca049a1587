import { UnderstudyError } from '../../ports/understudy-error.ts';

export type Delivery =
  | { readonly kind: 'delivered'; readonly detail: string }
  | {
      readonly kind: 'failed';
      /** Shown to operators and in status, so it contains no secret and no text from the service. */
      readonly problem: string;
      /** The start of the service's reply. Only `notify test` shows it. */
      readonly detail?: string;
      /** The delay (ms) that the service asks for before a retry. */
      readonly retryAfterMs?: number;
      /** The service has rejected this message permanently. */
      readonly isRefused?: true;
    };

export const failed = (problem: string, detail?: string): Extract<Delivery, { kind: 'failed' }> => ({
  kind: 'failed',
  problem,
  ...(detail === undefined ? {} : { detail }),
});

/** Runs `work`, and turns an exception into a failed delivery. `verb`: the verb for its message, such as "sent". */
export async function tryDelivery(verb: string, work: () => Promise<Delivery>): Promise<Delivery> {
  try {
    return await work();
  } catch (cause) {
    const unexpected = `it could not be ${verb}, for an unexpected reason.`;
    return failed(cause instanceof UnderstudyError ? cause.message : unexpected);
  }
}

const untrusted =
  'its certificate is signed by nobody that this machine trusts; name your CA in the environment of the controller: NODE_EXTRA_CA_CERTS=/path/to/ca.pem';
const notTlsAdvice =
  'it speaks no TLS there; is the port right, or should the URL begin with http or smtp, which are unencrypted?';

const meanings: Readonly<Record<string, string>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: untrusted,
  SELF_SIGNED_CERT_IN_CHAIN: untrusted,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrusted,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrusted,
  CERT_HAS_EXPIRED: 'its certificate has expired',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another name',
  EPROTO: notTlsAdvice,
  ERR_SSL_WRONG_VERSION_NUMBER: notTlsAdvice,
  ERR_PROXY_TUNNEL: 'the proxy did not open a tunnel to it',
  ENOTFOUND: 'its name is not known (DNS)',
  ECONNREFUSED: 'nothing listens there',
};

export const isUntrusted = ({ code = '' }: NodeJS.ErrnoException): boolean => meanings[code] === untrusted;

/** Explains a network error in a few words. The URL is left out, since most notification URLs are secret. */
export function whyNoAnswer(cause: unknown, limitMs = 10_000): string {
  if (cause instanceof Error && (cause.name === 'TimeoutError' || cause.name === 'AbortError'))
    return `it did not answer within ${limitMs / 1000} s`;
  const inner = cause instanceof Error ? (cause.cause ?? cause) : cause;
  const { code, message = '' } = (inner ?? {}) as { code?: unknown; message?: string };
  if (typeof code !== 'string' || !/^[A-Z0-9_]+$/.test(code)) return 'it cannot be reached';
  const meaning = /wrong version number/i.test(message) ? notTlsAdvice : meanings[code];
  return meaning === undefined ? `it cannot be reached (${code})` : `${meaning} (${code})`;
}
