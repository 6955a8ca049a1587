import { maskText } from '../../crd/mask.ts';

/** Every way in which this program itself can fail. Failed actions on nodes are outcomes, not errors. */
export type UnderstudyErrorCode =
  /** The command line asks for something that does not exist. */
  | 'BadUsage'
  /** A group's file is not there, is not readable, or holds no valid group. */
  | 'GroupInvalid'
  /** A password or certificate cannot be read from the place that the spec names. */
  | 'SecretUnavailable'
  /** The spec asks for something that this version does not support. */
  | 'NotSupported'
  /** Another controller works on the same file or folder, or a request cannot start now. */
  | 'AlreadyRunning'
  /** A group's file could not be changed. */
  | 'EditFailed'
  /** The database is unreachable, or refuses the statement. */
  | 'StoreUnavailable'
  /** A backup could not be made, read or loaded. */
  | 'BackupFailed'
  /** The controller accepted a task, but gave no result. */
  | 'TaskFailed'
  /** The controller froze while a command waited for it. */
  | 'ControllerStuck'
  /** The user interrupted the command. */
  | 'Interrupted';

/** An expected failure. Its message is for a person: the fact, then the next step. Secrets in it are masked. */
export class UnderstudyError extends Error {
  readonly code: UnderstudyErrorCode;

  constructor(code: UnderstudyErrorCode, message: string, options?: ErrorOptions) {
    super(maskText(message), options);
    this.name = 'UnderstudyError';
    this.code = code;
  }
}
