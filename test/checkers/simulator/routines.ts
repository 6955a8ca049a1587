import { goOn, hang, type Server } from '../../support/node/server.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import { deletePod, reboot } from './maintenance.ts';
import { giveReplicasAll, stop } from './node-faults.ts';
import { shutDown } from './shutdown.ts';

export const routineKinds = ['stopRedis', 'stopNode', 'rollNode', 'stopControllers'] as const;
export type RoutineKind = (typeof routineKinds)[number];

/** Clean stops, each with a start after it. None of them cuts another one short, since that would be a crash. */
export function routines(context: FaultContext): Readonly<Record<RoutineKind, Fault>> {
  return {
    stopRedis: (name) => stopRedis(context, name),
    stopNode: (name) => stopNode(context, name, reboot),
    rollNode: (name) => stopNode(context, name, stop),
    stopControllers: () => stopControllers(context),
  };
}

/** SIGTERM: Redis waits for its replicas, answers nobody while it saves, and exits. No stop hook runs. */
function stopRedis(context: FaultContext, name: string): void {
  const { stage, network } = context;
  const server = stage.server(name);
  if (server.process !== 'running' || stage.machine(name).leaving !== undefined) return;
  if (looksLikeCrash(context, server)) return;
  context.note(`${name}'s Redis is told to stop, and saves`);
  giveReplicasAll(context, server);
  hang(server, { by: 'lastSave' }, stage.now);
  const { incarnation } = server;
  context.mendAfter(server.saveMs, () => {
    if (server.incarnation !== incarnation) return;
    goOn(server, stage.now);
    stop(context, name);
    network.release(name);
  });
}

/**
 * Only its stop hook tells a pod's clean stop from a crash (docs/design/failover.md#a-primary-that-stopped-cleanly). Without
 * the hook, a primary that has no connected standby is replaced within the bound of a failover, so that is left out.
 */
const looksLikeCrash = ({ hasPods, stage }: FaultContext, { name, role }: Server): boolean =>
  hasPods &&
  role === 'primary' &&
  ![...stage.servers.values()].some(
    ({ of, link, process }) => of === name && link === 'up' && process === 'running',
  );

/** A host shuts down, or a pod is deleted. The pod's port times out after `reboot`, and refuses connections after `stop`. */
function stopNode(context: FaultContext, name: string, endPod: typeof stop): void {
  if (context.stage.server(name).process === 'hung') return;
  if (context.hasPods) deletePod(context, name, endPod);
  else shutDown(context, name);
}

/** How often (ms) the nodes act while no controller's probe moves the clock. */
const tickMs = 250;

function stopControllers(context: FaultContext): void {
  const { seats, network } = context;
  context.note('the controllers are stopped');
  for (const seat of seats) seat.exit();
  let isOver = false;
  const tick = (): void => {
    if (isOver && !seats.some(({ isStopping }) => isStopping)) for (const seat of seats) seat.start();
    else network.time.after(tickMs, tick);
  };
  tick();
  context.mendLater(() => {
    isOver = true;
  });
}
