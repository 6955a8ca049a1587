import type { Status } from '../../../crd/status.ts';
import { isMovedByPings } from '../../lineage/history.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { HostCopy, ServerView } from '../observation.ts';
import { epochOf } from '../situation.ts';
import type { ClosedData } from './preserving.ts';

/** A copy of diverged data, and the node on whose host it is. */
interface KeptCopy extends HostCopy {
  readonly node: string;
  /** When it was made (ms). */
  readonly at: number;
}

/** How far (ms) the clock of a host may be behind the controller's. */
const clockSlackMs = 60_000;

/** The copies on one node, the newest first, from the index on its disk. Without an index: the copy that its host reported. */
function copiesAt({ name, memory: { preserved: own }, host }: NodeFacts, epoch: number): KeptCopy[] {
  if (host.state === 'answers' && host.copies !== undefined)
    return host.copies.map((copy) => ({
      ...copy,
      at: copy.time === undefined ? 0 : Date.parse(copy.time) - clockSlackMs,
      ...(copy.path === own?.path ? own : {}),
      node: name,
    }));
  return own === undefined ? [] : [{ ...own, node: name, epoch }];
}

type Look = Pick<GroupFacts, 'nodes' | 'now'>;

/**
 * Whether a server has no data beyond this position (history and offset), which was taken at time `at` (ms). If the
 * history's primary refuses writes, only PINGs have moved its offset since. A primary that accepts writes may always have
 * more data: without a replica its offset does not move.
 */
export function isWithin(
  { nodes, now }: Look,
  view: ServerView,
  { replicationId, offset, at }: Pick<KeptCopy, 'replicationId' | 'offset' | 'at'>,
): boolean {
  const closed = closedData(nodes, view);
  if (closed === undefined)
    return view.role === 'replica' && replicationId === view.replicationId && view.offset <= offset;
  if (replicationId === undefined || !closed.ids.includes(replicationId)) return false;
  // A copy from before it refused writes lacks more than the PINGs of that moment.
  return isMovedByPings(offset, closed.offset, closingMs) && isMovedByPings(offset, view.offset, now - at);
}

/** So long (ms) after its data was saved a primary may first be seen to refuse writes. */
const closingMs = 5_000;

/** All replication ids of this server's data, if the primary of its history refuses writes; undefined otherwise. */
export function closedIds(nodes: readonly NodeFacts[], view: ServerView): readonly string[] | undefined {
  return closedData(nodes, view)?.ids;
}

function closedData(nodes: readonly NodeFacts[], { replicationId }: ServerView): ClosedData | undefined {
  return nodes.find(({ primary }) => primary?.replicationId === replicationId)?.memory.closed;
}

/** The copy, on whatever node, that has everything that this server holds. */
export function copyHolding(look: Look & Pick<GroupFacts, 'status'>, view: ServerView): KeptCopy | undefined {
  const epoch = epochOf(look.status);
  return look.nodes.flatMap((node) => copiesAt(node, epoch)).find((copy) => isWithin(look, view, copy));
}

const mostCopies = 20;

/** Every copy of diverged data, the newest first, so that nobody has to search a disk for it. */
export function preservedCopies({
  nodes,
  status,
}: Pick<GroupFacts, 'nodes' | 'status'>): NonNullable<Status['preserved']> {
  const known = (status.preserved ?? []).filter((copy) => !isGone(nodes, copy));
  const found = nodes.flatMap((node) =>
    copiesAt(node, epochOf(status))
      .filter(({ path }) => !known.some((copy) => copy.node === node.name && copy.path === path))
      .map(({ node: name, path, bytes, epoch }) => ({ node: name, path, bytes, epoch })),
  );
  return [...found, ...known].slice(0, mostCopies);
}

/** A newer copy of the same history took its place, or somebody removed it. */
function isGone(nodes: readonly NodeFacts[], { node, path }: { node: string; path: string }): boolean {
  const host = nodes.find(({ name }) => name === node)?.host;
  return host?.state === 'answers' && host.copies?.every((copy) => copy.path !== path) === true;
}
