import { runInThisContext } from 'node:vm';
import { type ConnectionOptions, Queue, Worker } from 'bullmq';
import { monotonicMs } from '../../../../controller/commands/demo/traffic/monotonic.ts';
import { guide } from '../../../e2e/lab/page-blocks.ts';
import { until } from '../../../support/redis/until.ts';
import { type Annoyance, demand, last, onBothSides, type Scene } from './annoyance.ts';
import { clientTimeoutMs } from './oracle.ts';
import { groupName, type Side } from './twin-stage.ts';

const queueName = 'mail';

/** The worker's connection in docs/clients.md. The lab has the guide's addresses, so only the name changes. */
function printedConnection(password: string): ConnectionOptions {
  const printed = /^### BullMQ\n[^#]*?```js\n([\s\S]*?)```/m.exec(guide('clients'))?.[1];
  if (printed === undefined) throw new Error('docs/clients.md has no settings for a BullMQ worker');
  const source = `(password) => {${printed.replaceAll('quantshift', groupName)}; return connection}`;
  return runInThisContext(source)(password);
}

/** A real BullMQ worker and its producer. The twin's worker has the library's defaults, since it has no guide to follow. */
class IdleWorker {
  readonly #worker: Worker;
  readonly #queue: Queue;
  readonly #note: (cause: string) => void;
  readonly #done = new Set<string | undefined>();

  constructor({ stage, workload }: Scene, { name: side, primary }: Side) {
    const direct = { ...stage.endpoint(primary), password: stage.password };
    const connection = side === 'twin' ? direct : printedConnection(stage.password);
    this.#note = (cause) => {
      const now = monotonicMs();
      workload.harms.push({ side, type: 'error', victim: 'BullMQ worker', cause, from: now, to: now });
    };
    const report = ({ message }: Error): void => this.#note(message);
    this.#queue = new Queue(queueName, { connection: direct }).on('error', report);
    this.#worker = new Worker(queueName, async ({ id }) => void this.#done.add(id), { connection });
    this.#worker.on('error', report);
  }

  /** Resolves to whether the worker has done it in time. */
  async giveJob(): Promise<boolean> {
    const { id } = await this.#queue.add('job', {}, { removeOnComplete: true });
    await until('the job', async () => this.#done.has(id), { timeoutMs: clientTimeoutMs }).catch(() =>
      this.#note('job not done'),
    );
    return this.#done.has(id);
  }

  async close(): Promise<void> {
    this.#worker.removeAllListeners('error').on('error', () => undefined);
    await Promise.all([this.#worker.close(true), this.#queue.close()]);
  }
}

export const idleWorker: Annoyance = {
  name: 'idle-worker-and-controller-away',
  play: async (scene) => {
    const workers = await onBothSides(scene, async (side) => new IdleWorker(scene, side));
    const giveJobs = (): Promise<boolean[]> => Promise.all(workers.map((worker) => worker.giveJob()));
    // Longer than one blocking read of the worker.
    const idle = (): Promise<void> => last(scene, 6_000, 8_000);
    try {
      demand((await giveJobs()).every(Boolean), 'both workers did their first job');
      await idle();
      await scene.controller.kill('SIGTERM');
      await idle();
      await giveJobs();
    } finally {
      scene.controller.start();
      await Promise.all(workers.map((worker) => worker.close()));
    }
  },
};
