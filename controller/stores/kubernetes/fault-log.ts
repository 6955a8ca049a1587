import type { Log } from '../../telemetry/log.ts';
import type { ApiFault } from './api-fault.ts';

/** An outage is one log line, not one a second: a fault is logged again only after a pause of this length (ms). */
const faultSilenceMs = 30_000;

/** Logs the API server's faults, separately for each collection. */
export class FaultLog {
  readonly #log: Log;
  readonly #last = new Map<string, { readonly code: string; readonly at: number }>();

  constructor(log: Log) {
    this.#log = log;
  }

  note(resource: string, { code, message }: ApiFault): void {
    const last = this.#last.get(resource);
    const at = performance.now();
    const known = last?.code === code && at - last.at < faultSilenceMs;
    this.#last.set(resource, { code, at });
    this.#log.write(known ? 'debug' : 'warn', 'API server fault', {
      reason: code,
      detail: `${resource}: ${message}`,
    });
  }
}
