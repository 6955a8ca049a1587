import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { type Answer, type Command, textOf } from '../answers.ts';
import { viewOfErrorReply } from '../transport/classify-fault.ts';
import {
  type BesideInfo,
  type InfoField,
  type InfoFields,
  parseInfo,
  positionSections,
  viewOfInfo,
} from './info.ts';

/** Fields reused from the last full probe. They hardly change while a server runs, or may safely be a few seconds old. */
const reusedFields: readonly InfoField[] = [
  'redis_version',
  'valkey_version',
  'redis_mode',
  'server_mode',
  'run_id',
  'config_file',
  'used_memory',
  'maxmemory',
  'mem_not_counted_for_evict',
  'errorstat_OOM',
  'connected_clients',
];

/** Long texts that a view keeps, and that rarely change. */
const internedFields: readonly InfoField[] = ['master_replid', 'master_replid2', 'master_host'];

interface FullProbe {
  /** The connection, which ends with the server's process. */
  readonly over: object;
  readonly fields: InfoFields;
  readonly beside: BesideInfo;
}

/** A cheap probe that asks only for a few INFO sections, and reuses settings and the like from a recent full probe. */
export class BriefProbe {
  /** Only `stats` shows that a replica has dropped writes, which any probe may be the last to see. */
  static readonly question: Command = ['info', ...positionSections, 'stats'];

  #known: FullProbe | undefined;

  remember(known: FullProbe): void {
    this.#known = known;
  }

  forget(): void {
    this.#known = undefined;
  }

  isEnough(connection: object): boolean {
    return this.#known?.over === connection;
  }

  /** undefined: something has changed, so a full probe is needed. */
  view(answer: Answer | undefined): RedisView | undefined {
    const known = this.#known;
    if (known === undefined || answer === undefined) return undefined;
    if ('error' in answer) return viewOfErrorReply(answer.error);
    const fields = parseInfo(textOf(answer));
    if (!isUnchanged(fields, known.fields)) return undefined;
    for (const name of reusedFields) {
      const value = known.fields.get(name);
      if (value !== undefined && !fields.has(name)) fields.set(name, value);
    }
    // A slice of this reply would keep all of it in memory until the next probe.
    for (const name of internedFields) {
      const value = known.fields.get(name);
      if (value !== undefined && value === fields.get(name)) fields.set(name, value);
    }
    return viewOfInfo(fields, known.beside);
  }
}

/** INFO has this field only while min-replicas-to-write is set. */
const fenceField = 'min_slaves_good_slaves';

/**
 * Whether the role is the same, the replica's link is up, and the write fence is still on, or still
 * off: a failover relies on that.
 */
function isUnchanged(now: InfoFields, before: InfoFields): boolean {
  const role = now.get('role');
  const isLinked = role === 'master' || now.get('master_link_status') === 'up';
  const isSame = role === before.get('role') && now.get('loading') === '0';
  // ACL LOAD removes the guard users, which disconnects the replicas.
  const hasLostReplica = Number(now.get('connected_slaves')) < Number(before.get('connected_slaves'));
  return isSame && isLinked && !hasLostReplica && now.has(fenceField) === before.has(fenceField);
}
