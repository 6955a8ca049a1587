import type { KeptSubscribers, Outcome } from '../../../../reconcilers/action.ts';
import type { Subscribers } from '../../../../reconcilers/facts/clients/client-view.ts';
import type { ReplicaView, ServerView } from '../../../../reconcilers/facts/observation.ts';
import { type Answer, type Command, type Send, textOf } from '../answers.ts';
import { hasFlag, idOf, killById, type Lister, linesOf, longListMs } from '../client-list.ts';
import { childHoldsSockets, childSecondsIn, parseInfo } from '../probe/info.ts';
import { Crowd, crowdSize } from './crowd.ts';
import { RemainingClients } from './remaining-clients.ts';
import {
  channelQuestions,
  hasKeyspaceEvents,
  hooksIn,
  keyspaceChannels,
  listSubscribers,
  mayStay,
  onlyListens,
} from './subscribers.ts';

const killClients: Command = ['client', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes'];
const killSubscribers: Command = ['client', 'KILL', 'TYPE', 'pubsub'];

/** Without a list of the subscribers within this time (ms), all of them are disconnected. */
const subscriberListMs = 3_000;
/** Each CLIENT KILL ID walks through all clients, so only this many fit into one command timeout. */
const killsAtOnce = 500;

interface Server {
  readonly send: Send;
  readonly list: Lister;
  /** Every other connection has ended, apart from subscribers. */
  readonly onKilled: () => void;
}

/**
 * Decides which clients of a demoted primary are disconnected, and when.
 *
 * REPLICAOF answers every blocked client with UNBLOCKED, on which a Celery worker exits for good. So the clients that may be
 * blocked are disconnected first, in the same write.
 *
 * While a child process holds their sockets, killed clients would wait in silence until it exits. So they stay connected,
 * get UNBLOCKED or READONLY at once, and are disconnected afterwards.
 */
export class Demotion {
  readonly #server: Server;
  #closesClients = false;
  #view: ServerView | undefined;
  #areSocketsHeld = false;
  #isReplica = false;
  /** A disconnect that waits for a child process. */
  #owed: { readonly keep: KeptSubscribers | undefined } | undefined;
  #crowd: Crowd | undefined;
  /** A RESP3 subscriber can block or write too. */
  #busySubscribers: readonly number[] = [];
  #remaining: RemainingClients | undefined;
  #isChecking = false;

  constructor(server: Server) {
    this.#server = server;
  }

  /** Takes a probe, and begins the disconnects that are due by it. */
  note(view: ServerView): Subscribers | undefined {
    const { role, deniedCommands = [], renamedCommands = [] } = view;
    const missing = [...deniedCommands, ...renamedCommands];
    // A demotion that Redis will refuse must not disturb the clients.
    this.#closesClients =
      role === 'primary' && !missing.includes('replicaof') && !missing.includes('client|kill');
    this.#areSocketsHeld = view.socketsHeldSeconds !== undefined;
    this.#isReplica = role === 'replica';
    if (!this.#isReplica || view.runId !== this.#view?.runId) {
      this.#owed = undefined;
      this.#remaining = undefined;
    }
    this.#view = view;
    this.#forgetSurvey();
    if (this.#owed !== undefined && !this.#areSocketsHeld) void this.dropClients(this.#owed.keep);
    if (view.role === 'replica') void this.#checkRemaining(view);
    return this.#remaining?.subscribers(performance.now());
  }

  /** Lists the clients just before a handover pauses writes. Without an answer in time, the handover is only slower. */
  async survey(timeoutMs: number): Promise<void> {
    const isCrowded = (this.#view?.clients ?? 0) > crowdSize;
    const answers = await this.#server.list([isCrowded ? ['client', 'LIST'] : listSubscribers], timeoutMs);
    const lines = linesOf(answers?.[0]);
    this.#crowd = isCrowded ? Crowd.of(lines) : undefined;
    // In a crowd, so many kills by ID would prolong the pause.
    const busy = lines.filter((line) => (isCrowded ? hasFlag(line, /P.*b|b.*P/) : !onlyListens(line)));
    this.#busySubscribers = busy.map(idOf);
  }

  /** To be asked with the pause, and with each position after it. */
  get questions(): readonly Command[] {
    return this.#crowd?.questions ?? [];
  }

  take(answers: readonly Answer[]): void {
    this.#crowd?.take(answers, this.#busySubscribers.length);
  }

  /** A child may have started since the last probe, for example while the programs stopped. */
  notePosition(answers: readonly Answer[]): void {
    this.#areSocketsHeld =
      childHoldsSockets(this.#view?.version) &&
      childSecondsIn(parseInfo(answers.map(textOf).join(''))) !== undefined;
  }

  /** The commands that precede REPLICAOF. */
  begin(): readonly Command[] {
    this.#isReplica = true;
    if (!this.#closesClients || this.#areSocketsHeld) return [];
    const normal = this.#crowd?.beforeDemotion?.map(killById) ?? [killClients];
    return [...this.#busySubscribers.map(killById), ...normal];
  }

  async dropClients(keep?: KeptSubscribers): Promise<Outcome> {
    const waiting = this.#crowd?.afterPromotion ?? [];
    const busy = this.#busySubscribers.length;
    this.#forgetSurvey();
    this.#owed = this.#isReplica && this.#areSocketsHeld ? { keep } : undefined;
    if (this.#owed !== undefined) return { kind: 'done' };
    const dropped = await this.#server.send([...waiting.map(killById), killClients, ...channelQuestions]);
    if (dropped.kind !== 'done') return dropped;
    const channels = dropped.value.slice(-channelQuestions.length);
    const { kept, others } = (keep && (await this.#sortSubscribers(channels, keep))) ?? { kept: [] };
    const killed = await this.#kill(kept.length > 0 && others ? others.map(killById) : [killSubscribers]);
    if (killed.kind !== 'done') return killed;
    this.#server.onKilled();
    if (!this.#isReplica) return { kind: 'done' };
    const subscribers = Math.max(0, busy + kept.length + killed.count - hooksIn(channels));
    this.#remaining?.keep(kept);
    this.#remaining ??= new RemainingClients(kept, Math.max(0, subscribers - kept.length), performance.now());
    return { kind: 'done', ...(subscribers > 0 && { detail: { subscribers } }) };
  }

  async #sortSubscribers(
    channels: readonly Answer[],
    keep: KeptSubscribers,
  ): Promise<{ kept: readonly number[]; others?: readonly number[] }> {
    const questions = [listSubscribers, ...(hasKeyspaceEvents(channels) ? [keyspaceChannels] : [])];
    const [listed, ...rest] = (await this.#server.list(questions, subscriberListMs)) ?? [];
    const kept = new Set(mayStay(listed, [...channels, ...rest], keep).map(idOf));
    return {
      kept: [...kept],
      others: linesOf(listed)
        .map(idOf)
        .filter((id) => !kept.has(id)),
    };
  }

  async #kill(
    commands: readonly Command[],
  ): Promise<{ kind: 'done'; count: number } | Exclude<Outcome, { kind: 'done' }>> {
    let count = 0;
    for (let at = 0; at < commands.length; at += killsAtOnce) {
      const reply = await this.#server.send(commands.slice(at, at + killsAtOnce));
      if (reply.kind !== 'done') return reply;
      for (const answer of reply.value) count += 'value' in answer ? Number(answer.value) : 0;
    }
    return { kind: 'done', count };
  }

  async #checkRemaining(view: ReplicaView): Promise<void> {
    const remaining = this.#remaining;
    if (remaining?.isDue(view, performance.now()) !== true || this.#isChecking || this.#areSocketsHeld)
      return;
    this.#isChecking = true;
    const answers = await this.#server.list(RemainingClients.questions, longListMs);
    // The node may have been promoted meanwhile.
    if (this.#remaining === remaining)
      await this.#kill(remaining.take(answers ?? [], view, performance.now()).map(killById));
    this.#isChecking = false;
  }

  /** The node is the primary again, so all its clients are in the right place. */
  notePromotion(): void {
    this.#isReplica = false;
    this.#owed = undefined;
    this.#remaining = undefined;
  }

  #forgetSurvey(): void {
    this.#crowd = undefined;
    this.#busySubscribers = [];
  }
}
