// node-redis, as its README has it. What the environment says: see client-run.ts.
import { createClient, createSentinel } from 'redis';
import { writeOn } from './write-on.mjs';

const { BY, HOST, PORT, NAME, PASSWORD: password } = process.env;
// Without a timeout, a host that falls silent would be waited for; and after one, it does not connect again by itself.
const socket = { socketTimeout: 1_000, reconnectStrategy: (tries) => Math.min(tries * 10, 500) };
const client =
  BY === 'sentinel'
    ? createSentinel({
        name: NAME,
        sentinelRootNodes: [{ host: HOST, port: Number(PORT) }],
        nodeClientOptions: { password, socket },
      })
    : createClient({ password, socket: { ...socket, host: HOST, port: Number(PORT) } });
client.on('error', () => undefined);
await client.connect();

await writeOn((key, value) => client.rPush(key, value));
