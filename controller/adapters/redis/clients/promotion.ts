import { type Command, list, type Send } from '../answers.ts';

/** StackExchange.Redis remembers each node's role for a minute, unless a message on this channel makes it ask again. */
const channel = '__Booksleeve_MasterChanged';
/** When (ms after the promotion) it is sent. The library ignores it while it waits for a dead node, by default for 5 s. */
const scheduleMs = [0, 2_000, 6_000];

/** Announces a promotion to the clients of that node. Nothing waits for it, and a refusal has no consequence. */
export class PromotionNotice {
  readonly #query: Send;
  readonly #sendAside: (commands: readonly Command[]) => Promise<unknown>;
  #dueAt: readonly number[] = [];

  /** `sendAside` uses another connection, because a pause of writes holds PUBLISH too. */
  constructor(query: Send, sendAside: (commands: readonly Command[]) => Promise<unknown>) {
    this.#query = query;
    this.#sendAside = sendAside;
  }

  schedule(): void {
    this.#dueAt = scheduleMs.map((ms) => performance.now() + ms);
  }

  /** Call it whenever the node is seen as a primary. */
  async sendIfDue(): Promise<void> {
    const later = this.#dueAt.filter((at) => at > performance.now());
    if (later.length === this.#dueAt.length) return;
    this.#dueAt = later;
    const counted = await this.#query([['pubsub', 'NUMSUB', channel]]);
    if (counted.kind === 'done' && Number(list(counted.value[0])[1]) > 0)
      await this.#sendAside([['publish', channel, '*']]);
  }
}
