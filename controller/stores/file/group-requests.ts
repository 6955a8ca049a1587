import { isDeepStrictEqual } from 'node:util';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { type RequestPlace, readRequests, requestFilesOf, updateRequests } from './request-files.ts';
import { applyOverlay, mergeOverlays, type Overlay, rebase } from './request-overlay.ts';
import { stampNow } from './stamp.ts';

/** The controller's view of one group's requests. It rewrites a copy that is missing or outdated. */
export class GroupRequests {
  #overlay: Overlay = {};
  #damaged: string | undefined;
  #seen: unknown;
  #writing: Promise<unknown> = Promise.resolve();

  get problem(): string | undefined {
    if (this.#damaged === undefined) return undefined;
    return `${this.#damaged} cannot be read, so its requests (holds, drains) are not in force. Submit them again, or delete the file.`;
  }

  applyTo(group: FailoverGroup): FailoverGroup {
    return applyOverlay(this.#overlay, group);
  }

  /** Takes over the requests from a previous directory or name. */
  async inherit(place: RequestPlace): Promise<void> {
    this.#overlay = mergeOverlays([this.#overlay, (await readRequests(place)).overlay]);
  }

  /** Returns whether anything changed. Never rejects. */
  async refresh(place: RequestPlace): Promise<boolean> {
    const seen = [place.group, requestFilesOf(place).map(stampNow)];
    if (isDeepStrictEqual(seen, this.#seen) && this.#damaged === undefined) return false;
    this.#seen = seen;
    const before = [this.#overlay, this.#damaged];
    const { overlay, damaged } = await readRequests(place);
    this.#overlay = rebase(mergeOverlays([overlay, this.#overlay]), place.group);
    const hasAny = Object.keys(this.#overlay).length > 0;
    this.#damaged = hasAny ? undefined : damaged;
    // Not awaited: a command may hold the lock.
    if (hasAny)
      this.#writing = this.#writing.then(() =>
        updateRequests(place, (stored) => mergeOverlays([stored, this.#overlay])),
      );
    return !isDeepStrictEqual(before, [this.#overlay, this.#damaged]);
  }

  async settled(): Promise<void> {
    await this.#writing;
  }
}
