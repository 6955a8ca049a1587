import type { SecretSource } from '../../../crd/failover-group.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import type { Clock } from '../../ports/clock.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { StoredGroup } from '../../ports/store.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Delivery } from './delivery.ts';

export type OnRecord = Pick<StoredGroup, 'key' | 'group' | 'status'>;

export interface SinkContext {
  readonly name: string;
  readonly secrets: SinkSecrets;
  readonly clock: Pick<Clock, 'now'>;
}

/** A notification target: the running instance of one `spec.notify` entry. */
export interface Sink {
  /** Gives the sink the stored group on every reconcile pass. The sink delivers what is due in the background. */
  offer(stored: OnRecord): void;
  /** Makes a test delivery for `notify test`. Never rejects. */
  test(stored: OnRecord): Promise<Delivery>;
  warning?(): Promise<string | undefined>;
  /** Called when the sink is removed from the spec. It then starts no new delivery. */
  stop?(): void;
  /** The sink's delivery state, for status; undefined before the first attempt. */
  readonly report: SinkReport | undefined;
}

/** Reads the secrets of one sink on every use, so that a change takes effect at once. */
export interface SinkSecrets {
  text(source: SecretSource, field: string): Promise<string>;
  url(urlFrom: SecretSource): Promise<URL>;
}

/** Creates a sink's secret reader. `place` is the sink's spec path, such as spec.notify[0], for error messages. */
export function sinkSecrets(
  secrets: Pick<SecretsPort, 'read'>,
  { place, namespace }: { readonly place: string; readonly namespace: string | undefined },
): SinkSecrets {
  const text = async (source: SecretSource, field: string): Promise<string> => {
    const at = { field: `${place}.${field}`, namespace };
    return (await secrets.read(source, at)).current.reveal().trim();
  };
  return {
    text,
    url: async (urlFrom) => {
      const url = URL.parse(await text(urlFrom, 'urlFrom'));
      if (url !== null && /^https?:$/.test(url.protocol)) return url;
      throw new UnderstudyError('SecretUnavailable', `${place}.urlFrom: what stands there is no http URL.`);
    },
  };
}
