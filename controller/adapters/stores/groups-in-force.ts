import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { groupInForce } from '../../../reconcilers/facts/members.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';

/** Returns a function that re-adds removed nodes which are still members. Keeps each last spec: status omits SSH fences. */
export function groupsInForce(store: Pick<StorePort, 'keys'>): (written: StoredGroup) => StoredGroup {
  let specs = new Map<string, FailoverGroupSpec | undefined>();
  return (written) => {
    if (!specs.has(written.key)) specs = new Map(store.keys().map((key) => [key, specs.get(key)]));
    const stored = groupInForce(written, specs.get(written.key));
    specs.set(written.key, stored.group.spec);
    return stored;
  };
}
