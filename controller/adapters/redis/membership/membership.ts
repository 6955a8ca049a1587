import { isIP } from 'node:net';
import type { NodeSpec } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { podNamedBy } from '../../../../reconcilers/facts/pods.ts';
import { sharedIp } from '../../../../reconcilers/facts/replication/node-addresses.ts';
import type { Endpoint } from '../../../ports/redis-node.ts';
import { HostNames } from '../transport/host-names.ts';
import { addressTagOf, formatMark, markIn } from './group-mark.ts';

/** The settings by which a server says who it is. */
export interface Credentials {
  readonly masterauth: string | undefined;
  /** `replica-announce-ip`. */
  readonly announced?: string | undefined;
}

/** `unproved`: nothing shows that it is this very node, or that it belongs to another group. */
export type Standing = 'member' | 'unproved' | 'foreign';

type Member = Pick<NodeSpec, 'name' | 'redis'>;

/** Which servers are a group's own, and at which addresses. All connections of the group share it. */
export class Membership {
  readonly names: HostNames;
  readonly #nodes: readonly (Member & { readonly addressTag: string })[];
  /** By node: where its name has last led to a server that is not foreign. */
  readonly #reached = new Map<string, string>();
  #status: Status = {};

  constructor(nodes: readonly Member[], status: Status, names: HostNames = new HostNames()) {
    this.names = names;
    this.#nodes = nodes.map(({ name, redis }) => ({ name, redis, addressTag: addressTagOf(redis) }));
    this.noteRecord(status);
    for (const node of nodes) names.assume(node.redis.host, this.#ipsOf(node)[0]);
  }

  noteRecord(status: Status): void {
    this.#status = status;
  }

  noteReached(endpoint: Endpoint, ip: string): void {
    this.#reached.set(this.#nodeAt(endpoint)?.name ?? '', ip);
  }

  reachedAt(endpoint: Endpoint): string | undefined {
    return this.#reached.get(this.#nodeAt(endpoint)?.name ?? '');
  }

  /** Whether the server at `endpoint` is the group's. Without a group ID in status, the address in its mark decides. */
  standingOf(endpoint: Endpoint, { masterauth, announced = '' }: Credentials): Standing {
    const [pod, expectedPod] = [podOf(announced), podOf(endpoint.host)];
    if (pod !== undefined && expectedPod !== undefined && pod !== expectedPod) return 'foreign';
    const mark = markIn(masterauth);
    if (mark === undefined) return pod !== undefined && pod === expectedPod ? 'member' : 'unproved';
    const isAtItsAddress = mark.addressTag === this.#nodeAt(endpoint)?.addressTag;
    const { groupId } = this.#status;
    if (groupId === undefined ? !isAtItsAddress : groupId !== mark.groupId) return 'foreign';
    return isAtItsAddress ? 'member' : 'unproved';
  }

  /** Empty while the group has no ID. Until one is on record, a server keeps the ID in its `masterauth`. */
  markOf(node: string, masterauth?: string): string {
    const groupId = this.#status.groupId ?? markIn(masterauth)?.groupId;
    const addressTag = this.#nodes.find(({ name }) => name === node)?.addressTag;
    return groupId === undefined || addressTag === undefined ? '' : formatMark({ groupId, addressTag });
  }

  /** The node that `replica` means by an IP address: the other node that has had it last. */
  named(replica: string, source: Endpoint): Endpoint | undefined {
    if (isIP(source.host) === 0 || this.#nodeAt(source) !== undefined) return undefined;
    const [holder] = this.#nodes
      .filter(({ name, redis }) => name !== replica && redis.port === source.port)
      .map((node) => ({ ...node.redis, age: this.#ipsOf(node).indexOf(source.host) }))
      .filter(({ age }) => age >= 0)
      .sort((one, other) => one.age - other.age);
    return holder && { host: holder.host, port: holder.port };
  }

  /**
   * Guesses what `named` cannot know when status is lost. A marked replica's primary must have been a node. A node with
   * an IP address in the spec has had no other, unless the group has taken a mark that was made for other addresses.
   */
  namedWithoutRecord(replica: string, source: Endpoint): Endpoint | undefined {
    const { currentPrimary, groupId } = this.#status;
    if (currentPrimary !== undefined || isIP(source.host) === 0 || this.#nodeAt(source)) return undefined;
    const mayHaveMoved = ({ host }: Endpoint): boolean => isIP(host) === 0 || groupId !== undefined;
    return this.#nodes.find(
      ({ name, redis }) => name !== replica && redis.port === source.port && mayHaveMoved(redis),
    )?.redis;
  }

  /** The address to give `replica` for a primary: one that needs no name server, if that is known to work. */
  resolved(replica: Endpoint, primary: Endpoint): Endpoint {
    const ip = sharedIp(this.#status, {
      primary: this.reachedAt(primary),
      replica: this.reachedAt(replica) ?? replica.host,
    });
    return { ...primary, host: ip ?? primary.host };
  }

  #nodeAt({ host, port }: Endpoint): (Member & { readonly addressTag: string }) | undefined {
    return this.#nodes.find(({ redis }) => redis.host === host && redis.port === port);
  }

  /** The newest first. */
  #ipsOf({ name, redis }: Member): readonly string[] {
    const recorded = this.#status.nodes?.find((node) => node.name === name)?.addresses;
    return [this.#reached.get(name) ?? [], recorded?.host === redis.host ? (recorded.ips ?? []) : []].flat();
  }
}

/** NAMESPACE/POD, from a name of the form POD.SERVICE.NAMESPACE.svc. A new pod has this before it has a mark. */
function podOf(host: string): string | undefined {
  const pod = podNamedBy(host);
  return pod && `${pod.namespace}/${pod.name}`;
}
