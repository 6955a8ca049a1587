import { EventEmitter, once } from 'node:events';

/** Collects a store's change events, so that tests wait for an event and never sleep. */
export class Changes {
  readonly keys: string[] = [];
  readonly #emitter = new EventEmitter();

  readonly emit = (key: string): void => {
    this.keys.push(key);
    this.#emitter.emit('change');
  };

  /** Resolves when `holds`, checked now and after every change; rejects after 10 s. */
  async until(holds: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(10_000);
    while (!holds()) await once(this.#emitter, 'change', { signal });
  }
}
