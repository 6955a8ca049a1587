import { setTimeout as delay } from 'node:timers/promises';

/** Adds one number after the other to the list, each until it is taken, and reports every attempt: see client-run.ts. */
export async function writeOn(push) {
  for (let count = 1; ; count += 1) {
    for (;;) {
      try {
        await push(process.env.KEY, String(count));
        break;
      } catch (fault) {
        console.log(`no ${count} ${fault.message}`);
        await delay(5);
      }
    }
    console.log(`ok ${count}`);
    await delay(5);
  }
}
