import { setTimeout as delay } from 'node:timers/promises';
import { Reason, traitsOf } from '../../../../reconcilers/reasons.ts';
import type { LineFilter } from '../../../support/controller/controller-log.ts';
import type { ControllerProcess } from '../../../support/controller/controller-process.ts';
import { hundredths } from '../../percentile.ts';
import { cpuSeconds, peakMb } from '../../process-cost.ts';
import type { Promotions } from './real-pairs.ts';

export interface MassFailure extends Promotions {
  /** Groups that were blocked, at any moment, for a reason that waits for a person. */
  readonly questions: number;
  /** The number of groups for every reason that blocked one. */
  readonly blocked: Readonly<Record<string, number>>;
  readonly leaseLosses: number;
  readonly cpuPercent: number;
  /** Since the controllers started. */
  readonly peakMb: number;
}

const isQuestion: LineFilter = ({ reason = '', detail = '' }) =>
  traitsOf(reason).waitsFor === 'person' ||
  (!waits.includes(reason) && /accept-data-of|confirm-off/.test(detail));

/** These offer a decision, but end by themselves. */
const waits: readonly string[] = [Reason.PrimaryUnverified, Reason.WaitingForLease, Reason.WaitingForReplica];

/** The work that follows the promotions may cost the Lease too. */
const aftermathMs = 5_000;

export async function massFailure(
  controllers: readonly ControllerProcess[],
  fail: () => Promise<Promotions>,
): Promise<MassFailure> {
  const total = (of: (pid: number) => number): number =>
    controllers.reduce((sum, { pid }) => sum + of(pid), 0);
  const marks = controllers.map(({ mark }) => mark);
  const [begun, cpuBefore] = [performance.now(), total(cpuSeconds)];
  const promotions = await fail();
  await delay(aftermathMs);
  const lines = controllers.flatMap((controller, at) => controller.since(marks[at] ?? 0));
  const blocks = lines.filter(({ msg }) => msg === 'blocked');
  const groupsIn = (some: typeof lines): number => new Set(some.map(({ group }) => group)).size;
  const byReason = Map.groupBy(blocks, ({ reason = '' }) => reason);
  return {
    ...promotions,
    questions: groupsIn(blocks.filter(isQuestion)),
    blocked: Object.fromEntries([...byReason].map(([reason, some]) => [reason, groupsIn(some)])),
    leaseLosses: lines.filter(({ msg }) => msg === 'no longer leading').length,
    cpuPercent: hundredths(((total(cpuSeconds) - cpuBefore) * 100_000) / (performance.now() - begun)),
    peakMb: total(peakMb),
  };
}

/** The period of a container's CPU limit. No more than one period's share can be saved up. */
const periodMs = 100;

/** Acts like a CPU limit, without root: the process is frozen while it has used more than its share. Returns the release. */
export function throttle(controller: ControllerProcess, cores: number): () => void {
  const read = () => ({ at: performance.now(), usedMs: cpuSeconds(controller.pid) * 1_000 });
  let before = read();
  let creditMs = 0;
  const timer = setInterval(() => {
    if (!controller.isRunning) return;
    const now = read();
    creditMs += (now.at - before.at) * cores - (now.usedMs - before.usedMs);
    creditMs = Math.min(creditMs, periodMs * cores);
    before = now;
    if (creditMs < 0) controller.freeze();
    else if (creditMs >= (periodMs * cores) / 2) controller.thaw();
  }, 10);
  return () => {
    clearInterval(timer);
    controller.thaw();
  };
}
