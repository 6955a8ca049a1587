import { setTimeout as delay } from 'node:timers/promises';
import type { SeenLease } from '../../leadership/lease-port.ts';
import { ApiFault } from '../../stores/kubernetes/api-fault.ts';
import type { KubeAccess, KubeObject } from '../../stores/kubernetes/kube-access.ts';
import { seen } from '../../stores/kubernetes/leader-election.ts';
import { claimOn } from '../../stores/kubernetes/shards/claim.ts';
import { leaseName } from '../../stores/kubernetes/shards/shard.ts';

/** Longer than the interval (ms) at which a leader renews its Lease and a standby tries to take it. */
const renewalMs = 3_000;

/** Whether any replica holds the Lease of the group's controller. True also if the caller cannot list Leases. */
export async function mayHaveLeader(api: Pick<KubeAccess, 'call'>, group: KubeObject): Promise<boolean> {
  const { holder, challenge } = claimOn(group);
  // A controller without a selector ignores the claim that a shard has left behind.
  const names = [leaseName, ...[holder, challenge].flatMap((shard) => shard?.split(/[/ ]/)[1] ?? [])];
  const leases = async (): Promise<readonly SeenLease[]> =>
    (await Promise.all(names.map((name) => leasesNamed(api, name)))).flat();
  try {
    const before = await leases();
    if (before.length === 0) return false;
    if (before.some(isHeld)) return true;
    // The caller's clock may be ahead, or a standby about to take over.
    await delay(renewalMs);
    return (await leases()).some(({ version }) => before.every((lease) => lease.version !== version));
  } catch (cause) {
    if (cause instanceof ApiFault) return true;
    throw cause;
  }
}

/** The Lease is in the controller's namespace, which a command does not know. */
async function leasesNamed(api: Pick<KubeAccess, 'call'>, name: string): Promise<readonly SeenLease[]> {
  const { items } = await api.call<{ items: readonly KubeObject[] }>({
    method: 'GET',
    path: '/apis/coordination.k8s.io/v1/leases',
    query: { fieldSelector: `metadata.name=${name}` },
  });
  return items.map(seen);
}

const isHeld = ({ record }: SeenLease): boolean =>
  record.holderIdentity !== '' &&
  Date.now() < Date.parse(record.renewTime) + record.leaseDurationSeconds * 1000;
