import assert from 'node:assert/strict';
import { executeAction } from '../../../controller/loop/execute/execute-action.ts';
import type { Effect, Outcome } from '../../../reconcilers/action.ts';
import { type Server, startProcess } from '../node/server.ts';
import { answerQuestions } from './operator.ts';
import { SimGroup } from './sim-group.ts';
import { simClock, simNodes } from './sim-ports.ts';

/** A group that is Ready and quiet, with its first node as the primary. */
export async function settledGroup(names: readonly string[], leaseSeconds = 0): Promise<SimGroup> {
  const group = new SimGroup(names, leaseSeconds);
  assert.ok(await group.settle(), 'a healthy group did not converge');
  return group;
}

/** Like `settle`, with an operator who answers when the controller asks whose data to keep. */
export async function settleWithOperator(group: SimGroup): Promise<boolean> {
  for (let question = 0; question < 5; question += 1) {
    if (await group.settle(question < 4 ? 100 : 400)) return true;
    answerQuestions(group);
  }
  return false;
}

/** Runs one pass per interval, whatever its result. */
export async function runPasses(group: SimGroup, seconds: number, intervalMs = 1_000): Promise<void> {
  for (let elapsed = 0; elapsed < seconds * 1_000; elapsed += intervalMs) {
    await group.pass();
    group.world.advance(intervalMs);
  }
}

interface LoopOptions {
  readonly probeMs?: number;
  readonly afterPass?: () => void;
}

/** Runs a pass per probe interval, and another immediately after each one that has acted. */
export async function runLoop(group: SimGroup, seconds: number, options: LoopOptions = {}): Promise<void> {
  const { probeMs = 1_000, afterPass } = options;
  for (const end = group.world.now + seconds * 1_000; group.world.now < end;) {
    const result = await group.pass();
    afterPass?.();
    group.world.advance(result === 'acted' ? 1 : probeMs);
  }
}

/** Runs passes with a client's write before each, so that writes also arrive between the steps of a change. */
export async function runWithWrites(
  group: SimGroup,
  milliseconds: number,
  beforePass?: () => void,
): Promise<void> {
  for (const end = group.world.now + milliseconds; group.world.now < end;) {
    group.world.write();
    beforePass?.();
    const result = await group.pass();
    group.world.advance(result === 'idle' || result === 'failed' ? 500 : 1);
  }
}

/** Executes one action outside a pass. */
export function act({ world, meddling }: SimGroup, action: Effect): Promise<Outcome> {
  const nodes = simNodes(world, meddling);
  return executeAction({ nodes, clock: simClock(world), commandTimeoutMs: 500 }, action, { epoch: 9 });
}

/**
 * Starts a replica that still shows its previous replication ID, for tests of what the controller concludes from that.
 * A replica that loads an RDB forgets it: see the excuse untraceable-loss.
 */
export function startWithPreviousId(server: Server, now: number): void {
  const { former } = server;
  startProcess(server, now);
  server.former = former;
}
