// ioredis, as its README has it. What the environment says: see client-run.ts.
import { Redis } from 'ioredis';
import { writeOn } from './write-on.mjs';

const { BY, HOST: host, PORT, NAME: name, PASSWORD: password } = process.env;
const port = Number(PORT);
// Without a timeout, a host that falls silent would be waited for; and by default it waits up to 250 ms before it connects again.
const retryStrategy = (tries) => Math.min(tries * 10, 500);
const settings = { password, socketTimeout: 1_000, retryStrategy };
const client = new Redis(
  BY === 'sentinel' ? { ...settings, name, sentinels: [{ host, port }] } : { ...settings, host, port },
);
client.on('error', () => undefined);

await writeOn((key, value) => client.rpush(key, value));
