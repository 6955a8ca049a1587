/** Raises the primary's output buffer for replicas while a full resync keeps failing, and takes that back. */
import type { Status } from '../../../crd/status.ts';
import type { Effect, Repairing } from '../../action.ts';
import { isRepeated } from '../../facts/causes/setbacks.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import type { ServerView } from '../../facts/observation.ts';
import { mayRepair, type Repair } from '../../facts/repairs.ts';

export const bufferLimit = 'client-output-buffer-limit';

/** Redis's default hard limit. */
const defaultBytes = 268_435_456;

/** `HARD SOFT SECONDS` for replicas, which Redis lists as the second of three classes. */
const limitOf = (data: ServerView | undefined): string | undefined =>
  /^(?:\S+ ){5}(\d+ \d+ \d+)/.exec(data?.config[bufferLimit] ?? '')?.[1];

/** The machine's free memory is unknown, so the buffer gets only what the operator has granted Redis. */
function widened(limit: string, { maxMemoryBytes, usedMemoryBytes }: ServerView): string {
  const [hard = 0, soft = 0] = limit.split(' ').map(Number);
  const room = maxMemoryBytes === undefined ? defaultBytes : maxMemoryBytes - usedMemoryBytes;
  return hard === 0 || (soft === 0 && room <= hard) ? limit : `${Math.max(hard, room)} 0 0`;
}

const repairOn = ({ name }: NodeFacts): Repair => ({ kind: 'failedResyncs', node: name });

const isNeeded = ({ nodes }: GroupFacts, source: NodeFacts): boolean =>
  source.primary !== undefined &&
  nodes.some(
    ({ inSyncWith, redis, memory }) =>
      inSyncWith === undefined && redis.state !== 'refused' && isRepeated(memory.setbacks?.resyncs),
  );

/** Status names the earlier limit before the plan changes it, and until Redis no longer has the raised one. */
export function withRaisedBuffer(group: GroupFacts): Status {
  const { spec, status, nodes } = group;
  const known = status.raisedBuffer;
  const node = nodes.find(({ name }) => name === (known?.node ?? status.currentPrimary));
  if (known !== undefined) {
    const { raisedBuffer: _over, ...rest } = status;
    if (node === undefined || Object.hasOwn(spec.redis.config, bufferLimit)) return rest;
    const limit = limitOf(node.data) ?? known.raised;
    return limit === known.raised || (limit === known.previous && isNeeded(group, node)) ? status : rest;
  }
  if (node?.primary === undefined || !isNeeded(group, node) || !mayRepair(group, repairOn(node)))
    return status;
  const previous = limitOf(node.primary);
  if (previous === undefined || spec.paused || Object.hasOwn(spec.redis.config, bufferLimit)) return status;
  const raised = widened(previous, node.primary);
  return raised === previous ? status : { ...status, raisedBuffer: { node: node.name, previous, raised } };
}

const set = (node: string, limit: string): Effect => ({
  kind: 'applyConfig',
  node,
  settings: { [bufferLimit]: `replica ${limit}` },
  replicationLogin: false,
});

export function bufferChanges(group: GroupFacts): Repairing {
  const known = group.status.raisedBuffer;
  const node = group.nodes.find(({ name }) => name === known?.node);
  const limit = limitOf(node?.data);
  if (known === undefined || node === undefined) return { actions: [], repairs: [] };
  if (limit === known.previous && mayRepair(group, repairOn(node)))
    return { actions: [set(node.name, known.raised)], repairs: [repairOn(node)] };
  const isOver = limit === known.raised && !isNeeded(group, node);
  return { actions: isOver ? [set(node.name, known.previous)] : [], repairs: [] };
}
