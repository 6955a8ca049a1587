import { heartbeatOf } from '../../../controller/commands/demo/bot-record.ts';
import type { TransitionRecord } from '../../../crd/status.ts';
import type { ChaosLedger } from '../excuses/ledger.ts';
import { isPlanned } from './attribution.ts';
import { mayBeUnreplicated } from './evicted.ts';
import type { History } from './history.ts';
import type { Loss } from './losses.ts';
import { bytesOf, textOf } from './losses.ts';
import { timelineOf } from './timeline.ts';
import { commandBytes, type WriteRecord } from './write-log.ts';

/** The lost bytes that the controller reported, compared with the real loss. */
export interface Counts {
  readonly problems: readonly string[];
  /** By how much an estimate was above what was lost, at the most. */
  readonly estimatedAbove: number;
}

/** How long (ms) before and after the writers' lost writes those of the bots may be lost too. */
const aroundMs = 250;
const getAckBytes = commandBytes('REPLCONF', 'GETACK', '*');
/** What no log records, in each second: a PING, the GETACK of two WAITs that time out, and a timed-out write of each bot. */
const unloggedBytesPerSecond = commandBytes('PING') + 2 * getAckBytes + 2 * 60;
/** The same, once: SELECT, and the writes that were on their way unanswered. */
const onceBytes = 2_000;

interface LostWrites {
  /** By the change that lost them. */
  readonly lost: ReadonlyMap<TransitionRecord, readonly WriteRecord[]>;
  /** Taken by nodes that did not lead. */
  readonly strays: readonly WriteRecord[];
  /** Missing on a primary with too little memory. */
  readonly evicted: readonly WriteRecord[];
}

export function judgeCounts(
  history: History,
  losses: readonly Loss[],
  { lost, strays, evicted }: LostWrites,
  ledger: ChaosLedger,
): Counts {
  const tooLow = losses.filter(
    ({ kind, countedBytes, boundedBytes, bytes }) =>
      !isPlanned(kind) && (countedBytes === undefined || countedBytes + boundedBytes < bytes),
  );
  const problems = tooLow.map(
    (loss) =>
      `${textOf(loss)}, but the controller counted ${loss.countedBytes ?? 'nothing'}${loss.exact === true ? ' and called that exact' : ''}`,
  );
  let estimatedAbove = 0;
  const uncounted = new Set(strays);
  const { true: botStrays = [], false: botWrites = [] } = Object.groupBy(
    botWritesOf(history),
    ({ isStray }) => `${isStray}`,
  );
  for (const record of history.transitions) {
    const { kind, epoch, lostBytes, lostBytesExact, lostBytesKnown } = record;
    if (lostBytes === undefined) continue;
    const certain = [...(lost.get(record) ?? []), ...alone(record, strays, history)];
    if (lostBytes >= bytesOf(certain)) for (const write of certain) uncounted.delete(write);
    const own = isPlanned(kind) ? certain : [...certain, ...mayBeUnreplicated(evicted, record, history)];
    const ownBytes = bytesOf(own) + sumOf(alone(record, botStrays, history));
    const above = lostBytes - ownBytes;
    if (lostBytesExact !== true && lostBytesKnown !== true) estimatedAbove = Math.max(estimatedAbove, above);
    else if (above > (isPlanned(kind) ? 0 : overheadOf(record, own, botWrites, history)))
      problems.push(
        `${kind} of epoch ${epoch} lost ${lostBytesExact ? 'exactly' : 'at least'} ${lostBytes} bytes by the controller, which is far more than was lost (${ownBytes})`,
      );
    else if (above > 0) ledger.excuse('untracked-writes', `epoch ${epoch}`);
  }
  for (const { node, answered } of uncounted) {
    const rejoin = history.rejoined.find((one) => one.node === node && one.at > answered);
    ledger.excuse('second-primary-unreported', `${node} ${rejoin?.at}`);
  }
  return { problems, estimatedAbove };
}

/** From the start of the change until the old primary was in sync again, in monotonic ms. */
function apartSpan({ from, startTime }: TransitionRecord, { rejoined, wallOffsetMs }: History) {
  const began = Date.parse(startTime) - wallOffsetMs;
  const over = rejoined.find(({ node, at }) => node === from && at > began)?.at ?? Number.POSITIVE_INFINITY;
  return { began, over };
}

/** What the old primary took after the change, until it was in sync again: it is lost with the rest, and counted. */
function alone<Write extends Pick<WriteRecord, 'node' | 'answered'>>(
  record: TransitionRecord,
  strays: readonly Write[],
  history: History,
): readonly Write[] {
  const { began, over } = apartSpan(record, history);
  return strays.filter(({ node, answered }) => node === record.from && answered >= began && answered <= over);
}

interface BotWrite extends Pick<WriteRecord, 'node' | 'answered'> {
  readonly bytes: number;
  /** Its server was not the primary. */
  readonly isStray: boolean;
}

function botWritesOf({ botRuns, transitions, wallOffsetMs }: History): BotWrite[] {
  const { leads } = timelineOf(transitions, wallOffsetMs);
  return botRuns.flatMap(({ bot, acks }) => {
    const bytes = commandBytes('SET', ...heartbeatOf(bot));
    return acks.map(({ at, server }) => ({
      node: server,
      answered: at,
      bytes,
      isStray: !leads(server, at, at),
    }));
  });
}

const sumOf = (writes: readonly BotWrite[]): number => writes.reduce((sum, { bytes }) => sum + bytes, 0);

/**
 * What a failover may have lost beside the `lost` writes of the writers. The bots overwrite their keys, so only the
 * time and the server show which of their writes went with those.
 */
function overheadOf(
  record: TransitionRecord,
  lost: readonly WriteRecord[],
  bots: readonly BotWrite[],
  history: History,
): number {
  const { began } = apartSpan(record, history);
  const lastBotWrite = bots
    .filter(({ node, answered }) => node === record.from && answered <= began)
    .reduce((latest, { answered }) => Math.max(latest, answered), 0);
  const times = [...lost.map(({ answered }) => answered), lastBotWrite || began];
  const first = times.reduce((a, b) => Math.min(a, b)) - aroundMs;
  const last = times.reduce((a, b) => Math.max(a, b)) + aroundMs;
  const servers = new Set([record.from, ...lost.map(({ node }) => node)]);
  const beside = bots.filter(
    ({ node, answered }) => servers.has(node) && first <= answered && answered <= last,
  );
  const waits = lost.filter(({ confirmed }) => confirmed).length;
  return sumOf(beside) + waits * getAckBytes + (unloggedBytesPerSecond * (last - first)) / 1000 + onceBytes;
}
