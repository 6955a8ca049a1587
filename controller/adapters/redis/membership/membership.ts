import { isIP } from 'node:net';
import type { NodeSpec } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { podNamedBy } from '../../../../reconcilers/facts/pods.ts';
import { sharedIp } from '../../../../reconcilers/facts/replication/node-addresses.ts';
import {
  addressesBetween,
  isSameAddress,
} from '../../../../reconcilers/facts/replication/replication-addresses.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { Endpoint } from '../../../ports/redis-node.ts';
import { HostNames } from '../transport/host-names.ts';
import { addressTagOf, formatMark, markIn } from './group-mark.ts';
import { NamedServer } from './named-server.ts';

/**
 * The Redis settings that identify a server. `masterauth` may begin with a mark: the group's ID and an address hash.
 */
export interface IdentitySettings {
  readonly masterauth: string | undefined;
  /** `replica-announce-ip`. */
  readonly announced?: string | undefined;
}

/** A `foreign` server is another group's or another pod, and is rejected. An `unproved` one is used without proof. */
export type Standing = 'member' | 'unproved' | 'foreign';

type Member = Pick<NodeSpec, 'name' | 'redis'>;

/** Checks that the Redis at an address is this group's, since IPs get reused, and tracks each node's IP addresses. */
export class Membership {
  readonly names: HostNames;
  readonly #nodes: readonly (Member & { readonly addressTag: string })[];
  /** By node: the last IP address at which its host name led to a server that is not foreign. */
  readonly #lastIps = new Map<string, string>();
  /** By node, for those with a host name. */
  readonly #named = new Map<string, NamedServer>();
  #status: Status = {};

  constructor(nodes: readonly Member[], status: Status, names: HostNames = new HostNames()) {
    this.names = names;
    this.#nodes = nodes.map(({ name, redis }) => ({ name, redis, addressTag: addressTagOf(redis) }));
    this.noteRecord(status);
    for (const node of nodes) {
      const { name, redis } = node;
      names.assume(redis.host, this.#ipsOf(node)[0]);
      const record = () => ({ lastIp: this.#ipsOf(node)[0], isPrimary: this.#mayBePrimary(name) });
      const hasTwins = status.findings?.some(
        (one) => one.reason === Reason.NameShared && one.subject === name,
      );
      if (isIP(redis.host) === 0)
        this.#named.set(name, new NamedServer(redis.host, names, record, hasTwins === true));
    }
  }

  namedServerAt(endpoint: Endpoint): NamedServer | undefined {
    return this.#named.get(this.#nodeAt(endpoint)?.name ?? '');
  }

  /**
   * Whether INFO shows the group's data, in the role of this node. That identifies a server without a mark.
   * Nodes that have swapped addresses have the same data, but another role, mark or run ID.
   */
  hasDataOf(
    endpoint: Endpoint,
    info: ReadonlyMap<string, string>,
    { masterauth }: IdentitySettings,
  ): boolean {
    const { primaryReplicationId = '', currentPrimary } = this.#status;
    const isKnownProcess = [...this.#named.values()].some(({ runId }) => runId === info.get('run_id'));
    return (
      markIn(masterauth) === undefined &&
      !isKnownProcess &&
      [info.get('master_replid'), info.get('master_replid2')].includes(primaryReplicationId) &&
      (info.get('role') === 'master') === (this.#nodeAt(endpoint)?.name === currentPrimary)
    );
  }

  noteRecord(status: Status): void {
    this.#status = status;
  }

  noteReached(endpoint: Endpoint, ip: string): void {
    this.#lastIps.set(this.#nodeAt(endpoint)?.name ?? '', ip);
  }

  reachedAt(endpoint: Endpoint): string | undefined {
    return this.#lastIps.get(this.#nodeAt(endpoint)?.name ?? '');
  }

  /**
   * Classifies a server by its pod name and its mark. If status has no group ID, the mark's address hash must match.
   */
  standingOf(endpoint: Endpoint, { masterauth, announced = '' }: IdentitySettings): Standing {
    const [pod, expectedPod] = [podOf(announced), podOf(endpoint.host)];
    if (pod !== undefined && expectedPod !== undefined && pod !== expectedPod) return 'foreign';
    const mark = markIn(masterauth);
    if (mark === undefined) return pod !== undefined && pod === expectedPod ? 'member' : 'unproved';
    const isAtItsAddress = mark.addressTag === this.#nodeAt(endpoint)?.addressTag;
    const { groupId } = this.#status;
    if (groupId === undefined ? !isAtItsAddress : groupId !== mark.groupId) return 'foreign';
    return isAtItsAddress ? 'member' : 'unproved';
  }

  /**
   * Returns the mark for a node's `masterauth`. Without a group ID in status, keeps the server's own, or returns ''.
   */
  markOf(node: string, masterauth?: string): string {
    const groupId = this.#status.groupId ?? markIn(masterauth)?.groupId;
    const addressTag = this.#nodes.find(({ name }) => name === node)?.addressTag;
    return groupId === undefined || addressTag === undefined ? '' : formatMark({ groupId, addressTag });
  }

  /** Maps the IP address that `replica` replicates from to the spec endpoint of the node that had it most recently. */
  endpointOfIp(replica: string, source: Endpoint): Endpoint | undefined {
    if (isIP(source.host) === 0 || this.#nodeAt(source) !== undefined) return undefined;
    const [holder] = this.#nodes
      .filter(({ name, redis }) => name !== replica && redis.port === source.port)
      .map((node) => ({ ...node.redis, age: this.#ipsOf(node).indexOf(source.host) }))
      .filter(({ age }) => age >= 0)
      .sort((one, other) => one.age - other.age);
    return holder && { host: holder.host, port: holder.port };
  }

  /**
   * Guesses which node had this IP address, if status was lost and the addresses with it. Use it only for a
   * replica with a mark, whose primary must have been a node. It picks the first other node with that port
   * whose IP may have changed: one with a host name in the spec, or any node if the new status has adopted
   * its group ID from servers that have moved.
   */
  guessEndpointOfIp(replica: string, source: Endpoint): Endpoint | undefined {
    const { currentPrimary, groupId } = this.#status;
    if (currentPrimary !== undefined || isIP(source.host) === 0 || this.#nodeAt(source)) return undefined;
    const mayHaveMoved = ({ host }: Endpoint): boolean => isIP(host) === 0 || groupId !== undefined;
    return this.#nodes.find(
      ({ name, redis }) => name !== replica && redis.port === source.port && mayHaveMoved(redis),
    )?.redis;
  }

  /**
   * Returns the primary's address for REPLICAOF: the one on record for this replica, or else the spec's. With
   * `mayPin`, an IP address that is known to work replaces the spec's name, so that Redis needs no DNS.
   */
  replicaOfTarget(replica: Endpoint, primary: Endpoint, mayPin = true): Endpoint {
    const entry = addressesBetween(
      this.#status,
      this.#nodeAt(replica)?.name ?? '',
      this.#nodeAt(primary)?.name,
    );
    const [first = primary] = isSameAddress(entry?.inSpec, primary) ? (entry?.addresses ?? []) : [];
    if (!mayPin || !isSameAddress(first, primary)) return first;
    const ip = sharedIp(this.#status, {
      primary: this.reachedAt(primary),
      replica: this.reachedAt(replica) ?? replica.host,
    });
    return { ...primary, host: ip ?? primary.host };
  }

  #mayBePrimary(node: string): boolean {
    const { currentPrimary, transition } = this.#status;
    return node === currentPrimary || node === transition?.to;
  }

  #nodeAt({ host, port }: Endpoint): (Member & { readonly addressTag: string }) | undefined {
    return this.#nodes.find(({ redis }) => redis.host === host && redis.port === port);
  }

  /** Returns the IP addresses that a node is known to have had, newest first. */
  #ipsOf({ name, redis }: Member): readonly string[] {
    const recorded = this.#status.nodes?.find((node) => node.name === name)?.addresses;
    return [this.#lastIps.get(name) ?? [], recorded?.host === redis.host ? (recorded.ips ?? []) : []].flat();
  }
}

/** Returns NAMESPACE/POD for a host POD.SERVICE.NAMESPACE.svc. It identifies a new pod that has no mark yet. */
function podOf(host: string): string | undefined {
  const pod = podNamedBy(host);
  return pod && `${pod.namespace}/${pod.name}`;
}
