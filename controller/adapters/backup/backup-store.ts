import type { FileStore } from '../../ports/files/file-store.ts';

/** Where the backups of one group are kept. A failed write throws UnderstudyError. */
export interface BackupStore extends FileStore {
  /** For messages. */
  readonly place: string;
}
