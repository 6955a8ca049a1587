import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { allWorkOn, readBotRuns } from './bot-record.ts';
import { botNames, type NodeName, type Stage } from './stage.ts';
import type { StatusPredicate, StatusWatch } from './status-watch.ts';
import type { ReportedTimes } from './step-result.ts';
import type { Window } from './traffic/gap.ts';
import { monotonicMs } from './traffic/monotonic.ts';
import type { Traffic } from './traffic/traffic.ts';
import type { Narrator } from './view/narrator.ts';

export interface Play {
  readonly stage: Stage;
  readonly status: StatusWatch;
  readonly traffic: Traffic;
  /** Aborted, with the reason, when the demo must stop early. */
  readonly ended: AbortSignal;
  readonly narrator: Narrator;
  /** Pause (ms) before and after each step, so that the viewer can read it. */
  readonly pauseMs: number;
}

export interface Step {
  readonly name: string;
  readonly says: string;
  /** Triggers the event, and resolves when the group has recovered from it. */
  readonly act: (play: Play) => Promise<void>;
}

/** When a step began and ended (monotonic ms), and the timings that the controller reported for it. */
export interface Played {
  readonly name: string;
  readonly window: Window;
  readonly told: ReportedTimes;
}

export async function playStep(play: Play, step: Step): Promise<Played> {
  const { narrator, status, pauseMs } = play;
  narrator.begin(step.name, step.says);
  await delay(pauseMs, undefined, { signal: play.ended });
  const epoch = status.latest.epoch ?? 0;
  const from = monotonicMs();
  await step.act(play);
  // A writer that is still reconnecting could reach the wrong server in the next step.
  await untilClientsWrite(play);
  await delay(pauseMs, undefined, { signal: play.ended });
  const changed = (status.latest.lastTransition?.epoch ?? 0) > epoch;
  return {
    name: step.name,
    window: { from, to: monotonicMs() },
    told: changed ? reportedTimes(status.latest) : {},
  };
}

export const isReady = (status: Status): boolean => isTrue(status, 'Ready');

function reportedTimes({ lastTransition: last }: Status): ReportedTimes {
  const [detect, promote, units] = [last?.detectSeconds, last?.promoteSeconds, last?.unitsSeconds];
  return {
    ...(detect === undefined ? {} : { detectMs: detect * 1_000 }),
    ...(promote === undefined ? {} : { promoteMs: promote * 1_000 }),
    ...(units === undefined ? {} : { unitsMs: units * 1_000 }),
  };
}

/** Upper limit for any wait, in ms. It only stops a demo that is stuck, so it allows for a very slow machine. */
export const timeoutMs = 120_000;
const pollMs = 20;

/** Polls until the condition holds. Throws at the timeout, or when the demo is aborted. */
export async function until(
  { ended }: Pick<Play, 'ended'>,
  what: string,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  const deadline = monotonicMs() + timeoutMs;
  while (!(await holds())) {
    ended.throwIfAborted();
    if (monotonicMs() > deadline)
      throw new Error(`timed out after ${timeoutMs / 1_000} s waiting until ${what}`);
    await delay(pollMs);
  }
}

export function untilStatus(
  play: Pick<Play, 'status' | 'ended'>,
  what: string,
  passes: StatusPredicate,
): Promise<void> {
  return until(play, what, () => passes(play.status.latest));
}

/** Waits until each bot on the node has logged a new acknowledged write. */
export function untilBotsWorkOn(play: Pick<Play, 'stage' | 'ended'>, node: NodeName): Promise<void> {
  const since = monotonicMs();
  return until(play, `both bots work on ${node}`, () =>
    allWorkOn(readBotRuns(play.stage.records, node), botNames, { node, since }),
  );
}

export function untilClientsWrite(play: Pick<Play, 'traffic' | 'ended'>): Promise<void> {
  const from = monotonicMs();
  return until(play, 'all clients write', async () => {
    const { acked } = await play.traffic.report({ from });
    return acked.every(({ ranges }) => ranges.length > 0);
  });
}

/** Waits until the standby is in sync, and its bots are started and wait for a promotion. */
export function untilStandbyReady(play: Pick<Play, 'status' | 'ended'>, node: NodeName): Promise<void> {
  return untilStatus(play, `${node} is ready to take over`, (status: Status) => {
    const { units = [], inSync } = status.nodes?.find(({ name }) => name === node) ?? {};
    return (
      inSync !== undefined && units.filter(({ state }) => state === 'waiting').length === botNames.length
    );
  });
}
