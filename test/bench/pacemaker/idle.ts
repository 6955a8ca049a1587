import assert from 'node:assert/strict';
import { loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { type NodeName, otherThan } from '../../e2e/scenarios/group-document.ts';
import { hundredths } from '../percentile.ts';
import { type Cluster, machines, thirdMachine } from './cluster.ts';
import { type CpuCost, MachineMeter, type MemoryCost, type Parts, sum } from './machine-cost.ts';
import { forBoth, type System, sideBySide } from './side-by-side.ts';

type Role = 'primary' | 'standby' | 'controller';
type Costs = Record<Role, CpuCost & MemoryCost>;

export interface IdleResult extends Record<System, Costs> {
  readonly bench: 'idle';
  readonly seconds: number;
  readonly loadAverage: number;
  /** The worse of the two nodes, each against Pacemaker's node in the same role. */
  readonly nodeTimesPacemaker: number;
  /** Against the machine that is only Pacemaker's third vote. */
  readonly controllerTimesPacemaker: number;
  readonly totalTimesPacemaker: number;
}

const pid1 = 'init.scope';
const pacemakerParts = { corosync: 'system.slice/corosync.service', pid1 };
const parts: Record<System, Record<'node' | 'controller', Parts>> = {
  understudy: {
    node: {
      watchdog: 'system.slice/understudy-lease-*',
      sshdAndProbe: '{system.slice/ssh.service,user.slice}',
      pid1,
    },
    controller: { services: 'system.slice/understudy*', pid1 },
  },
  pacemaker: { node: pacemakerParts, controller: pacemakerParts },
};

/** systemd stops a user's manager 10 s after the last logout. */
const settleMs = 15_000;

/** The cost of both systems in the same seconds, while the bots write and nothing fails. */
export function benchIdle(seconds: number, progress: (line: string) => void): Promise<IdleResult> {
  return sideBySide('stock', progress, async (clusters) => {
    const before = await forBoth((system) => clusters[system].untilHealthy());
    for (const { lab } of Object.values(clusters))
      for (const machine of machines) await lab.disconnect(machine);
    progress(`settling for ${settleMs / 1_000} s, then measuring for ${seconds} s …`);
    if (seconds % 60 !== 0)
      progress("Pacemaker's slowest monitors run once a minute: only whole minutes are exact");
    await delay(settleMs);
    const costs = await forBoth((system) => measure(system, clusters[system], before[system], seconds));
    const after = await forBoth((system) => clusters[system].checkHealth());
    assert.deepEqual(after, before, 'a primary changed during the measurement');
    const ratio = (...roles: Role[]) => {
      const cpu = (system: System) => sum(roles.map((role) => costs[system][role].cpuMsPerSecond));
      return hundredths(cpu('understudy') / cpu('pacemaker'));
    };
    return {
      bench: 'idle' as const,
      seconds,
      loadAverage: hundredths(loadavg()[0] ?? 0),
      nodeTimesPacemaker: Math.max(ratio('primary'), ratio('standby')),
      controllerTimesPacemaker: ratio('controller'),
      totalTimesPacemaker: ratio('primary', 'standby', 'controller'),
      ...costs,
    };
  });
}

async function measure(
  system: System,
  { lab }: Cluster,
  primaryNode: NodeName,
  seconds: number,
): Promise<Costs> {
  const costOf = async (machine: string, breakdown: Parts) => {
    const meter = new MachineMeter(lab, machine);
    const cpu = meter.start(breakdown);
    await delay(seconds * 1_000);
    return { ...cpu(), ...meter.memory() };
  };
  const [primary, standby, controller] = await Promise.all([
    costOf(primaryNode, parts[system].node),
    costOf(otherThan(primaryNode), parts[system].node),
    costOf(thirdMachine, parts[system].controller),
  ]);
  return { primary, standby, controller };
}
