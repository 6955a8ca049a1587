import type { GroupView } from '../../../../controller/serve/render/group-view.ts';
import type { NodeSpec } from '../../../../crd/failover-group.ts';
import type { FenceSpec } from '../../../../crd/spec/fence-spec.ts';
import type { PowerFence } from '../../../../crd/status/power-fence-status.ts';
import { groupView, settledStatus, type ViewOptions } from './view-fixture.ts';

export const agentFence = (plug: string): FenceSpec => ({
  agent: { name: 'fence_pve', parameters: { ip: 'pve.example', plug } },
});

/** It has no powerOn. */
export const sshFence = (id: string): FenceSpec => ({
  ssh: { host: 'pve.example', port: 22, user: 'root' },
  command: ['pct', 'stop', id],
  confirm: { command: ['pct', 'status', id], stdout: 'status: stopped' },
});

/** The fixture's nodes, each with the fence for its container. */
export const fencedNodes = (fenceOf: (id: string) => FenceSpec = agentFence): NodeSpec[] =>
  groupView().situation.spec.nodes.map((node) => ({ ...node, fence: fenceOf(node.name.slice(2)) }));

/** A view of a group whose controller has recorded its fences as working, apart from `records`. */
export function fencedView(
  records: Readonly<Record<string, Partial<PowerFence>>> = {},
  options: ViewOptions = {},
): GroupView {
  const spec = { nodes: fencedNodes(), ...options.spec };
  const powerFences = (groupView({ spec }).decision.status.powerFences ?? []).map(
    (fence): PowerFence => ({ ...fence, state: 'Working', ...records[fence.node] }),
  );
  return groupView({ ...options, spec, status: { ...settledStatus, powerFences } });
}
