import { monotonicMs, readBotRecords } from '../lab/bot-log.ts';
import { type NodeName, nodeNames } from './group-document.ts';
import { longestPauseMs } from './longest-pause.ts';
import { isMove, type Stage } from './stage.ts';

/** Something that people do on an ordinary day. */
export interface OrdinaryStep {
  readonly what: string;
  /** It restarts the programs, or moves them, by its nature. */
  readonly movesPrograms?: boolean;
  readonly act: (stage: Stage) => Promise<void>;
}

/** A sign of life is due every 5 ms: the last one before the step is among these. */
const overlapMs = 1_000;
const noticeMs = 2_200;

/** Takes the step, and waits until all is well by itself. How long (ms) a program stood still meanwhile. */
export async function takeStep(stage: Stage, step: OrdinaryStep, primary: NodeName): Promise<number> {
  const sinceMs = monotonicMs();
  const before = stage.actions.length;
  await step.act(stage);
  // Status may still be the one from before: the controller has two looks to take notice.
  await stage.doneWithin(noticeMs);
  await stage.settled(primary);
  await stage.until(
    'the standby could take over again',
    (status) => stage.condition('FailoverReady', status)?.status === 'True',
  );
  await stage.written();
  const records = readBotRecords(stage.lab, nodeNames).map((record) => ({
    ...record,
    events: record.events.filter(({ atMs }) => atMs >= sinceMs - overlapMs),
  }));
  const starts = records.flatMap(({ events }) =>
    events.filter(({ kind, atMs }) => kind === 'start' && atMs >= sinceMs),
  );
  const moved = stage.actions.slice(before).filter(isMove);
  if (step.movesPrograms !== true && starts.length > 0)
    throw new Error(`${step.what}: ${starts.length} programs were started anew (${moved.join(', ')})`);
  return Math.round(longestPauseMs(records, 'tick'));
}
