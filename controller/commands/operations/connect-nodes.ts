import type { Status } from '../../../crd/status.ts';
import { groupInForce } from '../../../reconcilers/facts/members.ts';
import { connectGroups } from '../../loop/connect/connect-group.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { closeNode, type GroupNode } from '../../ports/group-nodes.ts';

export type NodeSource = Pick<
  GroupAccess,
  'group' | 'secrets' | 'hasPeers' | 'isRemote' | 'stateDir' | 'databaseFolder'
> &
  Partial<Pick<GroupAccess, 'record'>>;

interface ConnectOptions {
  readonly status?: Status;
  readonly commandTimeoutMs?: number;
}

/**
 * Connects to a group's nodes without claiming an epoch, so a running controller is unaffected. Throws UnderstudyError.
 */
export async function connectNodes(
  source: NodeSource,
  { status, commandTimeoutMs = 2_000 }: ConnectOptions = {},
): Promise<readonly GroupNode[]> {
  const { secrets, hasPeers, isRemote, stateDir, databaseFolder } = source;
  const { group, status: recorded } = groupInForce({
    group: source.group,
    status: status ?? (await source.record?.())?.status ?? {},
  });
  // `hasPeers` turns off the check whether the controller shares a node's machine, which a remote command cannot tell.
  const options = { secrets, commandTimeoutMs, hasPeers: hasPeers ?? isRemote, stateDir: await stateDir?.() };
  return connectGroups({ ...options, databaseFolder, connectionPrefix: 'understudy-look' })(group, recorded);
}

export function closeNodes(nodes: readonly GroupNode[]): void {
  for (const node of nodes) closeNode(node);
}

export async function usingNodes<T>(
  source: NodeSource,
  use: (nodes: readonly GroupNode[]) => Promise<T>,
  options: ConnectOptions = {},
): Promise<T> {
  const nodes = await connectNodes(source, options);
  try {
    return await use(nodes);
  } finally {
    closeNodes(nodes);
  }
}
