import { once } from 'node:events';
import { connect } from 'node:net';
import { type RedisPair, startPair } from '../support/redis/redis-pair.ts';
import { type BenchOptions, runInTurn } from './bench-run.ts';
import type { HandoverContender } from './contender.ts';
import type { Counted } from './contest.ts';
import { measureSwitch } from './switch-run.ts';
import { type SwitchSummary, summarizeSwitches } from './switch-summary.ts';

export interface HandoverResult {
  bench: 'handover';
  runs: number;
  contenders: Record<string, Counted<SwitchSummary>>;
}

/** A planned move of the primary between two healthy nodes, under writers. */
export async function benchHandover(
  options: BenchOptions<HandoverContender>,
  idleClients = 0,
): Promise<HandoverResult> {
  const contenders = await runInTurn(
    options,
    {
      startPair: () => startPairWith(idleClients),
      measure: (run) => measureSwitch(run, () => run.contender.handOver()),
    },
    summarizeSwitches,
  );
  return { bench: 'handover', runs: options.runs, contenders };
}

/** These clients do not reconnect, and end with their server. */
async function startPairWith(idleClients: number): Promise<RedisPair> {
  const pair = await startPair();
  for (let count = 0; count < idleClients; count += 1) {
    const socket = connect(pair.primary.endpoint).on('error', () => undefined);
    socket.write(`AUTH ${pair.primary.password}\r\n`);
    await once(socket, 'data');
    socket.pause().unref();
  }
  return pair;
}
