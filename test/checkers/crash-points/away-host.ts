import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectGroup } from '../../../controller/loop/connected-groups.ts';
import type { HostPort } from '../../../controller/ports/host.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import { HostDouble } from '../../support/fakes/host-double.ts';

/** As long as this file is there, the machine of the node does not answer. */
export const awayFile = (folder: string, node: string): string => join(folder, node, 'away');

/** Wraps a host that is a folder, which always answers, so that it can fall silent like a real machine. */
export function withMachinesAway(folder: string, connect: ConnectGroup): ConnectGroup {
  return async (group, status) =>
    (await connect(group, status)).map((node) => {
      const { name, host } = node;
      return host === undefined
        ? node
        : { ...node, host: awayHost(host, () => existsSync(awayFile(folder, name))) };
    });
}

function awayHost(inner: HostPort, isAway: () => boolean): HostPort {
  const message = 'The machine does not answer.';
  const lost = { kind: 'unknown', reason: 'OutcomeUnknown', message } as const satisfies Outcome;
  const played: Partial<HostPort> = {
    observe: async (lease) => (isAway() ? { state: 'silent' } : inner.observe(lease)),
    startUnits: async (units, epoch) => (isAway() ? lost : inner.startUnits(units, epoch)),
    stopUnits: async (units, epoch) => (isAway() ? lost : inner.stopUnits(units, epoch)),
    order: async (order, epoch) => (isAway() ? lost : inner.order(order, epoch)),
    copyAside: async (order) => (isAway() ? lost : inner.copyAside(order)),
  };
  return Object.assign(new HostDouble(inner), played);
}
