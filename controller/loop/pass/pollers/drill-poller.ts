import type { Drill } from '../../../../crd/spec/drill-spec.ts';
import type { DrillProbe, Observation } from '../../../../reconcilers/facts/observation.ts';
import type { ClientPort } from '../../../ports/client.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { Calendar } from '../calendar.ts';
import { Job, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

/** Reports when a drill is due. During a drill, runs a test client that measures downtime and lost writes. */
export class DrillPoller implements Poller {
  readonly #lifetime: Lifetime;
  readonly #calendar: Calendar;
  #drillStartTime: string | undefined;
  #report: DrillProbe | undefined;

  constructor(lifetime: Lifetime) {
    this.#lifetime = lifetime;
    this.#calendar = new Calendar(lifetime.clock);
  }

  take({
    group,
    status,
    nodes,
    wall,
  }: Pick<PassContext, 'group' | 'status' | 'nodes' | 'wall'>): Pick<Observation, 'drillDue' | 'drillProbe'> {
    const { spec } = group;
    const { drills } = status;
    this.#startClient(drills?.open, nodes);
    const due = spec.drill === undefined ? undefined : this.#calendar.lastDue(spec.drill, wall);
    const isOfLastDrill = this.#report?.startTime === drills?.last?.startTime;
    return {
      ...(due === undefined ? {} : { drillDue: due }),
      ...(this.#report !== undefined && isOfLastDrill ? { drillProbe: this.#report } : {}),
    };
  }

  #startClient(drill: Drill | undefined, nodes: ReadonlyMap<string, GroupNode>): void {
    if (drill?.startTime === this.#drillStartTime) return;
    this.#drillStartTime = drill?.startTime;
    if (drill === undefined) return;
    new Job<void>(this.#lifetime).once(async (signal) => {
      const clients = [...nodes.values()].flatMap(({ client }) => client?.() ?? []);
      const shouldStop = (): boolean => signal.aborted || this.#drillStartTime !== drill.startTime;
      const writeLog = await writeUntil(shouldStop, drill, clients, this.#lifetime.clock);
      if (!signal.aborted) this.#report = await reportOf(drill, writeLog, clients);
      for (const client of clients) client.close();
    });
  }
}

const writePauseMs = 10;
const permissionError = /^(NOPERM|NOAUTH)/;
const batchSize = 1_000;

type WriteLog = { readonly acked: readonly string[]; readonly gapMs: number } | { readonly problem: string };

/**
 * Writes keys to whichever node accepts them, until `shouldStop`. Returns the acknowledged keys and the longest gap.
 */
async function writeUntil(
  shouldStop: () => boolean,
  { startTime }: Drill,
  clients: readonly ClientPort[],
  clock: Clock,
): Promise<WriteLog> {
  if (clients.length === 0) return { problem: 'There is no way to write to these nodes.' };
  const acked: string[] = [];
  let clientIndex = 0;
  let gapMs = 0;
  let lastAck: number | undefined;
  for (let count = 0; !shouldStop(); count += 1) {
    const key = `understudy:drill:${startTime}:${count}`;
    const answer = await clients[clientIndex]?.write(key);
    const now = clock.now();
    if (answer === 'done') {
      gapMs = Math.max(gapMs, now - (lastAck ?? now));
      lastAck = now;
      acked.push(key);
    } else {
      // Try the next node, as a client that knows all nodes would.
      clientIndex = (clientIndex + 1) % clients.length;
      if (typeof answer === 'object' && permissionError.test(answer.refusal))
        return { problem: `Its user may not write keys: ${answer.refusal}` };
    }
    await clock.sleep(writePauseMs);
  }
  return acked.length === 0 ? { problem: 'No node took a write.' } : { acked, gapMs };
}

/** Builds the test client's report. It is valid only if the client started in the drill's first step, `Watch`. */
async function reportOf(
  { startTime, step }: Drill,
  writeLog: WriteLog,
  clients: readonly ClientPort[],
): Promise<DrillProbe> {
  if ('problem' in writeLog) return { startTime, clientProblem: writeLog.problem };
  if (step !== 'Watch')
    return {
      startTime,
      clientProblem: 'The controller was restarted during the drill, so its client did not see all of it.',
    };
  const lost = await countLostWrites(startTime, writeLog.acked, clients);
  return {
    startTime,
    writes: writeLog.acked.length,
    clientGapSeconds: Math.round(writeLog.gapMs) / 1000,
    ...(lost === undefined ? {} : { lostWrites: lost }),
  };
}

/** How many acknowledged writes the primary lacks; undefined: unknown. */
async function countLostWrites(
  startTime: string,
  acked: readonly string[],
  clients: readonly ClientPort[],
): Promise<number | undefined> {
  for (const client of clients) {
    // The primary is the node that accepts a write.
    if ((await client.write(`understudy:drill:${startTime}:end`)) !== 'done') continue;
    let foundKeys = 0;
    for (let from = 0; from < acked.length; from += batchSize) {
      const batchCount = await client.count(acked.slice(from, from + batchSize));
      if (batchCount === undefined) return undefined;
      foundKeys += batchCount;
    }
    return acked.length - foundKeys;
  }
  return undefined;
}
