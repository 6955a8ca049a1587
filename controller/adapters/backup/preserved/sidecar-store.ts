import { createHash, randomUUID } from 'node:crypto';
import type { DirectClient } from '../../../ports/direct-client.ts';
import type { FileStore } from '../../../ports/files/file-store.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { inBlocks } from '../chunks.ts';

const blockBytes = 4_194_304;
/** How long BLPOP waits for the sidecar's reply. Must be below the client's own command timeout. */
const replySeconds = 50;

/**
 * Stores files on a pod's volume. A sidecar (the chart's snapshots.sh) takes the requests through its own small Redis.
 */
export class SidecarStore implements FileStore {
  readonly #client: DirectClient;

  constructor(client: DirectClient) {
    this.#client = client;
  }

  async names(): Promise<readonly string[]> {
    return String(await this.#request('list'))
      .split('\n')
      .filter(Boolean);
  }

  async freeBytes(): Promise<number> {
    return Number(String(await this.#request('free')));
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    const digest = createHash('sha256');
    await this.#request(`begin ${name}`);
    for await (const block of inBlocks(content, blockBytes)) {
      digest.update(block);
      await this.#request(`append ${name} ${block.length}`, block);
    }
    await this.#request(`commit ${name} ${digest.digest('hex')}`);
  }

  async *read(name: string): AsyncGenerator<Buffer> {
    for (let index = 0; ; index += 1) {
      const block = await this.#request(`read ${name} ${index}`);
      yield block;
      if (block.length < blockBytes) return;
    }
  }

  async remove(name: string): Promise<void> {
    await this.#request(`remove ${name}`);
  }

  close(): void {
    this.#client.disconnect();
  }

  /** Sends the sidecar a request and returns its output. A reply ends with + for success or - for failure. */
  async #request(request: string, input?: Buffer): Promise<Buffer> {
    const id = randomUUID();
    if (input !== undefined) await this.#client.callBuffer('SET', `input:${id}`, input, 'EX', replySeconds);
    await this.#client.callBuffer('RPUSH', 'requests', `${id} ${request}`);
    const popped = (await this.#client.callBuffer('BLPOP', `reply:${id}`, replySeconds)) as Buffer[] | null;
    const reply = popped?.[1];
    if (reply === undefined) throw new Error(`its sidecar did not reply within ${replySeconds} s`);
    if (String(reply.subarray(-1)) === '+') return reply.subarray(0, -1);
    throw new Error(terminalText(String(reply.subarray(-300, -1)).trim()));
  }
}
