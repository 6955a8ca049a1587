import { type Leadership, writeMs } from '../../adapters/leadership/leadership.ts';
import type { StorePort } from '../../ports/store.ts';
import { wrapPort } from '../../ports/wrap-port.ts';
import { leaseRefusal } from './guarded-nodes.ts';

/**
 * Wraps the store so that it refuses writes unless the leader's lease has time left. The version check alone is not
 * enough. Example: a controller is frozen just before it records a decision, and wakes up deposed. If nobody has
 * changed the status since, its write would succeed, and the next leader would carry out the old decision.
 */
export function guardedStore(inner: StorePort, leadership: Leadership): StorePort {
  return wrapPort(inner, {
    // Adding the finalizer (`claim`) needs no lease: the next leader would do the same.
    direct: ['start', 'keys', 'get', 'rejected', 'claim', 'handOver', 'stop'],
    intercept: async (send) => leaseRefusal(leadership, writeMs) ?? send(),
    replaced: {},
  });
}
