import { monotonicMs } from '../../../../controller/commands/demo/traffic/monotonic.ts';
import type { ClientKind } from './client-kinds.ts';
import { disconnected, Failure, Line } from './line.ts';
import { type Harm, turnedAway } from './oracle.ts';
import type { Receipts } from './receipts.ts';
import type { Route } from './routes.ts';
import { clientAddress, remoteAddress } from './twin-stage.ts';

/** A reply is worth recording from this long (ms) on. */
const slowMs = 1_000;
/** Connections that are opened at once. More would overflow the server's listen queue. */
const batch = 100;
/** Connections of a crowd that take part in a round. */
const sample = 10;

/** What the clients of one side share. */
interface Surroundings {
  readonly password: string;
  readonly receipts: Receipts;
  readonly record: (harm: Harm) => void;
}

/** One kind of client on one route. It works in rounds, records what goes wrong, and reconnects in its next round. */
export class Client {
  readonly kind: ClientKind;
  readonly route: Route;
  /** Rounds that did what its kind is there for. */
  useful = 0;
  readonly #surroundings: Surroundings;
  #lines: Line[] = [];
  #rounds = 0;
  /** When its connections were last known to be open. */
  #aliveAt = 0;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(kind: ClientKind, route: Route, surroundings: Surroundings) {
    this.kind = kind;
    this.route = route;
    this.#surroundings = surroundings;
  }

  get hasOpenLines(): boolean {
    return this.#lines.some((line) => !line.isClosed);
  }

  /** Runs the work between two rounds. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#turn.then(work);
    this.#turn = mine.catch(() => undefined);
    return mine;
  }

  /** Resolves to whether the round went without harm. */
  round(): Promise<boolean> {
    return this.inTurn(async () => {
      const isWell = (await this.#connect()) && (await this.#work());
      if (this.kind.isFleeting) this.close();
      return isWell;
    });
  }

  close(): void {
    for (const line of this.#lines.splice(0)) line.close();
  }

  async #connect(): Promise<boolean> {
    const wanted = this.route.name === 'direct' ? (this.kind.crowd ?? 1) : 1;
    while (this.#lines.length < wanted) {
      const from = monotonicMs();
      const count = Math.min(batch, wanted - this.#lines.length);
      const causes = await causesOf(Array.from({ length: count }, () => this.#open()));
      // A server at its limit of clients says so and resets the connection. Either may arrive first.
      for (const cause of causes)
        this.#note('error', [disconnected, 'ERR'].includes(cause) ? turnedAway : cause, from);
      if (causes.length > 0) return false;
      this.#aliveAt = from;
    }
    return true;
  }

  async #open(): Promise<void> {
    const localAddress = this.kind.isRemote ? remoteAddress : clientAddress;
    const { password, receipts } = this.#surroundings;
    const line = new Line({ ...(await this.route.find()), localAddress }, (message) =>
      receipts.hear(this.route.name, message),
    );
    try {
      await this.#timed(line.call('AUTH', ...(this.kind.login ?? [password])));
      if (this.kind.greeting !== undefined) await line.call(...this.kind.greeting);
      this.#lines.push(line);
    } catch (error) {
      line.close();
      throw error;
    }
  }

  async #work(): Promise<boolean> {
    const from = monotonicMs();
    this.#rounds += 1;
    // Using every connection would itself act like a slow command. The others are used only once they have closed.
    const works = this.#lines
      .filter((line, at) => at < sample || line.isClosed)
      .map(async (line) => {
        if (await this.kind.work(line, this.#rounds, this.#surroundings.receipts)) this.useful += 1;
      });
    const causes = await this.#timed(causesOf(works));
    for (const cause of causes)
      if (cause === disconnected) this.#note('interruption', cause, this.#aliveAt);
      else this.#note('error', cause, from);
    // The whole crowd reconnects, so that one loss counts once.
    if (causes.includes(disconnected) || causes.includes('READONLY')) this.close();
    this.#aliveAt = from;
    return causes.length === 0;
  }

  async #timed<T>(work: Promise<T>): Promise<T> {
    const from = monotonicMs();
    return work.finally(() => {
      if (monotonicMs() - from > slowMs) this.#note('wait', 'slow reply', from);
    });
  }

  #note(type: Harm['type'], cause: string, from: number): void {
    const { side, name: route } = this.route;
    this.#surroundings.record({ side, type, victim: this.kind.name, route, cause, from, to: monotonicMs() });
  }
}

/** The distinct causes of the failures. */
async function causesOf(works: readonly Promise<void>[]): Promise<string[]> {
  const causes = (await Promise.allSettled(works)).flatMap((end) => {
    if (end.status === 'fulfilled') return [];
    if (end.reason instanceof Failure) return [end.reason.message];
    throw end.reason;
  });
  return [...new Set(causes)];
}
