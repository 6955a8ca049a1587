import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { groupInForce } from '../../../reconcilers/facts/members.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';

/**
 * Returns a function that adds to a group the nodes that have left its spec, but must still be managed.
 * It remembers each group's last spec, since status does not record how to fence a removed node over SSH.
 */
export function groupsInForce(store: Pick<StorePort, 'keys'>): (written: StoredGroup) => StoredGroup {
  let specs = new Map<string, FailoverGroupSpec | undefined>();
  return (written) => {
    if (!specs.has(written.key)) specs = new Map(store.keys().map((key) => [key, specs.get(key)]));
    const stored = groupInForce(written, specs.get(written.key));
    specs.set(written.key, stored.group.spec);
    return stored;
  };
}
