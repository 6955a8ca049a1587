import type { FailoverGroup, NodeSpec } from '../../crd/failover-group.ts';
import { isOwnMachine } from '../loop/own-machine.ts';

export const isOwnNode = async ({ redis, ssh }: NodeSpec): Promise<boolean> =>
  (await isOwnMachine(redis.host)) || (ssh !== undefined && (await isOwnMachine(ssh.host)));

/** The first node of the group that is this machine. */
export async function ownNode({ spec }: FailoverGroup): Promise<NodeSpec | undefined> {
  for (const node of spec.nodes) if (await isOwnNode(node)) return node;
  return undefined;
}
