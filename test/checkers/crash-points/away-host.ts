import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectGroup } from '../../../controller/loop/pass/connected-groups.ts';
import type { HostPort } from '../../../controller/ports/host.ts';
import { UnderstudyError } from '../../../controller/ports/understudy-error.ts';
import { wrapPort } from '../../../controller/ports/wrap-port.ts';
import type { Outcome } from '../../../reconcilers/action.ts';

/** As long as this file is there, the machine of the node does not answer. */
export const awayFile = (folder: string, node: string): string => join(folder, node, 'away');

/** Wraps a host that is a folder, which always answers, so that it can become unreachable like a real machine. */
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
  const reached = (): HostPort | undefined => (isAway() ? undefined : inner);
  return wrapPort(inner, {
    direct: ['announceController', 'startHook', 'onChange', 'close'],
    intercept: async (send) => (isAway() ? lost : send()),
    replaced: {
      observe: async (lease) => reached()?.observe(lease) ?? { state: 'silent' },
      reaches: async (peer) => reached()?.reaches?.(peer) ?? false,
      configLeftovers: async (file) => reached()?.configLeftovers?.(file),
      containerUnits: async (units) => reached()?.containerUnits?.(units) ?? [],
      // Left out: both lead to reads of redis.conf, whose processes would slow down every run.
      roleAtStart: async () => undefined,
      recordStart: async () => undefined,
      // A snapshot that can be read is deleted as redundant, and the end state would not show that it was preserved.
      readCopy: () => {
        throw new UnderstudyError('NotSupported', 'This host gives no copies.');
      },
    },
  });
}
