import type { Leadership } from '../../../adapters/leadership/leadership.ts';
import { type ClaimsOptions, ShardClaims } from '../../../adapters/stores/kubernetes/shards/shard-claims.ts';
import { guardedConnect } from '../../../loop/guarded/guarded-nodes.ts';
import { guardedStore } from '../../../loop/guarded/guarded-store.ts';
import type { ConnectGroup } from '../../../loop/pass/connected-groups.ts';
import type { StorePort } from '../../../ports/store.ts';

const noClaim: Leadership = { leftMs: () => 0 };

/** The store as the leader of a shard (--selector) sees it: only the groups that the shard has claimed. */
export interface ShardStore extends Required<StorePort> {
  /** Wraps connections so that they refuse changes once the shard's claim on the group has ended. */
  guard(connect: ConnectGroup): ConnectGroup;
}

export function shardStore(options: ClaimsOptions): ShardStore {
  const { store } = options;
  const claims = new ShardClaims(options);
  const holdOn = (key: string): Leadership => claims.holdOn(key) ?? noClaim;
  return {
    guard: (connect) => (group, status) => {
      const { namespace, name } = group.metadata;
      return guardedConnect(connect, holdOn(`${namespace}/${name}`))(group, status);
    },
    start: (onChange) => claims.start(onChange),
    keys: () => store.keys().filter((key) => claims.holdOn(key) !== undefined),
    get: (key) => claims.holdOn(key) && store.get(key),
    rejected: (key) => claims.holdOn(key) && store.rejected(key),
    claim: (key) => store.claim(key),
    letGo: (key) => guardedStore(store, holdOn(key)).letGo(key),
    writeStatus: (key, status, version) => guardedStore(store, holdOn(key)).writeStatus(key, status, version),
    handOver: (key) => claims.handOver(key),
    stop: () => claims.stop(),
  };
}
