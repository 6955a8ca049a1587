import { type Failure, refused, unknown } from '../../../../reconcilers/action.ts';
import { errorText } from '../../../ports/error-code.ts';

/** The error codes of `LocalHost`, which runs a node's programs out of a folder on this machine. */
export type HostFaultCode =
  /** The host's folder, or a file in it, cannot be used. */
  | 'HostUnusable'
  /** Another process holds the folder's lock and does not release it. */
  | 'HostBusy'
  | 'EpochTooOld'
  | 'UnknownUnit'
  /** The unit file cannot be understood, or asks for what is not supported here. */
  | 'UnitInvalid'
  | 'UnitDoesNotStart'
  | 'UnitDoesNotStop'
  | 'RedisAnswers'
  | 'PreserveImpossible'
  | 'NoSuchCopy'
  | 'OutcomeUnknown';

export class HostFault extends Error {
  readonly code: HostFaultCode;
  constructor(code: HostFaultCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'HostFault';
    this.code = code;
  }
}

export function failureOf(cause: unknown): Failure {
  if (!(cause instanceof HostFault) || cause.code === 'OutcomeUnknown') return unknown(errorText(cause));
  return refused(cause.code, cause.message);
}
