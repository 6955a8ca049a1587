import type { Observation } from '../../../reconcilers/facts/observation.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';

/** Bounds the memory for the names of deleted groups. */
const maxOwners = 10_000;

const masterNameOf = ({ group }: StoredGroup): string => group.spec.redis.masterName ?? group.metadata.name;
const namesOf = (one: StoredGroup): string[] => [...new Set([masterNameOf(one), one.group.metadata.name])];
const namespaceOf = (key: string): string => key.slice(0, key.indexOf('/') + 1);
const recordedOwner = ({ status }: StoredGroup, name: string): string | undefined =>
  status.internal?.nameOwners?.find((one) => one.name === name)?.owner;
const ownsName = (one: StoredGroup, name: string): boolean =>
  recordedOwner(one, name) === one.key && namesOf(one).includes(name);

/** Decides which group a name means, on the Sentinel port and in HTTP checks (docs/design/clients.md#names). */
export class GroupNames {
  readonly #store: Pick<StorePort, 'keys' | 'get'>;
  /** The last recorded owner of each name. It outlasts the groups that recorded it. */
  readonly #owners = new Map<string, string>();

  constructor(store: Pick<StorePort, 'keys' | 'get'>) {
    this.#store = store;
  }

  /** Every name that leads to the group, the preferred one first. */
  of(stored: StoredGroup): readonly string[] {
    const owned = namesOf(stored).filter((name) => this.ownerOf(name) === stored.key);
    return [...new Set([...owned, stored.key])];
  }

  /**
   * Returns the key of the group for which a name is reserved. That group may be gone, or no longer use the
   * name. A group's key always means that group. Any other name stays with the owner recorded in status, or
   * else in `#owners`. A name without a record goes to the first of the groups that ask for it (`rivals`).
   */
  ownerOf(name: string): string | undefined {
    if (this.#store.get(name)?.key === name) return name;
    const holder = this.#store.get(this.#owners.get(name) ?? name);
    if (holder !== undefined && ownsName(holder, name)) return holder.key;
    // Order the candidates: the recorded owner, then a group with this `metadata.name`, then the oldest.
    const sortKey = (one: StoredGroup): string =>
      [!ownsName(one, name), one.group.metadata.name !== name, one.creationTime, one.key].join();
    const groups = this.#store.keys().flatMap((key) => this.#store.get(key) ?? []);
    const rivals = groups.filter((one) => namesOf(one).includes(name));
    rivals.sort((one, other) => (sortKey(one) < sortKey(other) ? -1 : 1));
    const owner = rivals.flatMap((one) => recordedOwner(one, name) ?? [])[0] ?? this.#owners.get(name);
    if (owner === undefined) return rivals[0]?.key;
    this.#owners.set(name, owner);
    if (this.#owners.size > maxOwners) this.#owners.delete(this.#owners.keys().next().value ?? '');
    // A reserved name may pass to another group only within its owner's namespace.
    const eligible = rivals.map(({ key }) => key).filter((key) => namespaceOf(key) === namespaceOf(owner));
    return eligible.includes(owner) ? owner : (eligible[0] ?? owner);
  }

  report(stored: StoredGroup, severity: 'info' | 'warning'): Pick<Observation, 'nameOwners' | 'findings'> {
    const { key } = stored;
    const shortNames = namesOf(stored).filter((name) => name !== key);
    const nameOwners = shortNames.map((name) => ({ name, owner: this.ownerOf(name) ?? key }));
    const takenName = nameOwners.find(({ name, owner }) => name === masterNameOf(stored) && owner !== key);
    if (takenName === undefined) return { nameOwners, findings: [] };
    const fact = `The name ${takenName.name} is reserved for ${takenName.owner}, so Sentinel clients and HTTP checks that use it do not reach this group.`;
    const step = `Give them the name ${key}, or choose another spec.redis.masterName.`;
    return { nameOwners, findings: [worded({ reason: Reason.MasterNameTaken, severity, fact, step })] };
  }
}
