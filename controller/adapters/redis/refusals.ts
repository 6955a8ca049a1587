import { Reason } from '../../../reconcilers/reasons.ts';

/** Every reason that this adapter gives in an outcome that is not `done`. */
export const RedisReason = {
  /** A controller with a higher epoch has announced itself at the node. */
  EpochTooOld: Reason.EpochTooOld,
  /** A change was requested before this controller claimed an epoch on the server. Nothing was sent. */
  NotClaimed: 'NotClaimed',
  /** There was no connection: the command was not sent. */
  NotConnected: 'NotConnected',
  NotAuthorised: 'NotAuthorised',
  StillLoading: 'StillLoading',
  NoConfigFile: 'NoConfigFile',
  InvalidSetting: 'InvalidSetting',
  /** A snapshot, or the append-only file, is being written: no other snapshot can begin. */
  SaveBusy: 'SaveBusy',
  SnapshotFailed: 'SnapshotFailed',
  /** Any other error reply. */
  CommandRefused: 'CommandRefused',
} as const;

export type RedisReason = (typeof RedisReason)[keyof typeof RedisReason];
