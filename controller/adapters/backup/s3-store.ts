import { createHash } from 'node:crypto';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { S3mini } from 's3mini';
import { backoffMs } from '../../../reconcilers/backoff.ts';
import { attempt } from '../../ports/error-code.ts';
import type { BackupStore } from './backup-store.ts';
import { inBlocks } from './chunks.ts';
import { failureAt } from './failures.ts';
import { isErrorDocument, S3Refusal, s3Fetch } from './s3-fetch.ts';

/** The size of one part of a multipart upload, which is in memory while it is sent. S3 allows 10,000 parts. */
const partBytes = 16 * 1_048_576;
const maxRetries = 3;
const fileType = 'application/octet-stream';

export interface S3Options {
  readonly endpoint: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** The prefix of all object keys, such as `quantshift/`. */
  readonly prefix: string;
}

/** fetch wraps the real reason in "fetch failed", and a proxy's refusal also in "Request was cancelled". */
const rootCause = (error: Error): Error => (error.cause instanceof Error ? rootCause(error.cause) : error);

/** Stores backups in an S3-compatible bucket. Transient errors are retried with backoff. */
export class S3Store implements BackupStore {
  readonly place: string;
  readonly #bucket: S3mini;
  readonly #prefix: string;
  readonly #firstRetryMs: number;
  readonly #closed = new AbortController();

  constructor({ prefix, ...options }: S3Options, { idleMs = 60_000, firstRetryMs = 1_000 } = {}) {
    this.#bucket = new S3mini({
      ...options,
      fetch: s3Fetch(idleMs, [options.accessKeyId, options.secretAccessKey], this.#closed.signal),
    });
    this.#firstRetryMs = firstRetryMs;
    this.#prefix = prefix;
    this.place = `${options.endpoint.replace(/\/$/, '')}/${prefix}`;
  }

  async names(): Promise<readonly string[]> {
    const objects = await this.#retry(() => this.#bucket.listObjects('/', this.#prefix));
    return (objects ?? []).map(({ Key: key }) => key.slice(key.lastIndexOf('/') + 1));
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    // Some stores, such as R2, require parts of equal size.
    const parts = inBlocks(content, partBytes);
    try {
      // List first, which fails if the endpoint names no bucket. A PUT would mistake the group's name for the bucket.
      if (this.#bucket.endpoint.pathname === '/') await this.names();
      await this.#upload(this.#prefix + name, parts);
    } catch (cause) {
      throw failureAt(this.place, cause);
    } finally {
      // After a failure, close the source without reading the rest.
      await parts.return(undefined).catch(() => undefined);
    }
  }

  async #upload(key: string, parts: AsyncGenerator<Buffer>): Promise<void> {
    const first = await parts.next();
    const second = await parts.next();
    if (second.done === true) {
      const whole = first.value ?? Buffer.alloc(0);
      await this.#retry(async () =>
        this.#bucket.putObject(key, whole, fileType, undefined, await checksumOf(whole)),
      );
      return;
    }
    const upload = await this.#retry(() => this.#bucket.getMultipartUploadId(key, fileType));
    try {
      const send = (part: Buffer, number: number) =>
        this.#retry(async () =>
          this.#bucket.uploadPart(key, upload, part, number, {}, undefined, await checksumOf(part)),
        );
      const sentParts = [await send(first.value ?? Buffer.alloc(0), 1), await send(second.value, 2)];
      for await (const part of parts) sentParts.push(await send(part, sentParts.length + 1));
      await this.#retry(() => this.#bucket.completeMultipartUpload(key, upload, sentParts));
    } catch (cause) {
      await this.#bucket.abortMultipartUpload(key, upload).catch(() => undefined);
      throw cause;
    }
  }

  async remove(name: string): Promise<void> {
    await this.#retry(() =>
      this.#bucket.deleteObject(this.#prefix + name).catch((cause: unknown) => {
        if (!(cause instanceof S3Refusal && cause.s3Code === 'NoSuchKey')) throw cause;
      }),
    );
  }

  close(): void {
    this.#closed.abort();
  }

  /** Streams an object. After a failure, resumes with a range request. */
  async *read(name: string): AsyncGenerator<Buffer> {
    let delivered = 0;
    for (let failures = 1; ; failures += 1)
      try {
        const { status, body } = await this.#bucket.getObjectRaw(
          this.#prefix + name,
          delivered === 0,
          delivered,
        );
        // A store that ignores the range starts from the beginning.
        let position = status === 206 ? delivered : 0;
        for await (const bytes of body ?? []) {
          const chunk = Buffer.from(bytes);
          if (position === 0 && isErrorDocument(chunk.toString()))
            throw new S3Refusal(status, chunk.toString());
          const newBytes = chunk.subarray(delivered - position);
          position += chunk.length;
          if (newBytes.length === 0) continue;
          [delivered, failures] = [position, 1];
          yield newBytes;
        }
        return;
      } catch (cause) {
        await this.#backOff(cause, failures, name);
      }
  }

  async #retry<T>(request: () => Promise<T>): Promise<T> {
    for (let failures = 1; ; failures += 1)
      try {
        return await request();
      } catch (cause) {
        await this.#backOff(cause, failures);
      }
  }

  /** Waits for the next attempt, or throws UnderstudyError. */
  async #backOff(cause: unknown, failures: number, name = ''): Promise<void> {
    if (failures > maxRetries || (cause instanceof S3Refusal && !cause.isTransient))
      throw failureAt(this.place + name, cause instanceof TypeError ? rootCause(cause) : cause);
    await delay(backoffMs(failures, this.#firstRetryMs, Number.POSITIVE_INFINITY), undefined, {
      signal: this.#closed.signal,
    });
  }
}

/** Hashing this much holds up the event loop for about 2 ms. */
const hashSliceBytes = 1_048_576;

/** The Content-MD5 header, without which a bucket with Object Lock refuses an upload. */
async function checksumOf(body: Buffer): Promise<Record<string, string>> {
  // In FIPS mode there is no MD5.
  const hash = attempt(() => createHash('md5'));
  if (hash === undefined) return {};
  for (let at = 0; at < body.length; at += hashSliceBytes)
    await nextTurn(hash.update(body.subarray(at, at + hashSliceBytes)));
  return { 'content-md5': hash.digest('base64') };
}
