import assert from 'node:assert/strict';
import { loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { type NodeName, otherThan } from '../../e2e/scenarios/group-document.ts';
import { type Contest, ratioOf } from '../contest.ts';
import { hundredths } from '../percentile.ts';
import { type Cluster, machines, thirdMachine } from './cluster.ts';
import { type CpuCost, MachineMeter, type MemoryCost, type Parts, sum } from './machine-cost.ts';
import { type BySystem, bothHealthy, forBoth, type System, sideBySide } from './side-by-side.ts';

type Role = 'primary' | 'standby' | 'controller';
type Costs = Record<Role, CpuCost & MemoryCost>;

export interface IdleResult extends BySystem<Costs> {
  readonly bench: 'idle';
  readonly seconds: number;
  readonly loadAverage: number;
  /** The worse of the two nodes, each against Pacemaker's node in the same role. */
  readonly nodeTimesPacemaker: number | undefined;
  /** Against the machine that is only Pacemaker's third vote. */
  readonly controllerTimesPacemaker: number | undefined;
  readonly totalTimesPacemaker: number | undefined;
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
export function benchIdle(seconds: number, contest: Contest): Promise<IdleResult> {
  const { progress } = contest;
  return sideBySide('stock', contest, async (clusters) => {
    const before = await bothHealthy(contest, clusters);
    for (const { lab } of Object.values(clusters))
      for (const machine of machines) await lab.disconnect(machine);
    progress(`settling for ${settleMs / 1_000} s, then measuring for ${seconds} s …`);
    if (seconds % 60 !== 0)
      progress("Pacemaker's slowest monitors run once a minute: only whole minutes are exact");
    await delay(settleMs);
    const costs = await forBoth(
      contest,
      before,
      async (system, { cluster, primary }) => {
        const cost = await measure(system, cluster, primary, seconds);
        // The check costs CPU time, so the other system's measurement has to be over.
        await delay(1_000);
        assert.equal(await cluster.checkHealth(), primary, 'the primary changed during the measurement');
        return cost;
      },
      (seconds + 120) * 1_000,
    );
    const ratio = (...roles: Role[]) => {
      const cpu = (cost?: Costs) => cost && sum(roles.map((role) => cost[role].cpuMsPerSecond));
      return ratioOf(cpu(costs.understudy), cpu(costs.pacemaker));
    };
    const [primary, standby] = [ratio('primary'), ratio('standby')];
    return {
      bench: 'idle' as const,
      seconds,
      loadAverage: hundredths(loadavg()[0] ?? 0),
      nodeTimesPacemaker: primary && standby && Math.max(primary, standby),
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
