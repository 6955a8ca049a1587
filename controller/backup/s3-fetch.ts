import { terminalText } from '../ports/terminal-text.ts';
import { inBlocks } from './chunks.ts';

/** An error that the store reported. */
export class S3Refusal extends Error {
  readonly status: number;
  readonly s3Code: string;

  constructor(status: number, body: string) {
    const field = (name: string): string =>
      terminalText(new RegExp(`<${name}>([^<]{0,300})`).exec(body)?.[1] ?? '');
    super([`status ${status}`, field('Code'), field('Message')].filter(Boolean).join(', '));
    this.status = status;
    this.s3Code = field('Code');
  }

  get isTransient(): boolean {
    return this.status >= 500 || [200, 408, 429].includes(this.status) || this.s3Code === 'RequestTimeout';
  }
}

/** S3 may send status 200 first and fail afterwards. */
export const isErrorDocument = (body: string): boolean => /^\s*(?:<\?xml[^>]*>\s*)?<Error[\s>]/.test(body);

const uploadBlockBytes = 65_536;

/** A fetch for the S3 library that throws on every error reply, and times out only when no byte moves for `silenceMs`. */
export const s3Fetch =
  (silenceMs: number): typeof fetch =>
  async (url, init = {}) => {
    const response = await fetchUntilSilent(url, init, silenceMs);
    const isDownload = init.method === 'GET' && !String(url).includes('?');
    if (response.ok && isDownload) return response;
    const body = await response.text();
    if (!response.ok || isErrorDocument(body)) throw new S3Refusal(response.status, body);
    return new Response(body === '' ? null : body, response);
  };

async function fetchUntilSilent(
  url: Parameters<typeof fetch>[0],
  init: RequestInit,
  silenceMs: number,
): Promise<Response> {
  const abort = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  // The timer runs only while we wait for the store, not while the reader is busy.
  const timed = <T>(waiting: Promise<T>): Promise<T> => {
    timer = setTimeout(
      () => abort.abort(new Error(`timed out after ${silenceMs / 1000} s without data`)),
      silenceMs,
    );
    return waiting.finally(() => clearTimeout(timer));
  };
  async function* sending(bytes: Uint8Array): AsyncGenerator<Buffer> {
    for await (const block of inBlocks(
      [Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)],
      uploadBlockBytes,
    )) {
      timer?.refresh();
      yield block;
    }
  }
  // To be able to follow a redirect, fetch would buffer the whole body.
  const upload: RequestInit =
    init.body instanceof Uint8Array && init.body.length > uploadBlockBytes
      ? { body: sending(init.body), duplex: 'half', redirect: 'error' }
      : {};
  const response = await timed(fetch(url, { ...init, ...upload, signal: abort.signal }));
  const reader = response.body?.getReader();
  if (reader === undefined) return response;
  const body = new ReadableStream({
    async pull(stream) {
      const { done, value } = await timed(reader.read());
      if (done) stream.close();
      else stream.enqueue(value);
    },
    cancel: () => reader.cancel(),
  });
  return new Response(body, response);
}
