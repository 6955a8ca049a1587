import { type Outcome, refused, unknown } from '../../../../reconcilers/action.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { attempt, firstError } from '../../../ports/error-code.ts';

export type ApiFaultCode =
  | 'NotFound'
  /** The object has changed since the version that was given, or exists already. */
  | 'Conflict'
  /** The server no longer has the version that a watch or list would continue from (410): list again. */
  | 'Expired'
  /** The controller lacks the right (401, 403). */
  | 'Forbidden'
  /** The server rejects the request itself (400, 422, …): sending it again does not help. */
  | 'Invalid'
  /** Nothing was sent, or the server says that it did nothing (refused connection, 429). */
  | 'Unavailable'
  /**
   * The request was sent and may or may not have taken effect: a timeout, a lost connection, an error inside
   * the server.
   */
  | 'Unknown';

/** A failed request to the Kubernetes API. The message holds no secret, since it never quotes a request's body. */
export class ApiFault extends Error {
  readonly code: ApiFaultCode;

  constructor(code: ApiFaultCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ApiFault';
    this.code = code;
  }
}

const codes: Readonly<Record<number, ApiFaultCode>> = {
  401: 'Forbidden',
  403: 'Forbidden',
  404: 'NotFound',
  409: 'Conflict',
  410: 'Expired',
  429: 'Unavailable',
};

/** Converts a response other than 2xx. `body` is usually a Status object (Kubernetes API conventions). */
export function faultOfAnswer(status: number, body: string, what: string): ApiFault {
  const code = codes[status] ?? (status < 500 ? 'Invalid' : 'Unknown');
  return new ApiFault(code, `${what}: ${messageIn(body) ?? `HTTP ${status}`}`);
}

/** Converts the Status object in a watch's ERROR event. */
export function faultOfStatus(status: unknown, what: string): ApiFault {
  const { code, message } = (status ?? {}) as { code?: unknown; message?: unknown };
  const number = typeof code === 'number' ? code : 500;
  return new ApiFault(codes[number] ?? 'Unknown', `${what}: ${String(message ?? `HTTP ${number}`)}`);
}

/**
 * Node's codes for an untrusted certificate. The cluster's authority may have been replaced since the process started.
 */
const untrustedCodes = new Set([
  'CERT_HAS_EXPIRED',
  'CERT_SIGNATURE_FAILURE',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
]);

export function isUntrusted(cause: unknown): boolean {
  return untrustedCodes.has(codeIn(cause) ?? '');
}

/** Node's codes for a connection that was never made: not one byte of the request was sent. */
const neverSentCodes = new Set([
  ...untrustedCodes,
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_CONNECT_TIMEOUT',
  'ERR_TLS_CERT_ALTNAME_INVALID',
]);

export function faultOfNoAnswer(cause: unknown, what: string): ApiFault {
  if (cause instanceof ApiFault) return cause;
  const code = codeIn(cause);
  if (code !== undefined && neverSentCodes.has(code))
    return new ApiFault('Unavailable', `${what}: the API server cannot be reached (${code})`, { cause });
  const isTimeout = cause instanceof Error && (cause.name === 'TimeoutError' || cause.name === 'AbortError');
  const why = isTimeout ? 'no answer in time' : `the connection was lost (${code ?? 'unknown error'})`;
  return new ApiFault('Unknown', `${what}: ${why}`, { cause });
}

/** The code of an error or of its cause: undici wraps the socket's error in its own. */
function codeIn(cause: unknown): string | undefined {
  for (let error = firstError(cause); error instanceof Error; error = firstError(error.cause)) {
    const code: unknown = (error as NodeJS.ErrnoException).code;
    if (typeof code === 'string') return code;
  }
  return undefined;
}

function messageIn(body: string): string | undefined {
  const message: unknown = attempt(() => JSON.parse(body).message);
  return typeof message === 'string' ? message : undefined;
}

/**
 * Repeats a read and its conditional write while somebody else writes in between, as client-go's RetryOnConflict does.
 */
export async function retryOnConflict<T>(attempts: number, readAndWrite: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await readAndWrite();
    } catch (error) {
      if (!isConflict(error) || attempt >= attempts) throw error;
    }
  }
}

/** Also checks the cause, since commands wrap the fault in an error of their own. */
const isConflict = (error: unknown): boolean =>
  error instanceof ApiFault ? error.code === 'Conflict' : error instanceof Error && isConflict(error.cause);

/** Turns NotFound into undefined, and throws everything else again. */
export function unlessNotFound(cause: unknown): undefined {
  if (!(cause instanceof ApiFault) || cause.code !== 'NotFound') throw cause;
}

export const apiOverloaded: Outcome = refused(
  Reason.StoreUnavailable,
  'Nothing was sent: the API server is too slow for the number of status updates.',
);

export const noSuchGroup = (key: string): Outcome => refused('NotFound', `There is no group ${key}.`);

export function outcomeOf(fault: ApiFault, key: string): Outcome {
  switch (fault.code) {
    case 'Unknown':
      return unknown(fault.message);
    case 'Conflict':
      return refused('Conflict', `${key} was changed by somebody else.`);
    case 'NotFound':
      return noSuchGroup(key);
    default:
      return refused(
        Reason.StoreUnavailable,
        `${fault.message}. Nothing is changed on the nodes until status can be saved.`,
      );
  }
}
