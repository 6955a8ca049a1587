import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { type Answer, type Command, textOf } from '../answers.ts';
import { viewOfErrorReply } from '../transport/classify-fault.ts';
import {
  type InfoField,
  type InfoFields,
  type NonInfoFacts,
  parseInfo,
  positionSections,
  viewOfInfo,
} from './info.ts';

/**
 * Fields reused from the last full probe. They hardly change while a server runs, or may safely be a few seconds old.
 */
const reusedFields: readonly InfoField[] = [
  'used_memory',
  'maxmemory',
  'mem_not_counted_for_evict',
  'errorstat_OOM',
  'errorstat_READONLY',
  'connected_clients',
];

/** Long values that rarely change. The string from the full probe is reused for them, to save memory. */
const internedFields: readonly InfoField[] = [
  'run_id',
  'config_file',
  'master_replid',
  'master_replid2',
  'master_host',
];

export interface FullProbe {
  /** The connection that it ran on. The same connection implies the same server process. */
  readonly connection: object;
  readonly fields: InfoFields;
  readonly beside: NonInfoFacts;
}

/**
 * The only command of a brief probe, which reuses settings and the like from a recent full probe. It includes
 * `stats`, the only section that shows that a replica dropped writes. Any probe may be the last to see that.
 * Only `server` shows a shutdown.
 */
export const briefQuestion: Command = ['info', ...positionSections, 'stats', 'server'];

/**
 * Builds the view from the reply to `briefQuestion`. Returns undefined if something has changed, so that a
 * full probe is needed.
 */
export function briefView(answer: Answer, lastFull: FullProbe): RedisView | undefined {
  if ('error' in answer) return viewOfErrorReply(answer.error);
  const fields = parseInfo(textOf(answer));
  if (!isUnchanged(fields, lastFull.fields)) return undefined;
  for (const name of reusedFields) {
    const value = lastFull.fields.get(name);
    if (value !== undefined && !fields.has(name)) fields.set(name, value);
  }
  // A slice of this reply would keep all of it in memory until the next probe.
  for (const name of internedFields) {
    const value = lastFull.fields.get(name);
    if (value !== undefined && value === fields.get(name)) fields.set(name, value);
  }
  return viewOfInfo(fields, lastFull.beside);
}

/**
 * INFO has this field only while min-replicas-to-write is set. Failovers rely on that setting, so each probe checks.
 */
const fenceField = 'min_slaves_good_slaves';

/** False if the role changed, Redis is loading, a link is down, or min-replicas-to-write went on or off. */
function isUnchanged(now: InfoFields, before: InfoFields): boolean {
  const role = now.get('role');
  const isLinked = role === 'master' || now.get('master_link_status') === 'up';
  const isSame = role === before.get('role') && now.get('loading') === '0';
  // A lost replica needs a full probe: ACL LOAD may have removed the ACL users that the replicas log in as.
  const hasLostReplica = Number(now.get('connected_slaves')) < Number(before.get('connected_slaves'));
  return isSame && isLinked && !hasLostReplica && now.has(fenceField) === before.has(fenceField);
}
