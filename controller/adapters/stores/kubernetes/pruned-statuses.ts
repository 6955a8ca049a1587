import type { Status } from '../../../../crd/status.ts';

interface PrunedStatus {
  readonly written: Status;
  readonly kept: string;
  /** The first field that the API server dropped, such as `status.nodes.0.lease`. */
  readonly field: string;
  readonly at: number;
}

/** After this long (ms) the whole status is written again, since the CRD may have been updated. */
const rememberMs = 60_000;

/** Remembers the status fields that an outdated CRD drops, and adds them back on a read, or every pass would write. */
export class PrunedStatuses {
  readonly #pruned = new Map<string, PrunedStatus>();

  /** Records whether the server dropped a field of `written`. `kept` is the status that it stored. */
  note(key: string, written: Status, kept: Status): void {
    const field = missingIn(written, kept, 'status');
    if (field === undefined) this.#pruned.delete(key);
    else this.#pruned.set(key, { written, kept: JSON.stringify(kept), field, at: performance.now() });
  }

  /**
   * Restores the pruned fields if `shown` is still what the server kept of our last write. Otherwise returns `shown`.
   */
  unpruned(key: string, shown: Status): Status {
    const pruned = this.#pruned.get(key);
    if (pruned === undefined || performance.now() - pruned.at > rememberMs) return shown;
    return JSON.stringify(shown) === pruned.kept ? pruned.written : shown;
  }

  field(key: string): string | undefined {
    return this.#pruned.get(key)?.field;
  }

  forget(key: string): void {
    this.#pruned.delete(key);
  }
}

function missingIn(whole: unknown, part: unknown, path: string): string | undefined {
  if (part === whole || whole === undefined) return undefined;
  if (part === undefined) return path;
  if (typeof whole !== 'object' || whole === null) return undefined;
  for (const [name, value] of Object.entries(whole)) {
    const missing = missingIn(value, (part as Record<string, unknown> | null)?.[name], `${path}.${name}`);
    if (missing !== undefined) return missing;
  }
  return undefined;
}
