import { lanFailover } from '../../../reconcilers/adopt/group-draft.ts';
import type { Lab } from '../lab/lab.ts';
import { findNode, hypervisorNode } from '../lab/lab-nodes.ts';

export const nodeNames = ['ct100', 'ct101'] as const;
export type NodeName = (typeof nodeNames)[number];

/** Some cases add it to a shipped installation for a while. */
export const spare = 'ct103';

export const otherThan = (node: string): NodeName => (node === 'ct100' ? 'ct101' : 'ct100');

export const groupName = 'quantshift';
export const units = ['quantshift-equity.service', 'quantshift-crypto.service'] as const;
export const redisUnit = 'redis-server.service';

/** What a scenario has otherwise than the rest. */
export interface GroupOptions {
  readonly failover?: Readonly<Record<string, unknown>>;
  readonly switchover?: Readonly<Record<string, unknown>>;
  /** The hypervisor can switch the nodes off. */
  readonly isFencedOutOfBand?: boolean;
  /** It also switches them on again. */
  readonly isSwitchedOnAgain?: boolean;
  /** Further fields of each of the units. */
  readonly unit?: Readonly<Record<string, unknown>>;
  /** Clients find the primary at one address. Each host needs its unit. */
  readonly hasAddress?: boolean;
  /** Absent: yes, as `setup` writes it. */
  readonly appendonly?: 'no';
  /** The user on the nodes; root by default. */
  readonly user?: string;
}

/** Leads clients to the primary; no machine of the lab has it by itself. */
export const address = { ip: '10.92.3.30/32', also: ['fd00:92::30/128'], interface: 'eth0' } as const;

/** Short waits: a scenario shall take seconds. */
const failover = {
  ...lanFailover,
  stoppedGraceSeconds: 1,
  cooldownSeconds: 0,
};

/** A fence that switches that node through the hypervisor's `pct`. */
export function pctFence(node: string, isSwitchedOnAgain = false): object {
  const vmid = String(findNode(node).vmid);
  return {
    ssh: { host: hypervisorNode.address, user: 'root' },
    ...(isSwitchedOnAgain ? { powerOn: ['pct', 'start', vmid] } : {}),
    command: ['pct', 'stop', vmid],
    confirm: { command: ['pct', 'status', vmid], stdout: 'status: stopped' },
  };
}

/** An entry of `spec.nodes`. */
export function nodeSpec(name: string, options: GroupOptions): object {
  const host = findNode(name).address;
  const node = { name, redis: { host, port: 6379 }, ssh: { host, user: options.user ?? 'root' } };
  return options.isFencedOutOfBand === true
    ? { ...node, fence: pctFence(name, options.isSwitchedOnAgain) }
    : node;
}

/** The group of the lab's hosts and bots. */
export function groupDocument(lab: Lab, options: GroupOptions = {}): object {
  const { appendonly = 'yes' } = options;
  return {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup',
    metadata: { name: groupName },
    spec: {
      primary: 'ct100',
      nodes: nodeNames.map((name) => nodeSpec(name, options)),
      redis: {
        auth: { passwordFrom: { file: lab.passwordFile } },
        unit: redisUnit,
        config: { maxmemory: '512mb', 'maxmemory-policy': 'allkeys-lru', save: '900 1', appendonly },
      },
      ssh: {
        privateKeyFrom: { file: lab.privateKeyFile },
        knownHostsFrom: { file: lab.knownHostsFile },
      },
      ...(options.hasAddress === true ? { address } : {}),
      units: units.map((name) => ({ name, ...options.unit })),
      failover: { ...failover, ...options.failover },
      switchover: { trialSeconds: 1, ...options.switchover },
    },
  };
}
