// Preloaded into a process whose wall clock is to be wrong by the ms in a file. Its monotonic clock goes on, as under NTP.
import { readFileSync } from 'node:fs';

const file = process.env.WRONG_CLOCK_FILE ?? '';
const TrueDate = Date;
const now = (): number => TrueDate.now() + Number(readFileSync(file, 'utf8'));

globalThis.Date = new Proxy(TrueDate, {
  construct: (_date, args, target) => Reflect.construct(TrueDate, args.length === 0 ? [now()] : args, target),
  get: (date, name) => (name === 'now' ? now : Reflect.get(date, name)),
});
