/** Histories in which nothing crashes and no message is lost: only clean stops, starts, pauses, commands and printed advice. */

import * as fc from 'fast-check';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { commandKinds } from './commands.ts';
import type { FaultKind } from './faults.ts';
import { rules } from './judge.ts';
import type { Scenario, ScenarioEvent } from './scenario.ts';
import { shippedSetting, specOf } from './setting.ts';
import { type SetupChoice, type ShippedSetup, setupOf, shippedSetups } from './setups.ts';
import { type RunOptions, type RunResult, Simulation } from './simulation.ts';

/** Times are in seconds. `after` counts from the beginning of the previous step, so steps overlap. */
export interface Step extends Omit<ScenarioEvent, 'at'> {
  readonly after: number;
}

export interface OrderlyHistory {
  readonly setup: ShippedSetup;
  /** Draws the load, the programs and the network's delays. */
  readonly seed: number;
  /** The nodes begin with an AOF. Otherwise the controller turns it on, as the shipped spec asks. */
  readonly hasAof: boolean;
  /** The spec asks for no AOF, so nodes that begin without one keep only snapshots. */
  readonly declinesAof?: boolean;
  readonly loadMs: number;
  readonly saveMs: number;
  /** Apart from `advice` steps, the operator answers no question until every node is back. */
  readonly isPatient: boolean;
  readonly steps: readonly Step[];
}

/** On both sides of the probe interval, the timeouts, the lease and the stop hook's patience. */
const after = fc.constantFrom(10, 0, 0.1, 0.6, 2, 5, 15, 30);
const lasts = fc.constantFrom(30, 0.2, 2, 8, 15, 45, 70, 150);
const node = fc.constantFrom('a', 'b');
const stops = fc.constantFrom<FaultKind>('stopRedis', 'stopNode', 'rollNode');

const kind = fc.oneof(
  { weight: 3, arbitrary: stops },
  { weight: 3, arbitrary: fc.constantFrom<FaultKind>('stopControllers', 'pause', 'advice') },
  { weight: 2, arbitrary: fc.constantFrom<FaultKind>(...commandKinds, 'failback', 'stepDown') },
);

const oneStep = fc
  .record({ after, fault: kind, node, lasts }, { noNullPrototype: true })
  .map((step) => [step]);

/** A scale to zero, or a reboot of all: both nodes stop, and return in either order. */
const bothNodes = fc
  .tuple(stops, node, after, after, lasts, lasts)
  .map(([fault, first, wait, gap, one, other]) => [
    { after: wait, fault, node: first, lasts: one },
    { after: gap, fault, node: first === 'a' ? 'b' : 'a', lasts: other },
  ]);

/** `poweroff`, drained or not: the node stays off through the next steps, and for longer than programs may be idle. */
const longAbsence = fc.tuple(node, after, fc.boolean()).map(([name, wait, isDrained]): Step[] => {
  const powerOff = { after: wait, fault: 'stopNode', node: name, lasts: 480 } as const;
  return isDrained ? [{ ...powerOff, fault: 'drain', lasts: 540 }, powerOff] : [powerOff];
});

const steps = fc
  .array(
    fc.oneof(
      { weight: 6, arbitrary: oneStep },
      { weight: 3, arbitrary: bothNodes },
      { weight: 1, arbitrary: longAbsence },
    ),
    {
      minLength: 1,
      maxLength: 10,
    },
  )
  .map((groups) => groups.flat());

export const orderlyHistories: fc.Arbitrary<OrderlyHistory> = fc.record(
  {
    steps,
    setup: fc.constantFrom(...shippedSetups),
    seed: fc.noShrink(fc.nat({ max: 9_999 })),
    hasAof: fc.boolean(),
    declinesAof: fc.boolean(),
    loadMs: fc.constantFrom(0, 1_500, 25_000),
    saveMs: fc.constantFrom(250, 3_000, 25_000),
    // An early answer leaves less to check.
    isPatient: fc.constantFrom(true, true, true, false),
  },
  { noNullPrototype: true },
);

export async function historyOfSeed(seed: number, choice: SetupChoice = 'shipped'): Promise<OrderlyHistory> {
  const [history] = await fc.sample(fc.noBias(orderlyHistories), { seed, numRuns: 1 });
  const setup = setupOf(seed, choice);
  if (history === undefined || setup === 'varied')
    throw new Error('an orderly history needs a shipped set-up');
  return { ...history, seed, setup };
}

/** The other rules know neither drains nor drills, and have no excuse for a pause in a shipped set-up. */
const otherRules = rules.filter((rule) => !['kept', 'programs', 'S1', 'S9'].includes(rule));

/** How long (s) the last stop may take to begin. */
const stopHookSeconds = 65;

function specWithoutAof(seed: number, setup: ShippedSetup): FailoverGroup['spec'] {
  const spec = specOf(shippedSetting(seed, setup));
  return { ...spec, redis: { ...spec.redis, config: {} } };
}

export function playOrderly(
  { setup, seed, hasAof, loadMs, saveMs, isPatient, steps, ...rest }: OrderlyHistory,
  { except = [], ...options }: Pick<RunOptions, 'report' | 'except'> = {},
): Promise<RunResult> {
  let at = 0;
  const events = steps.map(({ after, ...event }) => {
    at += after;
    return { ...event, at };
  });
  const seconds =
    Math.max(...events.map(({ at, lasts = 0 }) => at + lasts)) + stopHookSeconds + saveMs / 1000;
  const setting = {
    appendOnly: hasAof ? ['a', 'b'] : [],
    loadMs,
    saveMs,
    messageFaults: 0,
    ...(rest.declinesAof === true && { shipped: specWithoutAof(seed, setup) }),
  };
  const scenario: Scenario = {
    name: 'orderly',
    setting,
    minutes: seconds / 60,
    events,
    orderly: { isPatient },
  };
  const run = {
    ...options,
    seed,
    setup,
    scenario,
    hours: seconds / 3_600,
    except: [...otherRules, ...except],
  };
  return new Simulation(run).run();
}
