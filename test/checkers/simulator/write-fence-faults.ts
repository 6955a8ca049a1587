import {
  hasWatchdog,
  killWatchdog,
  killWatchdogUnit,
  restartWatchdog,
  type WatchdogNode,
} from '../../support/node/watchdog.ts';
import type { Fault, FaultContext } from './fault-context.ts';

export const writeFenceFaultKinds = [
  'fillClients',
  'restartWatchdog',
  'killWatchdog',
  'killWatchdogUnit',
  'rotatePassword',
] as const;
export type WriteFenceFaultKind = (typeof writeFenceFaultKinds)[number];

/** What takes the connections away on which a write fence depends. */
export function writeFenceFaults(context: FaultContext): Readonly<Record<WriteFenceFaultKind, Fault>> {
  return {
    fillClients: (name) => fillClients(context, name),
    restartWatchdog: (name) => endWatchdog(context, name, 'restarted', restartWatchdog),
    killWatchdog: (name) => endWatchdog(context, name, 'killed', killWatchdog),
    killWatchdogUnit: (name) => endWatchdog(context, name, 'killed with its waker', killWatchdogUnit),
    rotatePassword: () => rotatePassword(context),
  };
}

function fillClients(context: FaultContext, name: string): void {
  const server = context.stage.server(name);
  if (server.process !== 'running') return;
  context.note(`${name}'s Redis is at maxclients`);
  server.isFull = true;
  context.mendLater(() => {
    if (server.isFull) context.note(`${name}'s Redis accepts connections`);
    server.isFull = false;
  });
}

function endWatchdog(
  context: FaultContext,
  name: string,
  how: string,
  end: (node: WatchdogNode) => void,
): void {
  const node = context.stage.watchdogNode(name);
  if (!hasWatchdog(node)) return;
  context.note(`${name}'s watchdog is ${how}`);
  end(node);
}

/** The nodes have no passwords. What remains is that the controller replaces its connections, and arms each node again. */
function rotatePassword(context: FaultContext): void {
  const { store, stage } = context;
  context.note('the password is rotated');
  const auth = { passwordFrom: { env: `PASSWORD_${Math.floor(stage.now)}` }, keepFormerSeconds: 0 };
  store.edit({ redis: { ...store.spec.redis, auth } });
}
