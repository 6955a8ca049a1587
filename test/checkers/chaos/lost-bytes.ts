import type { TransitionRecord } from '../../../crd/status.ts';
import type { ChaosLedger } from '../excuses/ledger.ts';
import { isPlanned } from './attribution.ts';
import { mayBeUnreplicated } from './evicted.ts';
import type { History } from './history.ts';
import type { Loss } from './losses.ts';
import { bytesOf, textOf } from './losses.ts';
import type { WriteRecord } from './write-log.ts';

/** The lost bytes that the controller reported, compared with the real loss. */
export interface Counts {
  readonly problems: readonly string[];
  /** By how much an estimate was above what was lost, at the most. */
  readonly estimatedAbove: number;
}

/**
 * What else is in the stream than acknowledged writes of the writers: of two bots that write every 10 ms at the most
 * (`SET bot:equity-bot "a 123456"`: 57 bytes), for as long as writes were lost and a little around it; and once what
 * was on its way unanswered, SELECT, PINGs (14 bytes a second) and REPLCONF GETACK.
 */
const botBytesPerMs = (2 * 60) / 10;
const aroundMs = 250;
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
  for (const record of history.transitions) {
    const { kind, epoch, lostBytes, lostBytesExact, lostBytesKnown } = record;
    if (lostBytes === undefined) continue;
    const certain = [...(lost.get(record) ?? []), ...alone(record, strays, history)];
    if (lostBytes >= bytesOf(certain)) for (const write of certain) uncounted.delete(write);
    const own = isPlanned(kind) ? certain : [...certain, ...mayBeUnreplicated(evicted, record, history)];
    const above = lostBytes - bytesOf(own);
    if (lostBytesExact !== true && lostBytesKnown !== true) estimatedAbove = Math.max(estimatedAbove, above);
    else if (above > (isPlanned(kind) ? 0 : overheadOf(own)))
      problems.push(
        `${kind} of epoch ${epoch} lost ${lostBytesExact ? 'exactly' : 'at least'} ${lostBytes} bytes by the controller, which is far more than was lost (${bytesOf(own)})`,
      );
    else if (above > 0) ledger.excuse('untracked-writes', `epoch ${epoch}`);
  }
  for (const { node, answered } of uncounted) {
    const rejoin = history.rejoined.find((one) => one.node === node && one.at > answered);
    ledger.excuse('second-primary-unreported', `${node} ${rejoin?.at}`);
  }
  return { problems, estimatedAbove };
}

/** What the old primary took after the change, until it was in sync again: it is lost with the rest, and counted. */
function alone(
  { from, startTime }: TransitionRecord,
  strays: readonly WriteRecord[],
  { rejoined, wallOffsetMs }: History,
): readonly WriteRecord[] {
  const began = Date.parse(startTime) - wallOffsetMs;
  const over = rejoined.find(({ node, at }) => node === from && at > began)?.at ?? Number.POSITIVE_INFINITY;
  return strays.filter(({ node, answered }) => node === from && answered >= began && answered <= over);
}

function overheadOf(lost: readonly WriteRecord[]): number {
  const times = lost.map(({ answered }) => answered);
  const lasted =
    times.length === 0 ? 0 : times.reduce((a, b) => Math.max(a, b)) - times.reduce((a, b) => Math.min(a, b));
  return onceBytes + botBytesPerMs * (lasted + 2 * aroundMs);
}
