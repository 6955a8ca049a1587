import { type Outcome, unknown } from '../../../../reconcilers/action.ts';
import type { ServerView } from '../../../../reconcilers/facts/observation.ts';
import { type Answer, type Command, type Send, textOf } from '../answers.ts';
import { type ClientAccess, fieldOf, hasFlag, idOf, killById, killInBatches } from '../client-list.ts';
import { childHoldsSockets, childSecondsIn, parseInfo } from '../probe/info.ts';
import { Crowd, crowdSize } from './crowd.ts';
import { LateClients, readCounters } from './late-clients.ts';
import { countHooks, hooksIn, killSubscribers, listSubscribers, onlyListens } from './subscribers.ts';

const killClients: Command = ['client', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes'];

interface Server extends ClientAccess {
  /** Called after all other clients were disconnected. */
  readonly onKilled: () => void;
}

/**
 * Decides which clients of a demoted primary are disconnected, and when (docs/design/switchover.md#the-handover).
 *
 * REPLICAOF answers every blocked client with UNBLOCKED, on which a Celery worker exits for good. So `begin` kills the
 * clients that may be blocked first, in the same write. `dropClients` kills the rest, including subscribers, after the
 * promotion, when that delays no write. In later passes, `dropLateClients` kills those that come back.
 *
 * Before Redis 7.2, a fork holds the clients' sockets, so killed clients would hang until it exits. While one
 * runs, they stay connected and get UNBLOCKED or READONLY at once. `note` disconnects them when a probe shows
 * that it has exited.
 */
export class Demotion {
  readonly #server: Server;
  #view: ServerView | undefined;
  #forkHoldsSockets = false;
  #isReplica = false;
  /** True while disconnecting the clients has to wait for a fork (BGSAVE or AOF rewrite) to exit. */
  #isDropDeferred = false;
  #crowd: Crowd | undefined;
  /** IDs of the subscribers that also block or write, as RESP3 allows. */
  #busySubscribers: readonly number[] = [];
  #late: LateClients | undefined;
  /** True once no subscriber is left from a demotion by another controller. */
  #isRidOfOldSubscribers = false;
  #isChecking = false;

  constructor(server: Server) {
    this.#server = server;
  }

  get forkHoldsSockets(): boolean {
    return this.#forkHoldsSockets;
  }

  /** Records a probe, and carries out a deferred disconnect. */
  note(view: ServerView): void {
    this.#forkHoldsSockets = view.childHasSocketsSeconds !== undefined;
    this.#isReplica = view.role === 'replica';
    if (!this.#isReplica || view.runId !== this.#view?.runId) {
      this.#isDropDeferred = false;
      this.#late = undefined;
    }
    this.#view = view;
    this.#forgetSurvey();
    if (this.#isDropDeferred && !this.#forkHoldsSockets) void this.dropClients();
  }

  /** Lists the clients before a switchover pauses writes, to pick whom `begin` kills. A timeout only costs time. */
  async survey(timeoutMs: number): Promise<void> {
    const isCrowded = (this.#view?.clients ?? 0) > crowdSize;
    const question: Command = isCrowded ? ['client', 'LIST'] : listSubscribers;
    const [lines = []] = await this.#server.list([question], timeoutMs);
    this.#crowd = isCrowded ? Crowd.of(lines) : undefined;
    // With many clients, pick only the blocked subscribers: more CLIENT KILL ID commands would prolong the pause.
    const busy = lines.filter((line) => (isCrowded ? hasFlag(line, /P.*b|b.*P/) : !onlyListens(line)));
    this.#busySubscribers = busy.map(idOf);
  }

  /** What `Crowd` sends with CLIENT PAUSE and each later read of the offset, to learn which clients are blocked. */
  get queries(): readonly Command[] {
    return this.#crowd?.queries ?? [];
  }

  noteReplies(answers: readonly Answer[]): void {
    this.#crowd?.noteReplies(answers, this.#busySubscribers.length);
  }

  /** Checks the INFO of an offset read for a fork, which may have begun since the probe, while programs stopped. */
  notePosition(answers: readonly Answer[]): void {
    this.#forkHoldsSockets =
      childHoldsSockets(this.#view?.version) &&
      childSecondsIn(parseInfo(answers.map(textOf).join(''))) !== undefined;
  }

  /** Marks the node as demoted, and returns the CLIENT KILL commands to send before REPLICAOF. */
  begin(): readonly Command[] {
    this.#isReplica = true;
    const { role, deniedCommands = [], renamedCommands = [] } = this.#view ?? {};
    const missing = [...deniedCommands, ...renamedCommands];
    // A demotion that Redis will refuse must not disturb the clients.
    const mayKill = role === 'primary' && !missing.includes('replicaof') && !missing.includes('client|kill');
    if (!mayKill || this.#forkHoldsSockets) return [];
    const normal = this.#crowd?.beforeDemotion?.map(killById) ?? [killClients];
    return [...this.#busySubscribers.map(killById), ...normal];
  }

  async dropClients(why?: 'demoted'): Promise<Outcome> {
    const { send } = this.#server;
    const pausedWriters = this.#crowd?.afterPromotion ?? [];
    const busy = this.#busySubscribers.length;
    this.#forgetSurvey();
    if (why === 'demoted') this.#late = new LateClients(performance.now());
    this.#isDropDeferred = this.#isReplica && this.#forkHoldsSockets;
    if (this.#isDropDeferred) return { kind: 'done' };
    const dropped = await send([...pausedWriters.map(killById), killClients, ...readCounters]);
    if (dropped.kind !== 'done') return dropped;
    this.#late?.noteCounters(dropped.value.slice(-readCounters.length));
    const killed = await send([countHooks, killSubscribers]);
    if (killed.kind !== 'done') return killed;
    this.#server.onKilled();
    this.#isRidOfOldSubscribers = true;
    const [hooks, count] = killed.value;
    const subscribers = busy + (count && 'value' in count ? Number(count.value) : 0) - hooksIn(hooks);
    return { kind: 'done', ...(this.#isReplica && subscribers > 0 && { detail: { subscribers } }) };
  }

  /**
   * Kills clients that came back to this demoted primary. `seconds`, the time since it was replaced, lets this process
   * follow up on another controller's demotion. That needs no claim of the epoch: at worst, clients reconnect.
   */
  async dropLateClients(seconds?: number): Promise<Outcome> {
    if (this.#isChecking || this.#forkHoldsSockets || !this.#isReplica)
      return unknown('The clients cannot be checked yet.');
    this.#isChecking = true;
    if (seconds !== undefined) {
      this.#late ??= new LateClients(performance.now() - seconds * 1000, 'inherited');
      if (!this.#isRidOfOldSubscribers) await this.#dropOldSubscribers(seconds);
    }
    if (this.#late !== undefined && performance.now() < this.#late.until)
      await this.#dropReturned(this.#late);
    this.#isChecking = false;
    return { kind: 'done' };
  }

  /** Kills subscribers older than the demotion, if its controller died before it had. Newer ones chose the replica. */
  async #dropOldSubscribers(seconds: number): Promise<void> {
    const late = this.#late;
    const [lines] = await this.#server.list([listSubscribers]);
    if (lines === undefined || this.#late !== late) return;
    const old = lines.filter((line) => Number(fieldOf(line, 'age')) >= Math.floor(seconds));
    const outcome = await killInBatches(this.#server.query, old.map(idOf));
    this.#isRidOfOldSubscribers ||= outcome.kind === 'done';
  }

  /** Disconnects the clients that came back. The node may be promoted during each wait, which clears `#late`. */
  async #dropReturned(late: LateClients): Promise<void> {
    const { send, query, list } = this.#server;
    const counters = await query(readCounters);
    if (counters.kind !== 'done' || this.#late !== late) return;
    const targets = late.chooseTargets(counters.value, performance.now(), this.#view?.version);
    if (targets.subscribers) await send([killSubscribers]);
    if (targets.writers) return this.#dropWriters(late, late.isInherited ? query : send);
    if (!targets.publishers) return;
    const [lines = []] = await list([['client', 'LIST']]);
    if (this.#late === late) await killInBatches(send, late.publishersIn(lines, performance.now()));
  }

  /** Disconnects every client that may have written, which is all but the subscribers that only listen. */
  async #dropWriters(late: LateClients, send: Send): Promise<void> {
    const [subscribers = []] = await this.#server.list([listSubscribers]);
    if (this.#late !== late) return;
    const busy = subscribers.filter((line) => !onlyListens(line)).map(idOf);
    const dropped = await send([...busy.map(killById), killClients, ...readCounters]);
    if (dropped.kind !== 'done') return;
    late.noteCounters(dropped.value.slice(-readCounters.length));
    this.#server.onKilled();
  }

  /** Cancels pending disconnects: the node is the primary again, so its clients are in the right place. */
  notePromotion(): void {
    this.#isReplica = false;
    this.#isDropDeferred = false;
    this.#late = undefined;
  }

  #forgetSurvey(): void {
    this.#crowd = undefined;
    this.#busySubscribers = [];
  }
}
