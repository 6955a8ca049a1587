import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ControllerProcess, shippedCommand } from '../support/controller/controller-process.ts';
import { freePort } from '../support/redis/free-port.ts';
import { putRedisOnPath } from '../support/redis/redis-binary.ts';
import { RedisStage } from '../support/redis/redis-stage.ts';
import { until } from '../support/redis/until.ts';
import { type HeapFigures, heapHook } from './heap-hook.ts';
import { hundredths } from './percentile.ts';

interface Sample extends HeapFigures {
  readonly passes: number;
}

export interface HeapResult {
  readonly bench: 'heap';
  readonly samples: readonly Sample[];
  /** The growth of the whole heap in each half of the run. The first half counts from the first sample. */
  readonly bytesPerPass: readonly number[];
}

const intervals = 20;
const growth = (from: Sample, to: Sample): number =>
  hundredths((to.liveBytes - from.liveBytes) / (to.passes - from.passes));

/** The heap of a controller that probes two local hosts, with their Redis and a program, every 10 ms. */
export async function benchHeap(passes: number, progress: (line: string) => void): Promise<HeapResult> {
  putRedisOnPath();
  const stage = new RedisStage({ hosts: true });
  try {
    const sampleAt = await startMeasured(stage);
    const samples: Sample[] = [];
    while (samples.length < intervals) {
      samples.push(await sampleAt(((samples.length + 1) * passes) / intervals));
      progress(JSON.stringify(samples.at(-1)));
    }
    await stage.untilReady();
    const [first, middle, last] = [samples[0], samples[intervals / 2 - 1], samples.at(-1)];
    assert.ok(first && middle && last);
    return { bench: 'heap', samples, bytesPerPass: [growth(first, middle), growth(middle, last)] };
  } finally {
    await stage.stop();
  }
}

/** Starts the group. Returns a function that waits for a number of passes, and then measures. */
async function startMeasured(stage: RedisStage): Promise<(passes: number) => Promise<Sample>> {
  await stage.startServers({ inSync: true });
  await stage.a.call('SET', 'order', '1');
  stage.addUnit('bot.service', () => '/bin/sleep infinity');
  stage.writeGroup({ units: [{ name: 'bot.service' }] });
  const heapFile = join(stage.folder, 'heap.json');
  stage.writeFile('hook.cjs', heapHook(heapFile));
  const address = `127.0.0.1:${await freePort()}`;
  const controller = new ControllerProcess(
    ['run', '--file', stage.file, '--probe-ms', '10', '--http', address],
    {
      command: [shippedCommand],
      env: { NODE_OPTIONS: `--require=${join(stage.folder, 'hook.cjs')}` },
    },
  );
  stage.controllers.push(controller);
  await stage.untilReady();
  const passesSoFar = async (): Promise<number> => {
    const metrics = await (await fetch(`http://${address}/metrics`)).text();
    return Number(/^understudy_passes_total (\d+)/m.exec(metrics)?.[1]);
  };
  return async (passes) => {
    const patience = { timeoutMs: passes * 1_000, everyMs: 1_000 };
    await until(`${passes} passes are over`, async () => (await passesSoFar()) >= passes, patience);
    await rm(heapFile, { force: true });
    controller.signal('SIGUSR2');
    const figures = await until(
      'the heap is measured',
      () =>
        readFile(heapFile, 'utf8')
          .then(JSON.parse)
          .catch(() => false),
      { timeoutMs: 120_000 },
    );
    return { passes: await passesSoFar(), ...figures };
  };
}
