import { createHash } from 'node:crypto';

/** The groups that match one label selector, and the replicas that share a Lease for them. */
export interface Shard {
  readonly selector: string;
  /** `namespace/name` of the Lease. Claims name their holder by it. */
  readonly id: string;
}

export const leaseName = 'understudy-controller';

/** The name of a shard's own Lease or Secret. deploy/helm/understudy/templates/_helpers.tpl has the same rule. */
export function shardedName(name: string, selector: string | undefined): string {
  if (selector === undefined) return name;
  return `${name}-${createHash('sha256').update(selector).digest('hex').slice(0, 10)}`;
}

export function shardOf(selector: string, leaseNamespace: string): Shard {
  return { selector, id: `${leaseNamespace}/${shardedName(leaseName, selector)}` };
}
