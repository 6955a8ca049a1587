import { isUtf8 } from 'node:buffer';
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { terminalText } from '../../ports/terminal-text.ts';
import type { Entry } from '../rdb/read-rdb.ts';

const pageNames = 5_000;

/** Counts keys, and keeps the first `most` names. Full pages are compressed, since `diff --json` may list millions. */
export class KeyNames {
  count = 0;
  readonly #most: number;
  readonly #full: Buffer[] = [];
  readonly #last: string[] = [];

  constructor(most: number) {
    this.#most = most;
  }

  add({ database, key }: Entry): void {
    this.count += 1;
    if (this.count > this.#most) return;
    this.#last.push(`${database === 0 ? '' : `[${database}] `}${isUtf8(key) ? key : terminalText(key)}`);
    if (this.#last.length === pageNames)
      this.#full.push(
        deflateRawSync(JSON.stringify(this.#last.splice(0)), { level: constants.Z_BEST_SPEED }),
      );
  }

  *pages(): Generator<readonly string[]> {
    for (const page of this.#full) yield JSON.parse(inflateRawSync(page).toString()) as string[];
    if (this.#last.length > 0) yield this.#last;
  }
}
