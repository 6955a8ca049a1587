import type { FileStore } from '../../ports/files/file-store.ts';

/** A directory, SFTP folder or S3 prefix that holds one group's backups. A failed write throws UnderstudyError. */
export interface BackupStore extends FileStore {
  /** The store's path or URL, for messages. */
  readonly place: string;
}
