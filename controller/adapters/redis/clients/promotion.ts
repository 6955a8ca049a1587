import { type Command, list, type Send } from '../answers.ts';

/** StackExchange.Redis remembers each node's role for a minute, unless a message on this channel makes it ask again. */
const channel = '__Booksleeve_MasterChanged';
/** When to publish, in ms after the promotion. The library ignores it while it waits for a dead node, by default 5 s. */
const scheduleMs = [0, 2_000, 6_000];

/** Tells StackExchange.Redis clients of a promotion, by PUBLISH. Best effort: nothing waits for it, errors are ignored. */
export class PromotionNotice {
  #dueAt = scheduleMs.map((ms) => performance.now() + ms);

  /** Publishes if it is time and anyone subscribes. `sendAside` uses another connection, as CLIENT PAUSE blocks PUBLISH. */
  async sendIfDue(query: Send, sendAside: (commands: readonly Command[]) => Promise<unknown>): Promise<void> {
    const later = this.#dueAt.filter((at) => at > performance.now());
    if (later.length === this.#dueAt.length) return;
    this.#dueAt = later;
    const counted = await query([['pubsub', 'NUMSUB', channel]]);
    if (counted.kind === 'done' && Number(list(counted.value[0])[1]) > 0)
      await sendAside([['publish', channel, '*']]);
  }
}
