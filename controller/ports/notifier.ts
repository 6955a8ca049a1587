import type { SinkReport } from '../../reconcilers/facts/observation.ts';
import type { StoredGroup } from './store.ts';

/** Sends the notifications that are stored in status, and reports on their delivery. It never makes a pass wait. */
export interface NotifierPort {
  /** Called on every pass. Returns the reports by sink name; a sink that was not tried yet has none. */
  take(stored: Pick<StoredGroup, 'key' | 'group' | 'status'>): Readonly<Record<string, SinkReport>>;
  /** Notes whether the group's status could last be saved. While it cannot, the controller cannot protect the group. */
  recorded(key: string, isSaved: boolean): void;
  /** Drops the state of a group that this controller no longer manages. */
  forget(key: string): void;
}
