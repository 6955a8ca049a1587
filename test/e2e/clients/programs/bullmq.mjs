// A BullMQ worker or producer. See job-queues.ts for the environment and the output.
import { setTimeout as delay } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const { ROLE, PORT, NAME } = process.env;
const connection = {
  name: NAME,
  sentinels: [{ host: '127.0.0.1', port: Number(PORT) }],
  retryStrategy: (tries) => Math.min(tries * 10, 500),
};
const report = ({ message }) => console.error(message);

if (ROLE === 'worker') {
  const work = async ({ data }) => console.log(await delay(10, `done ${data.id}`));
  new Worker('jobs', work, { connection }).on('error', report);
} else {
  const queue = new Queue('jobs', { connection }).on('error', report);
  for (let id = 1; ; id += 1) {
    await queue.add('job', { id }).then(() => console.log(`queued ${id}`), report);
    await delay(100);
  }
}
