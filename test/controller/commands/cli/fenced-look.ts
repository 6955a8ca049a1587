import type { Look } from '../../../../controller/serve/render/look.ts';
import type { NodeSpec } from '../../../../crd/failover-group.ts';
import type { FenceSpec } from '../../../../crd/spec/fence-spec.ts';
import type { PowerFence } from '../../../../crd/status/power-fence-status.ts';
import { type LookTerms, lookAt, settledStatus } from './look-fixture.ts';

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
  lookAt().situation.spec.nodes.map((node) => ({ ...node, fence: fenceOf(node.name.slice(2)) }));

/** A view of a group whose controller has recorded its fences as working, apart from `records`. */
export function fencedLook(
  records: Readonly<Record<string, Partial<PowerFence>>> = {},
  terms: LookTerms = {},
): Look {
  const spec = { nodes: fencedNodes(), ...terms.spec };
  const powerFences = (lookAt({ spec }).decision.status.powerFences ?? []).map(
    (fence): PowerFence => ({ ...fence, state: 'Working', ...records[fence.node] }),
  );
  return lookAt({ ...terms, spec, status: { ...settledStatus, powerFences } });
}
