import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { commandTimeoutMs } from '../../loop/connect/connect-group.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { StoredGroup } from '../../ports/store.ts';
import type { GroupDocument, GroupView } from '../../serve/render/group-view.ts';
import { closeNodes, connectNodes } from '../operations/connect-nodes.ts';
import { Prober } from '../operations/probe.ts';

/** The connections that a controller probed over while it was a follower. */
export interface FollowerNodes {
  readonly nodes: readonly GroupNode[];
  /** True if the connections were made for this spec and the current secrets. */
  readonly fit: (group: FailoverGroup) => boolean;
}

interface FollowerOptions {
  readonly secrets: Pick<SecretsPort, 'read' | 'version'>;
  readonly hasPeers?: boolean;
}

/** Probes a group read-only while another controller leads it. Reconnects when the group or its secrets change. */
export class FollowerProbe {
  readonly #options: FollowerOptions;
  #prober: Prober | undefined;
  #nodes: readonly GroupNode[] = [];
  /** The group and secrets that the connections were made for. */
  #version = '';
  #stored: StoredGroup | undefined;
  #hasLeader = false;

  constructor(options: FollowerOptions) {
    this.#options = options;
  }

  /** Probes the group once. Calls must not overlap. Throws UnderstudyError. */
  async probe(document: GroupDocument, stored: StoredGroup, hasLeader: boolean): Promise<GroupView> {
    const { group } = stored;
    [this.#stored, this.#hasLeader] = [stored, hasLeader];
    const version = this.#versionOf(group);
    if (version !== this.#version) this.close();
    this.#version = version;
    const source = {
      ...document,
      ...this.#options,
      record: async () => ({
        generation: group.metadata.generation ?? 0,
        status: this.#stored?.status ?? {},
      }),
      isControllerRunning: async () => this.#hasLeader,
    };
    if (this.#prober === undefined) {
      this.#nodes = await connectNodes(source, { status: stored.status, commandTimeoutMs });
      this.#prober = new Prober(source, this.#nodes);
    }
    return this.#prober.probe();
  }

  fits(group: FailoverGroup): boolean {
    return this.#versionOf(group) === this.#version;
  }

  /** Hands over its connections, so that a new leader can reuse their SSH logins. The caller must close them. */
  release(): FollowerNodes {
    const [nodes, version] = [this.#nodes, this.#version];
    [this.#nodes, this.#prober] = [[], undefined];
    return { nodes, fit: (group) => this.#versionOf(group) === version };
  }

  close(): void {
    closeNodes(this.release().nodes);
  }

  #versionOf(group: FailoverGroup): string {
    return JSON.stringify([group, this.#options.secrets.version(group)]);
  }
}
