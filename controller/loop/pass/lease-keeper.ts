import type { Timers } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { LeaseOptions } from '../../ports/host.ts';

/** Runs `work` and renews the nodes' leases meanwhile, since an action such as the start of a unit may take long. */
export type KeepLeases = <T>(
  nodes: ReadonlyMap<string, GroupNode>,
  leases: ReadonlyMap<string, LeaseOptions>,
  work: () => Promise<T>,
) => Promise<T>;

/**
 * Renews every `everyMs` until the work is done. A host that fails to answer once gets no further renewal.
 * When the call resolves, no renewal is still in progress, so the next probe's renewal is the newest.
 */
export function leaseKeeper(everyMs: number, timers: Timers): KeepLeases {
  return async (nodes, leases, work) => {
    const due = new Map(leases);
    const renewals = new Map<string, Promise<void>>();
    // Omit `holdsFence`, which keeps the watchdog from activating the write fence: nothing probes Redis meanwhile.
    const renew = async (name: string, { holdsFence: _holds, ...options }: LeaseOptions): Promise<void> => {
      const view = await nodes.get(name)?.host?.observe(options);
      if (view?.state !== 'answers') due.delete(name);
      renewals.delete(name);
    };
    const renewAll = (): void => {
      cancelTimer = timers.after(everyMs, renewAll);
      for (const [name, options] of due) if (!renewals.has(name)) renewals.set(name, renew(name, options));
    };
    let cancelTimer = timers.after(everyMs, renewAll);
    try {
      return await work();
    } finally {
      cancelTimer();
      await Promise.all(renewals.values());
    }
  };
}
