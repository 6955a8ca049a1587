import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { groupInForce } from '../../../reconcilers/facts/members.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';

/** `groupInForce` for a store. It remembers each group's last spec, since status lacks a removed node's fence over SSH. */
export function groupsInForce(store: Pick<StorePort, 'keys'>): (written: StoredGroup) => StoredGroup {
  let specs = new Map<string, FailoverGroupSpec | undefined>();
  return (written) => {
    if (!specs.has(written.key)) specs = new Map(store.keys().map((key) => [key, specs.get(key)]));
    const stored = groupInForce(written, specs.get(written.key));
    specs.set(written.key, stored.group.spec);
    return stored;
  };
}
