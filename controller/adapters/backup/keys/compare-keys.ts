import { isUtf8 } from 'node:buffer';
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { terminalText } from '../../../ports/terminal-text.ts';
import { bodyBytesOf, type Entry, hasExpired } from '../rdb/read-rdb.ts';
import {
  fromPayload,
  isSameLargeValue,
  isSameValue,
  type StoredValue,
  sliceBytes,
} from '../rdb/stored-value.ts';
import { type Dump, isRefusal, maxKeyBytes, unread } from './bounded-dump.ts';
import { type KeySelection, type KeySource, readingAhead, usingKeySource } from './key-source.ts';
import { type LivePrimary, relativeSlackMs } from './live-primary.ts';

export interface Comparison {
  readonly compared: number;
  /** The number of keys in the backup that have expired. They are not compared. */
  readonly expired: number;
  readonly missing: KeyNames;
  readonly otherValue: KeyNames;
  readonly otherExpiry: KeyNames;
  /** The keys that the primary has, but whose value was not read, since that might stall it. */
  readonly notCompared: KeyNames;
}

/** Runs `diff`: compares saved keys with the primary's, and lists up to `maxNames` per kind. Throws UnderstudyError. */
export function compareKeys(
  selection: KeySelection,
  primary: LivePrimary,
  maxNames: number,
): Promise<Comparison> {
  selection.progress.step(`comparing ${selection.copy.id} with ${primary.name}`);
  return usingKeySource(selection, (source) => compareBatches(source, primary, maxNames));
}

export async function compareBatches(
  { batches, values }: KeySource,
  primary: LivePrimary,
  maxNames: number,
): Promise<Comparison> {
  const comparison = {
    compared: 0,
    expired: 0,
    missing: new KeyNames(maxNames),
    otherValue: new KeyNames(maxNames),
    otherExpiry: new KeyNames(maxNames),
    notCompared: new KeyNames(maxNames),
  };
  let hasAbsoluteExpiry: boolean | undefined;
  for await (const [batch, payloads] of withLiveValues(batches(), primary)) {
    const now = primary.now();
    const sameValued: Entry[] = [];
    for (const [index, entry] of batch.entries()) {
      const payload = payloads[index];
      if (hasExpired(entry, now)) {
        comparison.expired += 1;
        continue;
      }
      if (payload === unread) {
        comparison.notCompared.add(entry);
        continue;
      }
      comparison.compared += 1;
      if (!(payload instanceof Buffer)) {
        comparison.missing.add(entry);
        continue;
      }
      const value = fromPayload(payload);
      const isLarge = bodyBytesOf(entry) + value.body.length > sliceBytes;
      const isSame = isLarge
        ? !isFarLarger(entry, value) && (await isSameLargeValue(await values.whole(entry), value, now))
        : isSameValue(entry, value, now);
      if (isSame) sameValued.push(entry);
      else comparison.otherValue.add(entry);
    }
    // Test once whether the server accepts PEXPIRETIME. Redis 6.2 has only PTTL.
    hasAbsoluteExpiry ??= !(
      await primary.sendEach(batch.slice(0, 1), ({ key }) => ['PEXPIRETIME', key])
    ).some(isRefusal);
    const changed = await (hasAbsoluteExpiry ? findOtherExpiries : findOtherTtls)(sameValued, primary);
    for (const entry of primary.unexpired(changed)) comparison.otherExpiry.add(entry);
  }
  return comparison;
}

/** A live value is read only if it is small. A saved one that is far larger differs, and need not be held in memory. */
const isFarLarger = (saved: Entry, live: StoredValue): boolean =>
  Math.max(bodyBytesOf(saved), saved.largestPartBytes) > 2 * Math.max(maxKeyBytes, live.body.length);

async function* withLiveValues(
  batches: AsyncIterable<readonly Entry[]>,
  primary: LivePrimary,
): AsyncGenerator<readonly [readonly Entry[], readonly Dump[]]> {
  for await (const batch of readingAhead(batches)) yield* primary.dumps(batch);
}

async function findOtherExpiries(entries: readonly Entry[], primary: LivePrimary): Promise<Entry[]> {
  const replies = await primary.read('PEXPIRETIME', entries);
  return entries.filter(
    ({ expiresAt }, index) => replies[index] !== (expiresAt === undefined ? ':-1' : `:${expiresAt}`),
  );
}

async function findOtherTtls(entries: readonly Entry[], primary: LivePrimary): Promise<Entry[]> {
  const sentAt = primary.now();
  const replies = await primary.read('PTTL', entries);
  const slack = relativeSlackMs + primary.now() - sentAt;
  return entries.filter(({ expiresAt }, index) => {
    const ttl = Number(String(replies[index]).slice(1));
    return expiresAt === undefined
      ? ttl !== -1
      : ttl < 0 || Math.abs(sentAt + ttl - Number(expiresAt)) > slack;
  });
}

const namesPerPage = 5_000;

/**
 * Counts keys, and keeps the first `maxNames` names. Full pages are compressed, since `diff --json` may list millions.
 */
export class KeyNames {
  count = 0;
  readonly #maxNames: number;
  readonly #fullPages: Buffer[] = [];
  readonly #lastPage: string[] = [];

  constructor(maxNames: number) {
    this.#maxNames = maxNames;
  }

  add({ database, key }: Entry): void {
    this.count += 1;
    if (this.count > this.#maxNames) return;
    this.#lastPage.push(`${database === 0 ? '' : `[${database}] `}${isUtf8(key) ? key : terminalText(key)}`);
    if (this.#lastPage.length === namesPerPage)
      this.#fullPages.push(
        deflateRawSync(JSON.stringify(this.#lastPage.splice(0)), { level: constants.Z_BEST_SPEED }),
      );
  }

  *pages(): Generator<readonly string[]> {
    for (const page of this.#fullPages) yield JSON.parse(inflateRawSync(page).toString()) as string[];
    if (this.#lastPage.length > 0) yield this.#lastPage;
  }
}
