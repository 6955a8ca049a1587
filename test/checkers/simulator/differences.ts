import type { Server } from '../../support/node/server.ts';
import type { Fault, FaultContext } from './fault-context.ts';

export type DifferenceKind =
  'lessMemory' | 'writableReplica' | 'failedSave' | 'stranger' | 'stall' | 'byHand';

/** Differences between the nodes, as they arise when people set up or change each node at another time. */
export function differences(context: FaultContext): Readonly<Record<DifferenceKind, Fault>> {
  const differs = (text: string, set: (server: Server, on: boolean) => void): Fault => {
    return (name) => {
      const server = context.stage.server(name);
      context.note(`${name} ${text}`);
      set(server, true);
      server.changedAt = context.stage.now;
      context.mendLater(() => {
        context.note(`no more: ${name} ${text}`);
        set(server, false);
      });
    };
  };
  return {
    lessMemory: differs('has a maxmemory below what its data takes', (server, on) => {
      server.isTooSmall = on;
    }),
    writableReplica: (name) => {
      context.note(`${name} is set to replica-read-only no`);
      const server = context.stage.server(name);
      server.config['replica-read-only'] = 'no';
      server.changedAt = context.stage.now;
    },
    failedSave: differs('cannot save its data', (server, on) => {
      server.savesFail = on;
      // The controller retries only where it sees the disk. Elsewhere, a save point is due at once.
      if (on || context.store.spec.nodes.every(({ ssh }) => ssh === undefined)) server.isDiskFailing = on;
    }),
    byHand: differs('was started by hand, and its unit is stopped', (server, on) => {
      server.isOutsideUnit = on;
    }),
    stranger: differs('has a replica that is not in the spec', (server, on) => {
      server.strangerSince = on ? context.stage.now : undefined;
      if (!on) server.acknowledgedAt.delete('stranger');
    }),
    stall: (name) => stall(context, name),
  };
}

/** A replica that answers nobody for a few seconds, again and again: a busy host, a slow disk. */
function stall(context: FaultContext, name: string): void {
  const { stage } = context;
  let goesOn = true;
  const once = (): void => {
    const server = stage.server(name);
    if (!goesOn) return;
    context.note(`${name} stalls`);
    if (server.role === 'replica') server.stalledUntil = stage.now + 5_000;
    context.network.time.after(5_000, () => context.note(`${name} goes on`));
    context.network.time.after(10_000, once);
  };
  once();
  context.mendLater(() => {
    goesOn = false;
  });
}
