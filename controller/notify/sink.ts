import type { SinkReport } from '../../reconcilers/facts/observation.ts';
import type { Clock } from '../ports/clock.ts';
import type { StoredGroup } from '../ports/store.ts';
import type { Delivery } from './delivery.ts';
import type { SinkSecrets } from './sink-secrets.ts';

export type OnRecord = Pick<StoredGroup, 'key' | 'group' | 'status'>;

export interface SinkContext {
  readonly name: string;
  readonly secrets: SinkSecrets;
  readonly clock: Pick<Clock, 'now'>;
}

/** One entry of spec.notify at work. */
export interface Sink {
  /** Called on every pass with the current record. The sink works in the background. */
  offer(stored: OnRecord): void;
  /** For `notify test`. Never rejects. */
  test(stored: OnRecord): Promise<Delivery>;
  /** Why its settings are unsafe, if they are. */
  warning?(): Promise<string | undefined>;
  /** It was removed from the spec, and starts nothing new. */
  stop?(): void;
  /** undefined: it was not tried yet. */
  readonly report: SinkReport | undefined;
}
