import { setTimeout as delay } from 'node:timers/promises';
import { EndpointClient } from '../../../controller/commands/demo/traffic/endpoint-client.ts';
import { monotonicMs } from '../../../controller/commands/demo/traffic/monotonic.ts';
import { writeConfirmed } from './confirming-writer.ts';
import { keyOf, WriteLog } from './write-log.ts';
import type { WriterOptions } from './writers.ts';

const stop = new AbortController();

/** Writes one key after the other and notes down each that was acknowledged, when and by whom. */
async function write(writer: number, { file, nodes, restMs }: WriterOptions): Promise<void> {
  const log = new WriteLog(file);
  const client = new EndpointClient({
    endpoints: nodes,
    backoffMs: [2, 5, 10, 20, 50],
    connectTimeoutMs: 500,
    commandTimeoutMs: 1_000,
  });
  for (let seq = 0; !stop.signal.aborted;) {
    const sent = monotonicMs();
    const outcome = await client.set(keyOf({ writer, seq }), String(seq));
    const { endpoint } = client;
    if (outcome.kind === 'acked') {
      const node = nodes.find((one) => one === endpoint)?.name ?? '';
      log.add({ writer, seq, sent, answered: monotonicMs(), node });
    }
    // A write that may still be applied is never retried: its key would prove nothing.
    if (outcome.kind === 'acked' || outcome.kind === 'unknown') seq += 1;
    if (outcome.kind === 'acked') await delay(restMs);
  }
  client.close();
}

process.once('message', (options: WriterOptions) => {
  const writers = Array.from({ length: options.writers }, (_, writer) => write(writer, options));
  writers.push(writeConfirmed(options.writers, options, stop.signal));
  void Promise.all(writers).then(() => process.exit(0));
  process.once('message', () => stop.abort());
});
// Without its parent there is no one to write for.
process.on('disconnect', () => process.exit());
