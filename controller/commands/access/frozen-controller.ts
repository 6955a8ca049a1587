import { worded } from '../../../reconcilers/facts/wording.ts';
import type { ControllerAdvice, GroupAccess, ListedDocument } from '../../ports/group-access.ts';
import { type ControllerConnection, expiredSeconds, isLive } from '../../ports/presence.ts';

/** A working controller contacts each Redis every 2.5 s, whatever its probe interval. */
const stuckSeconds = 10;
const commandTimeoutMs = 500;
/** How long the result is cached: a command checks repeatedly, and detecting a frozen controller takes seconds. */
const cacheMs = 2_000;

interface Liveness {
  /** The controller holds its lock or lease. */
  readonly isRunning: boolean;
  /** Its event loop did not answer. */
  readonly isUnresponsive?: boolean;
  readonly connections: readonly ControllerConnection[];
}

/**
 * Returns advice if the controller is frozen. Only inactivity shows that: its lock, connections and lease may remain.
 */
export function adviceIfStuck(
  { start, restart }: ControllerAdvice,
  { isRunning, isUnresponsive, connections }: Liveness,
): ControllerAdvice | undefined {
  const stuck = (symptom: string): ControllerAdvice => ({
    absent: `The controller is stuck (${symptom})`,
    start: isRunning ? restart : worded({ why: 'Its machine may be down.' }, start),
    restart,
    isStuck: true,
  });
  if (isUnresponsive === true) return stuck(`no response within ${expiredSeconds} s`);
  const idle = Math.min(...connections.map(({ idleSeconds }) => idleSeconds));
  return connections.length > 0 && idle >= stuckSeconds
    ? stuck(`no contact with Redis for ${idle} s`)
    : undefined;
}

type Document = Omit<ListedDocument, 'parsed'> & Partial<GroupAccess>;

/** Makes a frozen controller count as not running, in every store. `controllerAdvice` then says that it is stuck. */
export function withFreezeCheck<T extends Document>(document: T): T {
  let stuck: ControllerAdvice | undefined;
  let checkedAt = Number.NEGATIVE_INFINITY;
  return {
    ...document,
    get controllerAdvice() {
      return stuck ?? document.controllerAdvice;
    },
    isControllerRunning: async () => {
      const isRunning = await document.isControllerRunning();
      // Skip the check if a file store's lock is free. A frozen controller keeps a lock, whereas its lease expires.
      if (!isRunning && document.isUnresponsive !== undefined) stuck = undefined;
      else if (performance.now() - checkedAt > cacheMs) {
        const isUnresponsive = (await document.isUnresponsive?.()) ?? false;
        const connections = isUnresponsive ? [] : await connectionsTo(document);
        stuck = adviceIfStuck(document.controllerAdvice, { isRunning, isUnresponsive, connections });
        checkedAt = performance.now();
      }
      return isRunning && stuck === undefined;
    },
  };
}

/** The connections of the group's controllers. Empty if this command lacks the password or the network. */
async function connectionsTo({ group, secrets }: Document): Promise<readonly ControllerConnection[]> {
  if (group === undefined || secrets === undefined) return [];
  const { connectGroups } = await import('../../loop/connect/connect-group.ts');
  const connect = connectGroups({ secrets, commandTimeoutMs, connectionPrefix: 'understudy-look' });
  const spec = { ...group.spec, nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })) };
  const nodes = await connect({ ...group, spec }, {}).catch(() => []);
  const lists = nodes.map(async ({ presence }) =>
    ((await presence?.list()) ?? []).filter((one) => one.group === group.metadata.name),
  );
  // One live connection settles it, so a dead node delays no command.
  const live = lists.map((list) => list.then((found) => (found.some(isLive) ? found : Promise.reject())));
  return Promise.any(live)
    .catch(async () => (await Promise.all(lists)).flat())
    .finally(() => {
      for (const { redis } of nodes) redis.close();
    });
}
