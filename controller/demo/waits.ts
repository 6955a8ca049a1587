import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../crd/status.ts';
import { readBotRuns } from './bot-record.ts';
import { allWorkOn } from './bot-runs.ts';
import { botNames, type NodeName, type Stage } from './stage.ts';
import type { StatusProbe, StatusWatch } from './status-watch.ts';
import { monotonicMs } from './traffic/monotonic.ts';
import type { Traffic } from './traffic/traffic.ts';

/** Upper limit for any wait, in ms. It only stops a demo that is stuck, so it allows for a very slow machine. */
export const timeoutMs = 120_000;
const pollMs = 20;

/** What the demo observes while it waits. */
export interface Observed {
  readonly stage: Stage;
  readonly status: StatusWatch;
  readonly traffic: Traffic;
  /** Aborted, with the reason, when the demo must stop early. */
  readonly ended: AbortSignal;
}

/** Polls until the condition holds. Throws at the timeout, or when the demo is aborted. */
export async function until(
  { ended }: Pick<Observed, 'ended'>,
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
  play: Pick<Observed, 'status' | 'ended'>,
  what: string,
  passes: StatusProbe,
): Promise<void> {
  return until(play, what, () => passes(play.status.latest));
}

/** Waits until each bot on the node has logged a new acknowledged write. */
export function untilBotsWorkOn(play: Pick<Observed, 'stage' | 'ended'>, node: NodeName): Promise<void> {
  const since = monotonicMs();
  return until(play, `both bots work on ${node}`, () =>
    allWorkOn(readBotRuns(play.stage.records, node), botNames, { node, since }),
  );
}

/** Waits until every writer is connected to the primary. */
export function untilClientsWrite(play: Pick<Observed, 'traffic' | 'ended'>): Promise<void> {
  const from = monotonicMs();
  return until(play, 'all clients write', async () => {
    const { acked } = await play.traffic.report({ from });
    return acked.every(({ ranges }) => ranges.length > 0);
  });
}

/** Waits until the standby is in sync and its bots wait at their gates. */
export function untilStandbyReady(play: Pick<Observed, 'status' | 'ended'>, node: NodeName): Promise<void> {
  return untilStatus(play, `${node} is ready to take over`, (status: Status) => {
    const { units = [], inSync } = status.nodes?.find(({ name }) => name === node) ?? {};
    return (
      inSync !== undefined && units.filter(({ state }) => state === 'waiting').length === botNames.length
    );
  });
}
