export interface ChangeFlags {
  readonly file?: string | undefined;
  readonly group?: string | undefined;
  readonly stateDir?: string | undefined;
  readonly databaseFrom?: string | undefined;
  readonly as?: string;
  readonly identity?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

export interface SetupFlags extends ChangeFlags {
  readonly paused?: boolean;
  readonly fileMode?: boolean;
  readonly name?: string;
  readonly port?: number;
  readonly passwordFrom?: string;
}
