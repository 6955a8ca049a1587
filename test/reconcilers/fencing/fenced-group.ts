import assert from 'node:assert/strict';
import type { FencePort } from '../../../controller/ports/fence.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { simNodes } from '../../support/world/sim-ports.ts';
import { fenceOf } from '../group-of.ts';

interface Options {
  readonly leaseSeconds?: number;
  readonly hasPowerOn?: boolean;
  /** false: the nodes have no `ssh`, and the group no programs. */
  readonly hasHosts?: boolean;
  /** By node: the machine that its fence names in the spec. */
  readonly named?: Readonly<Record<string, string>>;
}

/** A settled group of a and b, with working fences and a sink. */
export async function fencedGroup({
  leaseSeconds = 15,
  hasPowerOn,
  hasHosts = true,
  named,
}: Options = {}): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 15);
  group.world.hasHypervisor = true;
  const fence = (name: string) => ({
    ...fenceOf(name),
    ...(hasPowerOn && { powerOn: ['pct', 'start', name] }),
  });
  group.edit({
    nodes: group.spec.nodes.map((node) => ({ ...node, fence: fence(named?.[node.name] ?? node.name) })),
    failover: { ...group.spec.failover, leaseSeconds },
    notify: [{ webhook: { urlFrom: { env: 'HOOK' } } }],
  });
  assert.ok(await group.settle());
  if (hasHosts) return group;
  group.edit({ nodes: group.spec.nodes.map(({ ssh: _ssh, ...node }) => node), units: [] });
  group.restart();
  assert.ok(await group.settle());
  return group;
}

/** The working fence of a machine. */
export function deviceOf({ world, meddling }: SimGroup, machine: string): FencePort {
  const { fence } = simNodes(world, meddling).get(machine) ?? {};
  assert.ok(fence);
  return fence;
}

/** A fence that gives the same outcome to everything. */
export const always = (outcome: Outcome): FencePort => ({
  powerOff: async () => outcome,
  isOff: async () => outcome,
  powerOn: async () => outcome,
  close: () => undefined,
});

export async function run(group: SimGroup, seconds: number, stepMs = 250): Promise<void> {
  for (const end = group.world.now + seconds * 1000; group.world.now < end; group.world.advance(stepMs))
    await group.pass();
}

export const recordOf = ({ status }: SimGroup, name: string) =>
  status.powerFences?.find(({ node }) => node === name);

export const findingOf = ({ status }: SimGroup, wanted: string) =>
  status.findings?.find(({ reason }) => reason === wanted);

export const messagesOf = ({ status }: SimGroup): string =>
  (status.notices?.outbox ?? []).map(({ title, text }) => `${title}: ${text}`).join('\n');

export const powerOffs = ({ meddling }: SimGroup): string[] =>
  meddling.effects.filter((effect) => effect.startsWith('powerOff'));
