import { setTimeout as delay } from 'node:timers/promises';
import { describeFault } from '../telemetry/event-log.ts';
import type { Log } from '../telemetry/log.ts';

const openAgainMs = 10_000;

/** Opens a port. Whatever is in its way does not keep the controller from its work: it is logged, and tried again. */
export async function openPort(
  { open }: { readonly open: () => Promise<number> },
  what: string,
  { log, ending }: { readonly log: Log; readonly ending: AbortSignal },
): Promise<void> {
  const attempt = async (): Promise<string | undefined> => {
    try {
      await open();
      return undefined;
    } catch (cause) {
      return describeFault(cause);
    }
  };
  let problem = await attempt();
  if (problem === undefined) return;
  log.write('error', `${what} not served as asked`, { detail: problem });
  const goOn = async (): Promise<void> => {
    while (problem !== undefined) {
      await delay(openAgainMs, undefined, { signal: ending });
      problem = await attempt();
    }
    log.write('info', `${what} served`);
  };
  goOn().catch(() => undefined);
}
