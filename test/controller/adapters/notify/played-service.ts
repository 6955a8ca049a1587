import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { freePort } from '../../../support/redis/free-port.ts';
import { type ServiceName, type ServiceSchema, serviceSchemas } from './service-schemas.ts';

/** How it answers: as the real one does, with this status, or not at all. */
export type Mood = 'well' | 429 | 500 | 'away';

/** What it was sent and took. */
export interface Taken {
  readonly id: string;
  readonly body: unknown;
  readonly headers: IncomingMessage['headers'];
  readonly raw: string;
}

/** A service of the internet, played on a port of this machine: it refuses what the real one would not take. */
export class PlayedService {
  readonly name: ServiceName;
  readonly taken: Taken[] = [];
  /** What the real service would have refused. */
  readonly faults: string[] = [];
  /** Called when a message was taken, before it is answered. */
  onTaken: (taken: Taken) => Promise<void> = async () => undefined;
  readonly #port: number;
  readonly #schema: ServiceSchema;
  #mood: Mood = 'well';
  #server: Server | undefined;

  private constructor(name: ServiceName, port: number) {
    this.name = name;
    this.#port = port;
    this.#schema = serviceSchemas[name];
  }

  static async start(name: ServiceName): Promise<PlayedService> {
    const service = new PlayedService(name, await freePort());
    await service.be('well');
    return service;
  }

  get origin(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  async be(mood: Mood): Promise<void> {
    this.#mood = mood;
    if (mood === 'away') return this.stop();
    if (this.#server !== undefined) return;
    const server = createServer((request, response) => void this.#answer(request, response));
    this.#server = server;
    await new Promise<void>((resolve) => server.listen(this.#port, '127.0.0.1', resolve));
  }

  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined) return;
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    if (request.method === 'GET' && request.url === '/ping') {
      response.end('OK');
      return;
    }
    if (this.#mood === 429 || this.#mood === 500) {
      const wait = this.#mood === 429 ? { 'retry-after': '2' } : {};
      response.writeHead(this.#mood, wait).end('not now');
      return;
    }
    const raw = Buffer.concat(chunks).toString('utf8');
    const fault = this.#faultIn(request, raw);
    if (fault !== undefined) {
      this.faults.push(fault);
      response.writeHead(400).end(fault);
      return;
    }
    const taken = {
      id: String(request.headers['idempotency-key'] ?? ''),
      body: JSON.parse(raw) as unknown,
      headers: request.headers,
      raw,
    };
    this.taken.push(taken);
    await this.onTaken(taken);
    const { status, text } = this.#schema.answer;
    response.writeHead(status).end(text);
  }

  #faultIn({ method, url = '', headers }: IncomingMessage, raw: string): string | undefined {
    const { path, contentType, body } = this.#schema;
    if (method !== 'POST' || !path.test(url))
      return `${this.name}: ${method} ${url} is not one of its addresses`;
    if (headers['content-type'] !== contentType)
      return `${this.name}: content type ${headers['content-type']}`;
    const read = body.safeParse(JSON.parse(raw));
    return read.success ? undefined : `${this.name}: ${read.error.message} in ${raw}`;
  }
}
