/** A disk that falls behind while Redis goes on accepting writes (docs/design/info-fields.md). */
import { failedRewrite } from '../facts/causes/failed-save.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isRecent } from './redis-limits.ts';

/** A save gets two minutes, and a second for each MB. One that feeds a replica is as slow as the network. */
function stuckSave({ name, data, primary, replica }: NodeFacts): Finding | undefined {
  if (data?.childSeconds === undefined || data.childSeconds < 120 + data.usedMemoryBytes / 1e6)
    return undefined;
  if ((primary?.replicas ?? replica?.chained)?.some(({ state }) => state === 'syncing')) return undefined;
  const message = `${data.isSaving === true ? 'A snapshot' : 'An AOF rewrite'} on ${name} takes far too long. Until it ends, Redis there begins no other save and serves no full resync. Check its disk and its swap.`;
  return { reason: Reason.SaveStuck, subject: name, message };
}

function slowFsync({ name, memory }: NodeFacts, now: number): Finding | undefined {
  if (!isRecent(memory.slowFsyncAt, now)) return undefined;
  const message = `The disk of ${name} needs more than 2 s to sync the AOF. Redis may stall, and a power loss would cost more than a second of writes. Check what else uses that disk.`;
  return { reason: Reason.AofFsyncSlow, subject: name, message };
}

export const persistenceFindings = ({ spec, nodes, now }: GroupFacts): Finding[] =>
  nodes
    .flatMap((node) => [failedRewrite(spec, node), stuckSave(node), slowFsync(node, now)])
    .filter((finding) => finding !== undefined);
