import { Deadline } from '../../time/deadline.ts';
import { type Answer, type Command, textOf } from '../answers.ts';
import { type ClientLine, countClients, fieldOf, hasFlag, idOf, linesOf, listById } from '../client-list.ts';

/** With more clients than this, listing them first saves time: Redis closes about 50 connections in a millisecond. */
export const crowdSize = 500;
/**
 * Each CLIENT KILL ID walks through all clients. With more active ones than this, closing them all is about as fast.
 */
const maxActive = 1_000;
/**
 * This many IDs after the highest listed one count as active, for connections opened between the list and the pause.
 */
const newClientIds = 200;
/** How long into CLIENT PAUSE the list is trusted. An idle client may begin a blocking read, which is not paused. */
const listValidMs = 100;

/** With more clients than this that were last used 2 to 4 s ago, one may well wake during the handover. */
const maxOccasional = 10;

/** Commands that run, and may block, even during CLIENT PAUSE WRITE. Module commands (with a dot) may too. */
const blocksInPause = /^(xread$|wait)|\./;
const blockingCommands = /^(b[lrz]|xread|wait)/;

const isBlocked = (line: ClientLine): boolean => hasFlag(line, /b/);

const isActive = (line: ClientLine): boolean =>
  Number(fieldOf(line, 'idle')) < 2 || isBlocked(line) || blockingCommands.test(fieldOf(line, 'cmd'));

/** Whether an idle client may wake soon. Just after the demotion it would get READONLY, which no pause prevents. */
function isOccasional(line: ClientLine): boolean {
  const idle = Number(fieldOf(line, 'idle'));
  const isUsedSinceLogin = Number(fieldOf(line, 'age')) > idle + 1;
  return idle <= 4 && isUsedSinceLogin && !isActive(line) && !hasFlag(line, /[MSP]/);
}

/**
 * Shortens one switchover of a primary with many clients. Only the active ones are killed before REPLICAOF,
 * so that closing the idle ones does not delay the promotion (docs/design/switchover.md#many-clients). The
 * clients are listed three times:
 * 1. Before CLIENT PAUSE, `of` picks the active ones from the full list.
 * 2. With the pause, the first `noteReplies` records which of those are already blocked.
 * 3. A round trip later, the second `noteReplies` finds the writers that the pause has blocked since. Those can wait.
 */
export class Crowd {
  #active: readonly number[];
  /** The clients that were already blocked when CLIENT PAUSE began; undefined before that. */
  #blockedAtPause: ReadonlySet<number> | undefined;
  /** Writers that wait for the end of the pause. REPLICAOF sends them no UNBLOCKED, so they can be killed later. */
  #pausedWriters: readonly number[] | undefined;
  #listValid: Deadline | undefined;

  private constructor(active: readonly number[]) {
    this.#active = active;
  }

  /** Picks the active clients from a full CLIENT LIST. Returns undefined if too many are active, or may soon be. */
  static of(lines: readonly ClientLine[]): Crowd | undefined {
    const active = lines.filter((line) => isActive(line) && !hasFlag(line, /[MSP]/)).map(idOf);
    if (lines.length === 0 || active.length > maxActive) return undefined;
    if (lines.filter(isOccasional).length > maxOccasional) return undefined;
    const maxId = lines.reduce((max, line) => Math.max(max, idOf(line)), 0);
    return new Crowd([...active, ...Array.from({ length: newClientIds }, (_, at) => maxId + 1 + at)]);
  }

  /** The commands to pipeline after CLIENT PAUSE, and once more in the next round trip. */
  get queries(): readonly Command[] {
    return this.#pausedWriters === undefined && this.#active.length > 0
      ? [countClients, listById(this.#active)]
      : [];
  }

  /** Records the replies to `queries`. `killedAnyway`: how many other blocked clients the demotion disconnects. */
  noteReplies([count, listed]: readonly Answer[], killedAnyway: number): void {
    if (listed === undefined) return;
    const lines = linesOf(listed).filter((line) => !hasFlag(line, /[MS]/));
    const blocked = lines.filter(isBlocked);
    const blockedAtPause = this.#blockedAtPause;
    if (blockedAtPause !== undefined) {
      const isPausedWriter = (line: ClientLine) =>
        !blockedAtPause.has(idOf(line)) && !blocksInPause.test(fieldOf(line, 'cmd'));
      this.#pausedWriters = blocked.filter(isPausedWriter).map(idOf);
      return;
    }
    this.#active = lines.filter((line) => isBlocked(line) || !hasFlag(line, /P/)).map(idOf);
    this.#blockedAtPause = new Set(blocked.map(idOf));
    // Trust the list only if it accounts for all `blocked_clients`: a client that was idle may have blocked since.
    const total = Number(/\nblocked_clients:(\d+)/.exec(textOf(count))?.[1]);
    if (total <= blocked.length + killedAnyway) this.#listValid = new Deadline(listValidMs);
  }

  /**
   * The clients to disconnect before REPLICAOF. undefined means all: the list is too old, or may miss a blocked client.
   */
  get beforeDemotion(): readonly number[] | undefined {
    if ((this.#listValid?.left ?? 0) === 0) return undefined;
    const pausedWriters = new Set(this.#pausedWriters);
    return this.#active.filter((id) => !pausedWriters.has(id));
  }

  /** The clients to disconnect first once there is a new primary. */
  get afterPromotion(): readonly number[] {
    return this.#pausedWriters ?? [];
  }
}
