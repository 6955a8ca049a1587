import { continued } from '../../support/node/history.ts';
import { endProcess } from '../../support/node/server.ts';
import { changeIntegrity } from '../../support/node/sim-integrity.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import { leaveCrashed } from './node-faults.ts';

export const dataFaultKinds = ['rejectWrites', 'failResync', 'loseTail'] as const;
export type DataFaultKind = (typeof dataFaultKinds)[number];

/** Faults after which a server holds less than its offset or its append-only file suggests. */
export function dataFaults(context: FaultContext): Readonly<Record<DataFaultKind, Fault>> {
  const { stage } = context;
  return {
    rejectWrites: (name) => {
      const server = stage.server(name);
      context.note(`${name} lacks a command and drops writes`);
      changeIntegrity(server, { rejectsWrites: true });
      context.mendLater(() => {
        context.note(`an operator adds the command on ${name} and forces a full resync`);
        changeIntegrity(server, { rejectsWrites: false });
        if (server.role === 'replica') server.data = continued(server.data, `${name}-resync`);
      });
    },
    failResync: (name) => {
      const server = stage.server(name);
      context.note(`${name} drops its data for a snapshot that it cannot read`);
      changeIntegrity(server, { damage: 'emptied' });
      server.linksAgainAt = Number.POSITIVE_INFINITY;
      context.mendLater(() => {
        server.linksAgainAt = 0;
      });
    },
    loseTail: (name) => {
      const server = stage.server(name);
      context.note(`${name}'s Redis dies, and its append-only file loses the last write`);
      endProcess(server, 'crashed', stage.now);
      server.snapshot = { ...server.data, offset: server.data.offset - stage.options.bytesPerWrite };
      leaveCrashed(context, server);
    },
  };
}
