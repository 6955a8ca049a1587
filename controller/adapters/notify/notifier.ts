import { type SinkSpec, sinkNames } from '../../../crd/spec/notify-spec.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NotifierPort } from '../../ports/notifier.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { type OnRecord, type Sink, sinkSecrets } from './sink.ts';
import { sinkFor } from './sinks.ts';

interface Entry {
  readonly spec: SinkSpec;
  /** `spec` as JSON, to detect an edit. */
  readonly made: string;
  readonly sink: Sink;
}

/**
 * Runs a sink (notification target) for each `spec.notify` entry. A slow one blocks neither others nor the
 * control loop.
 */
export class Notifier implements NotifierPort {
  readonly #clock: Clock;
  readonly #secrets: Pick<SecretsPort, 'read'>;
  readonly #groups = new Map<string, Map<string, Entry>>();
  /** Groups whose last status write failed. */
  readonly #unsaved = new Set<string>();

  constructor(clock: Clock, secrets: Pick<SecretsPort, 'read'>) {
    this.#clock = clock;
    this.#secrets = secrets;
  }

  take(stored: OnRecord): Readonly<Record<string, SinkReport>> {
    const { key, group } = stored;
    const { notify = [] } = group.spec;
    if (notify.length === 0) {
      this.forget(key);
      return {};
    }
    const entries = new Map<string, Entry>();
    const names = sinkNames(notify);
    const reports: Record<string, SinkReport> = {};
    for (const [at, spec] of notify.entries()) {
      const name = names[at] ?? '';
      const entry = this.#ensure(stored, { name, spec, at });
      entries.set(name, entry);
      // Send no ping while status cannot be saved: the controller cannot fail over then, so the alarm must go off.
      if (!(spec.ping !== undefined && this.#unsaved.has(key))) entry.sink.offer(stored);
      const { report } = entry.sink;
      if (report !== undefined) reports[name] = report;
    }
    this.#stopSinks(key, entries);
    this.#groups.set(key, entries);
    return reports;
  }

  recorded(key: string, isSaved: boolean): void {
    if (isSaved) this.#unsaved.delete(key);
    else this.#unsaved.add(key);
  }

  forget(key: string): void {
    this.#stopSinks(key);
    this.#groups.delete(key);
    this.#unsaved.delete(key);
  }

  #stopSinks(key: string, entries?: ReadonlyMap<string, Entry>): void {
    for (const [name, { sink }] of this.#groups.get(key) ?? [])
      if (entries?.get(name)?.sink !== sink) sink.stop?.();
  }

  /** Returns the running sink, or a new one if its entry in the spec has changed. */
  #ensure({ key, group }: OnRecord, { name, spec, at }: { name: string; spec: SinkSpec; at: number }): Entry {
    const existing = this.#groups.get(key)?.get(name);
    if (existing?.spec === spec) return existing;
    const made = JSON.stringify(spec);
    if (existing?.made === made) return { ...existing, spec };
    const secrets = sinkSecrets(this.#secrets, {
      place: `spec.notify[${at}]`,
      namespace: group.metadata.namespace,
    });
    return { spec, made, sink: sinkFor(spec, { name, secrets, clock: this.#clock }) };
  }
}
