import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import { Deadline } from '../../time/deadline.ts';
import type { NoAnswer } from '../transport/classify-fault.ts';
import type { HostNames, Resolution } from '../transport/host-names.ts';

/** How long (ms) a login waits for DNS to confirm an address. A later answer counts for the next login. */
const confirmationMs = 300;

/** What a server has shown at a login. One that has refused the login shows nothing. */
export interface Credentials {
  readonly runId?: string | undefined;
  /** It has this node's mark or pod name. */
  readonly isMember?: boolean;
  /** It has the group's replication ID, and this node's role. */
  readonly hasOurData?: boolean;
}

/** Another server under a node's host name, as in a scaled service. */
export interface Twin {
  readonly ip: string;
  readonly runId: string;
  readonly isPrimary: boolean;
}

/** What status says of the node. */
export interface NodeRecord {
  readonly lastIp: string | undefined;
  readonly isPrimary: boolean;
}

/**
 * Keeps a node with a host name to one server, when DNS fails or gives several addresses
 * (docs/design/identity.md#names).
 */
export class NamedServer {
  readonly #host: string;
  readonly #names: HostNames;
  readonly #record: () => NodeRecord;
  /** The process that the last probe has reached. */
  runId: string | undefined;
  /** As of the last survey. undefined: status reports some, and this process has not seen them yet. */
  twins: readonly Twin[] | undefined;
  /** The run ID of a server, or else its address, which a late DNS answer has confirmed. */
  #confirmed: string | undefined;

  constructor(host: string, names: HostNames, record: () => NodeRecord, hasTwins: boolean) {
    this.#host = host;
    this.#names = names;
    this.#record = record;
    this.twins = hasTwins ? undefined : [];
  }

  /** Resolves the name. The address at which the node was last reached comes first. */
  async resolve(): Promise<Resolution> {
    const resolution = await this.#names.resolve(this.#host);
    const isLast = ({ address }: LookupAddress): number => Number(address === this.#record().lastIp);
    return { ...resolution, addresses: resolution.addresses.toSorted((a, b) => isLast(b) - isLast(a)) };
  }

  /** Returns the node's view if the server at `ip` must not be taken for it, and otherwise undefined. */
  async refusal(resolution: Resolution, ip: string, shown: Credentials): Promise<NoAnswer | undefined> {
    if (shown.runId !== undefined && shown.runId === this.runId) return undefined;
    if (this.#mayBeTwin(resolution, ip, shown)) return twinView;
    const { lateAnswer } = resolution;
    if (lateAnswer === undefined || shown.isMember === true || shown.hasOurData === true) return undefined;
    const server = shown.runId ?? ip;
    const isListed = lateAnswer
      .then((found) => found.some(({ address }) => address === ip))
      .catch(() => false);
    const noted = isListed.then((yes) => {
      this.#confirmed = yes ? server : undefined;
    });
    await new Deadline(this.#confirmed === server ? 0 : confirmationMs).race(noted, undefined);
    return this.#confirmed === server ? undefined : rememberedView;
  }

  #mayBeTwin({ addresses }: Resolution, ip: string, { runId, isMember }: Credentials): boolean {
    const { lastIp = ip, isPrimary } = this.#record();
    // A standby that has left the name may be replaced by its twin. A primary may come back as one.
    if (isPrimary && this.twins?.some((twin) => twin.runId === runId)) return true;
    if (ip === lastIp || !addresses.some(({ address }) => address === lastIp)) return false;
    // Twins may share a config file, and so the mark.
    if (this.twins?.length !== 0) return true;
    return isMember !== true && isIP(ip) === isIP(lastIp);
  }
}

const rememberedView: NoAnswer = {
  state: 'silent',
  detail: 'DNS does not confirm that the server at its last address is still this node',
  isUnresolved: true,
  isUnproved: true,
};

const twinView: NoAnswer = {
  state: 'silent',
  detail: 'its host name leads to a server that may be another one',
  isUnproved: true,
};
