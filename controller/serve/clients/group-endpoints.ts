import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import { isSame } from '../../../reconcilers/facts/is-same.ts';

/** The nodes of a group that clients in the cluster can find, by name. */
export interface Endpoints {
  readonly spec: FailoverGroupSpec;
  readonly epoch: number;
  readonly primary: string | undefined;
  /** The replicas that are connected to the primary and hold its data. */
  readonly replicas: readonly string[];
}

/** The endpoints after a pass. `before`: the previous endpoints, which may already include a promotion. */
export function endpointsOf(
  spec: FailoverGroupSpec,
  status: Status,
  before: Endpoints | undefined,
): Endpoints {
  const epoch = status.epoch ?? 0;
  const { transition } = status;
  // The promotion is done, but status names the new primary only after the next look.
  const promoted =
    transition !== undefined && transition.to === before?.primary && before.epoch > transition.fromEpoch;
  const primary = promoted ? transition.to : status.currentPrimary;
  const replicas = (status.nodes ?? []).filter(
    ({ name, role, reachable, linkStatus, inSync }) =>
      name !== primary && role === 'replica' && reachable && linkStatus === 'up' && inSync !== false,
  );
  return { spec, epoch, primary, replicas: replicas.map(({ name }) => name) };
}

/** The endpoints after an action that promoted `primary`. */
export function promotedEndpoints(before: Endpoints, primary: string, epoch: number): Endpoints {
  return { ...before, epoch, primary, replicas: before.replicas.filter((name) => name !== primary) };
}

/** Whether clients would find the same nodes. The epoch does not matter. */
export function areSameEndpoints(one: Endpoints, other: Endpoints): boolean {
  return one.spec === other.spec && one.primary === other.primary && isSame(one.replicas, other.replicas);
}
