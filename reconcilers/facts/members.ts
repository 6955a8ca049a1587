import { attempt } from '../../crd/attempt.ts';
import type { FailoverGroup, FailoverGroupSpec, NodeSpec } from '../../crd/failover-group.ts';
import { nodeSpec } from '../../crd/spec/node-spec.ts';
import type { Status } from '../../crd/status.ts';
import { isSame } from './is-same.ts';
import { listedUnits, withRemovedUnits } from './programs/removed-units.ts';
import { withRequestedPause } from './requested-pause.ts';
import type { Situation } from './situation.ts';

/** A node of the effective spec: `spec.nodes`, plus the removed nodes that the group still needs. */
type Member = NodeSpec & { readonly isRemoved?: true };

type SpecAndStatus = Pick<Situation, 'spec' | 'status'>;

/** Whether the node has left `spec.nodes`, and is in the group only because it is still needed. */
export const isRemoved = (node: Member | undefined): boolean => node?.isRemoved === true;

/** Whether two entries share a Redis or a host, whatever their names. */
export const isSameMachine = (one: NodeSpec, other: NodeSpec): boolean =>
  (one.redis.host === other.redis.host && one.redis.port === other.redis.port) ||
  (one.ssh !== undefined && one.ssh.host === other.ssh?.host && one.ssh.port === other.ssh.port) ||
  (one.local !== undefined && isSame(one.local, other.local));

/**
 * Returns the effective spec, and status to match. A node that was deleted from `spec.nodes` stays, as drained, while
 * `status.internal.members` lists it as needed. If a new entry has its address, it is renamed in status instead.
 * `previous` is the last effective spec. It supplies a power fence over SSH, which status does not store.
 */
export function withMembers({ spec, status }: SpecAndStatus, previous?: FailoverGroupSpec): SpecAndStatus {
  const removed: Member[] = [];
  let current = status;
  for (const { name, node: text } of status.internal?.members ?? []) {
    // An entry that `status.nodes` lacks is out of date.
    if (hasName(spec.nodes, name) || !hasName(status.nodes, name)) continue;
    const fence = spec.ssh && previous?.nodes.find((one) => one.name === name)?.fence;
    const node = attempt(
      () => nodeSpec.safeParse({ ...(fence && { fence }), ...JSON.parse(text), name }).data,
    );
    if (node === undefined) continue;
    const newEntry = spec.nodes.find((other) => isSameMachine(node, other));
    if (newEntry === undefined) removed.push({ ...withUsableSsh(spec, node), isRemoved: true });
    else if (!hasName(status.nodes, newEntry.name)) current = withNodeRenamed(current, name, newEntry.name);
  }
  // Put removed nodes first: of two entries that lead to one server, only the first is used.
  return {
    spec: removed.length === 0 ? spec : { ...spec, nodes: [...removed, ...spec.nodes] },
    status: current,
  };
}

/** Applies a requested pause, `withMembers` and `withRemovedUnits`. Unchanged parts keep their object identity. */
export function groupInForce<T extends { readonly group: FailoverGroup; readonly status: Status }>(
  stored: T,
  previous?: FailoverGroupSpec,
): T {
  const group = withRequestedPause(stored.group);
  const { spec: withNodes, status } = withMembers({ spec: group.spec, status: stored.status }, previous);
  const spec = withRemovedUnits(withNodes, status);
  return { ...stored, group: spec === group.spec ? group : { ...group, spec }, status };
}

/** Returns the group as the user wrote it, without the nodes and units that `groupInForce` has added back. */
export const withoutRemoved = (group: FailoverGroup): FailoverGroup => ({
  ...group,
  spec: {
    ...group.spec,
    nodes: group.spec.nodes.filter((node) => !isRemoved(node)),
    units: listedUnits(group.spec),
  },
});

/** A node as status stores it. An SSH fence is omitted: unlike an agent, its commands may contain a password. */
export const memberOnRecord = ({ name, redis, ssh, local, fence }: NodeSpec) => ({
  name,
  node: JSON.stringify({ redis, ssh, local, fence: fence?.agent && fence }),
});

const hasName = (nodes: readonly { readonly name: string }[] | undefined, name: string): boolean =>
  nodes?.some((node) => node.name === name) === true;

/** Drops the node's `ssh` if the SSH credentials have left the spec together with the last host. */
function withUsableSsh(spec: FailoverGroupSpec, node: NodeSpec): NodeSpec {
  const { ssh: _ssh, ...hostless } = node;
  return spec.ssh === undefined && spec.nodes.every(({ ssh }) => ssh === undefined) ? hostless : node;
}

/** The fields of status that name a node. Past records, such as the history, keep the old name. */
const nodeFields =
  /^(currentPrimary|lastRequestedPrimary|demoting|stoppedRedis|configNotSaved|(nodes|internal\.members)\.name|(transition|failedAttempt)\.(from|to|back)|(?!history|lastTransition|events|notices).*\.node)$/;

function withNodeRenamed(status: Status, from: string, to: string): Status {
  const visit = (value: unknown, path: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => visit(item, path));
    if (typeof value !== 'object' || value === null)
      return value === from && nodeFields.test(path) ? to : value;
    const fields = Object.entries(value).map(([key, item]) => [
      key,
      visit(item, path ? `${path}.${key}` : key),
    ]);
    return Object.fromEntries(fields);
  };
  return visit(status, '') as Status;
}
