import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { ConnectGroup } from '../pass/connected-groups.ts';

/** Refuses `local` nodes in a cluster: users who may edit groups must not reach files on the controller's machine. */
export function refuseLocalHosts(group: FailoverGroup): void {
  const index = group.spec.nodes.findIndex(({ local }) => local !== undefined);
  if (index < 0) return;
  const message = `spec.nodes[${index}].local is for a controller outside of a cluster. Give ${group.spec.nodes[index]?.name} an ssh instead.`;
  throw new UnderstudyError('NotSupported', message);
}

export const withoutLocalHosts =
  (connect: ConnectGroup): ConnectGroup =>
  async (group, status) => {
    refuseLocalHosts(group);
    return connect(group, status);
  };
