import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Pair } from './real/real-pairs.ts';

export const botUnits = ['bot-equity.service', 'bot-crypto.service'];
export const redisUnit = 'redis-server.service';
export const secretName = 'redis-auth';

export const groupName = (pair: number): string => `group-${String(pair).padStart(4, '0')}`;

/** The number of the pair that a group was made from. */
export const pairOf = (group: string): number => Number(group.slice('group-'.length));

/** The document of one group as a user would write it; its nodes' hosts are played in the controller's process. */
export function scaleGroup(
  pair: number,
  namespace: string,
  ports: readonly [number, number],
  shards = 1,
): object {
  const node = (name: string, port: number) => ({
    name,
    redis: { host: '127.0.0.1', port },
    ssh: { host: `${groupName(pair)}-${name}.invalid`, user: 'root' },
  });
  const source = (key: string) => ({ secret: { name: secretName, key } });
  return {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup' satisfies FailoverGroup['kind'],
    metadata: { name: groupName(pair), namespace, labels: { shard: String(pair % shards) } },
    spec: {
      primary: 'a',
      nodes: [node('a', ports[0]), node('b', ports[1])],
      redis: {
        auth: { passwordFrom: source('password') },
        unit: redisUnit,
        config: { maxmemory: '512mb', 'maxmemory-policy': 'allkeys-lru', save: '900 1' },
      },
      ssh: { privateKeyFrom: source('privateKey'), knownHostsFrom: source('knownHosts') },
      units: botUnits.map((name) => ({ name })),
    },
  };
}

/** How long both the controller and Sentinel wait for a real primary that has failed. */
export const timeoutSeconds = 5;

/** A group of real servers, without hosts or programs, as in the Redis chart. */
export function realGroup(pair: number, { a, b }: Pair, shards: number): object {
  return {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup' satisfies FailoverGroup['kind'],
    metadata: { name: groupName(pair), labels: { shard: String(pair % shards) } },
    spec: {
      primary: 'a',
      nodes: [
        { name: 'a', redis: a.endpoint },
        { name: 'b', redis: b.endpoint },
      ],
      redis: {
        auth: { passwordFrom: { secret: { name: secretName, key: 'password' } } },
        configRewrite: 'Always',
        config: { maxmemory: '512mb' },
      },
      failover: {
        fencing: 'BestEffort',
        unreachableAfterSeconds: timeoutSeconds,
        stoppedGraceSeconds: timeoutSeconds,
      },
      divergedData: { policy: 'Discard' },
    },
  };
}
