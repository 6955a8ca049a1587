import type { Reply } from './line.ts';

/** Sends one command. */
export type Call = (command: string, ...args: string[]) => Promise<unknown>;

export const newsChannel = 'news';
export const missedMessage = 'missed message';
const balances = 'balances';

/** Something that Redis has acknowledged, and that is gone. */
export interface Loss {
  readonly victim: string;
  readonly route?: string;
  readonly cause: string;
}

/** What the Redis of one side has acknowledged. An audit reports each loss once. */
export class Receipts {
  readonly #fields = new Set<string>();
  readonly #keys = new Set<string>();
  readonly #messages = new Set<string>();
  /** By the subscriber's route. */
  readonly #heard: ReadonlyMap<string, Set<string>>;
  #serial = 0;

  constructor(routes: readonly string[]) {
    this.#heard = new Map(routes.map((route) => [route, new Set()]));
  }

  /** Redis 8 replicates this as HSETEX, which 7.0 rejects. Each has a field of its own, so that no later one repairs it. */
  async book(call: Call): Promise<void> {
    const field = this.#next();
    await call('HINCRBYFLOAT', balances, field, '1.5');
    this.#fields.add(field);
  }

  async publish(call: Call): Promise<void> {
    const message = this.#next();
    await call('PUBLISH', newsChannel, message);
    this.#messages.add(message);
  }

  hear(route: string, message: Reply): void {
    this.#heard.get(route)?.add(String(message));
  }

  /** These keys were written, and must exist at the next audit. */
  expect(keys: readonly string[]): void {
    for (const key of keys) this.#keys.add(key);
  }

  /** `deliver` resolves when the subscribers have read what was sent to them before. */
  async audit(call: Call, deliver: () => Promise<unknown>): Promise<Loss[]> {
    const [fields, keys, messages] = [[...this.#fields], [...this.#keys], [...this.#messages]];
    this.#keys.clear();
    this.#messages.clear();
    const present = new Set((await call('HKEYS', balances)) as string[]);
    const lostFields = fields.filter((field) => !present.has(field));
    for (const field of lostFields) this.#fields.delete(field);
    const lostKeys = keys.length === 0 ? 0 : keys.length - Number(await call('EXISTS', ...keys));
    await deliver();
    return [
      ...lostFields.map(() => ({ victim: 'bookkeeper', cause: 'lost write' })),
      ...Array.from({ length: lostKeys }, () => ({ victim: 'data', cause: 'lost key' })),
      ...[...this.#heard].flatMap(([route, heard]) =>
        messages
          .filter((message) => !heard.delete(message))
          .map(() => ({ victim: 'subscriber', route, cause: missedMessage })),
      ),
    ];
  }

  #next(): string {
    this.#serial += 1;
    return String(this.#serial);
  }
}
