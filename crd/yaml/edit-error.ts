export type EditErrorCode =
  /** The text is not one valid YAML map. */
  | 'Unreadable'
  /** The value cannot be changed without changing others, for example because it is behind a shared anchor. */
  | 'Unsupported';

export class EditError extends Error {
  readonly code: EditErrorCode;
  constructor(code: EditErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'EditError';
    this.code = code;
  }
}
