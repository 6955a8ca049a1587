import { setTimeout as delay } from 'node:timers/promises';
import type { NodeObservation } from '../../../reconcilers/facts/observation.ts';
import type { ConnectGroup } from '../../loop/connected-groups.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

const firstProbeMs = 100;

/** Each controller would have its own copy of a `local` host, and run the programs there. */
export const withoutLocalHosts =
  (connect: ConnectGroup): ConnectGroup =>
  async (group, status) => {
    const index = group.spec.nodes.findIndex(({ local }) => local !== undefined);
    if (index < 0) return connect(group, status);
    const message = `spec.nodes[${index}].local would be another host for each controller. Use ssh.`;
    throw new UnderstudyError('NotSupported', message);
  };

/**
 * A new leader does not wait for a machine that was unreachable a moment ago: the primary may be refusing writes until
 * the first pass. Later probes treat an unreachable node in the same way.
 */
export function expectingSilence(connect: ConnectGroup, seen: readonly NodeObservation[]): ConnectGroup {
  const lost = new Set(
    seen
      .filter(({ redis, host }) => redis.state === 'silent' && host.state !== 'answers')
      .map(({ name }) => name),
  );
  const hurried = (node: GroupNode): GroupNode => {
    if (!lost.delete(node.name)) return node;
    for (const port of [node.redis, node.host]) if (port !== undefined) limitFirstProbe(port);
    return node;
  };
  return async (group, status) => (await connect(group, status)).map(hurried);
}

function limitFirstProbe(port: { observe(...args: never[]): Promise<{ readonly state: string }> }): void {
  const { observe } = port;
  port.observe = (...args) => {
    port.observe = observe;
    return Promise.race([port.observe(...args), delay(firstProbeMs, { state: 'silent' })]);
  };
}
