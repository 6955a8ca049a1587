import { setTimeout as delay } from 'node:timers/promises';
import type { NodeObservation } from '../../../../reconcilers/facts/observation.ts';
import type { ConnectGroup } from '../../../loop/pass/connected-groups.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { HostPort } from '../../../ports/host.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { closeNodes } from '../../operations/connect-nodes.ts';
import type { FollowerNodes } from '../follower-probe.ts';

const firstProbeMs = 100;

/** Refuses `local` hosts: each controller would have its own copy, and run the programs there. */
export const withoutLocalHosts =
  (connect: ConnectGroup): ConnectGroup =>
  async (group, status) => {
    const index = group.spec.nodes.findIndex(({ local }) => local !== undefined);
    if (index < 0) return connect(group, status);
    const message = `spec.nodes[${index}].local would be another host for each controller. Use ssh.`;
    throw new UnderstudyError('NotSupported', message);
  };

/**
 * Wraps `connect` so that a new leader reuses its SSH logins from its time as a follower: the primary's lease
 * is running out, and a new login can take seconds. Only logins to nodes that answered are reused. `close`
 * ends the unused ones.
 */
export function reuseSshLogins(
  connect: ConnectGroup,
  { nodes, fit }: FollowerNodes,
  seen: readonly NodeObservation[],
): { readonly connect: ConnectGroup; readonly close: () => void } {
  const reusableHosts = new Map<string, HostPort>();
  for (const { host, ...rest } of nodes) {
    const last = seen.find(({ name }) => name === rest.name);
    if (host && last?.host.state === 'answers' && last.redis.state === 'answers')
      reusableHosts.set(rest.name, host);
    else host?.close();
    closeNodes([rest]);
  }
  const close = (): void => {
    for (const host of reusableHosts.values()) host.close();
    reusableHosts.clear();
  };
  const withLogin = (node: GroupNode): GroupNode => {
    const host = reusableHosts.get(node.name);
    if (host === undefined) return node;
    reusableHosts.delete(node.name);
    node.host?.close();
    return { ...node, host };
  };
  return {
    close,
    connect: async (group, status) => {
      const fresh = await connect(group, status);
      if (!fit(group)) close();
      return fresh.map(withLogin);
    },
  };
}

/**
 * Wraps `connect` so that a new leader's first probe waits only `firstProbeMs` for a node that was just unreachable.
 * The primary may be refusing writes until the first pass. Later probes limit that wait by themselves.
 */
export function expectUnreachable(connect: ConnectGroup, seen: readonly NodeObservation[]): ConnectGroup {
  const unreachable = new Set(
    seen
      .filter(({ redis, host }) => redis.state === 'silent' && host.state !== 'answers')
      .map(({ name }) => name),
  );
  const limitIfUnreachable = (node: GroupNode): GroupNode => {
    if (!unreachable.delete(node.name)) return node;
    for (const port of [node.redis, node.host]) if (port !== undefined) limitFirstProbe(port);
    return node;
  };
  return async (group, status) => (await connect(group, status)).map(limitIfUnreachable);
}

function limitFirstProbe(port: { observe(...args: never[]): Promise<{ readonly state: string }> }): void {
  const { observe } = port;
  port.observe = (...args) => {
    port.observe = observe;
    return Promise.race([port.observe(...args), delay(firstProbeMs, { state: 'silent' })]);
  };
}
