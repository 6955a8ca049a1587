import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../crd/status.ts';
import type { ToldTimes } from './step-result.ts';
import type { Window } from './traffic/gap.ts';
import { monotonicMs } from './traffic/monotonic.ts';
import type { Narrator } from './view/narrator.ts';
import { type Observed, untilClientsWrite } from './waits.ts';

/** What the steps play with. */
export interface Play extends Observed {
  readonly narrator: Narrator;
  /** Time (ms) to read what is about to be shown, and again to see what came of it. */
  readonly pauseMs: number;
}

/** One step of the demo that is measured. */
export interface Step {
  readonly name: string;
  readonly says: string;
  /** Does what is to be shown and resolves when the group has dealt with it. */
  readonly act: (play: Play) => Promise<void>;
}

/** When a step's act began and ended (monotonic ms), and what the controller told of it. */
export interface Played {
  readonly name: string;
  readonly window: Window;
  readonly told: ToldTimes;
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
    told: changed ? toldTimes(status.latest) : {},
  };
}

export function isReady({ conditions }: Status): boolean {
  return conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
}

function toldTimes({ lastTransition: last }: Status): ToldTimes {
  const [detect, promote, units] = [last?.detectSeconds, last?.promoteSeconds, last?.unitsSeconds];
  return {
    ...(detect === undefined ? {} : { detectMs: detect * 1_000 }),
    ...(promote === undefined ? {} : { promoteMs: promote * 1_000 }),
    ...(units === undefined ? {} : { unitsMs: units * 1_000 }),
  };
}
