// A BullMQ worker or producer. See application-run.ts for the environment, the input and the output.
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const { QUEUE, SETTINGS, PASSWORD } = process.env;
const connection = new Function('password', `${SETTINGS}\nreturn connection;`)(PASSWORD);
const report = ({ message }) => console.log(`error ${message}`);

if (QUEUE) {
  const work = async ({ data }) => console.log(await delay(10, `done ${data.number}`));
  new Worker(QUEUE, work, { connection }).on('error', report);
} else {
  const queues = {};
  for await (const line of createInterface({ input: process.stdin })) {
    const [name, number] = line.split(' ');
    queues[name] ??= new Queue(name, { connection }).on('error', report);
    await queues[name].add('job', { number }).then(() => console.log(`queued ${number}`), report);
  }
}
