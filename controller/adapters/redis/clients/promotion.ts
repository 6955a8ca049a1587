import { type Command, list, type Send } from '../answers.ts';

/** StackExchange.Redis remembers each node's role for a minute, unless a message on this channel makes it ask again. */
const channel = '__Booksleeve_MasterChanged';
/** When (ms after the promotion) it is sent. The library ignores it while it waits for a dead node, by default for 5 s. */
const scheduleMs = [0, 2_000, 6_000];

/** Announces one promotion to the clients of that node. Nothing waits for it, and a refusal has no consequence. */
export class PromotionNotice {
  #dueAt = scheduleMs.map((ms) => performance.now() + ms);

  /** `sendAside` uses another connection, because a pause of writes holds PUBLISH too. */
  async sendIfDue(query: Send, sendAside: (commands: readonly Command[]) => Promise<unknown>): Promise<void> {
    const later = this.#dueAt.filter((at) => at > performance.now());
    if (later.length === this.#dueAt.length) return;
    this.#dueAt = later;
    const counted = await query([['pubsub', 'NUMSUB', channel]]);
    if (counted.kind === 'done' && Number(list(counted.value[0])[1]) > 0)
      await sendAside([['publish', channel, '*']]);
  }
}
