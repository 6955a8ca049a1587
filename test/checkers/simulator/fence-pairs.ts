import { FailoverFigures, type Figures } from './failover-figures.ts';
import {
  awaySeconds,
  controllers,
  type FenceCase,
  failsAt,
  failures,
  fences,
  nameOf,
  proofs,
} from './fence-cases.ts';
import type { PowerOff } from './hypervisor.ts';
import type { Scenario } from './scenario.ts';
import { two } from './scenarios.ts';
import { type RunResult, Simulation } from './simulation.ts';

/** Long enough for the node to come back, and for a late power-off to act. */
const measuredSeconds = 60;

/** A new group adopts whichever server has the most writes. */
const startOnA = [
  { at: -89, fault: 'request', node: 'b' },
  { at: -86, fault: 'request', node: 'a' },
] as const;

/** An edit that changes nothing starts a pass. That puts the probes of both runs in step, before a node leaves or returns. */
const inStep = [-2.5, awaySeconds - 1.5].map((at) => ({ at, fault: 'request', node: 'a' }) as const);

export interface Played extends Readonly<Figures> {
  readonly result: RunResult;
  readonly powerOffs: readonly PowerOff[];
}

/** The same faults, in a group with a fence on every node and in one without. */
export interface Pair {
  readonly fenced: Played;
  readonly plain: Played;
}

export async function play(
  one: FenceCase,
  isFenced: boolean,
  report?: (line: string) => void,
): Promise<Played> {
  const names = ['a', 'b', 'c'].slice(0, one.nodes);
  const events = [
    ...startOnA,
    ...inStep,
    ...(isFenced ? fences[one.fence] : []),
    ...failures[one.failure],
    ...controllers[one.controller],
  ];
  const scenario: Scenario = {
    name: nameOf(one),
    setting: {
      ...two,
      ...proofs[one.proof],
      names,
      hooked: names,
      watchdog: 'usual',
      isWarm: false,
      fencedNodes: isFenced ? names : [],
    },
    minutes: (failsAt + measuredSeconds) / 60,
    events: events.map((event) => ({ ...event, at: failsAt + event.at })),
  };
  const recorder = new FailoverFigures(failsAt * 1000, measuredSeconds * 1000);
  // A frozen machine breaks these two rules without a fence, so the pair's own rule compares them instead.
  const except = ['S1', 'overlap'];
  const options = { seed: 1, hours: scenario.minutes / 60, scenario, except, recorder };
  const result = await new Simulation({ ...options, ...(report && { report }) }).run();
  return { ...recorder.figures, result, powerOffs: recorder.powerOffs };
}

/** Cases that differ only in their fence share the run without one. */
const plainRuns = new Map<string, Played>();

export async function playPair(one: FenceCase): Promise<Pair> {
  const key = nameOf({ ...one, fence: 'working' });
  const plain = plainRuns.get(key) ?? (await play(one, false));
  plainRuns.set(key, plain);
  return { plain, fenced: await play(one, true) };
}
