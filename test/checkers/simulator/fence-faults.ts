import { goOn, hang, takesWrites } from '../../support/node/server.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import type { FenceProblem } from './hypervisor.ts';
import { fenceOf } from './sim-fence-port.ts';

export const fenceFaultKinds = [
  'fenceRefused',
  'fenceLocked',
  'fenceDead',
  'fenceLate',
  'fenceOnCopy',
  'swapFences',
  'duplicateFence',
  'suspend',
] as const;
export type FenceFaultKind = (typeof fenceFaultKinds)[number];

/** Power fences that fail, hang, act late or point at the wrong machine, and the fault that only a power fence makes safe. */
export function fenceFaults(context: FaultContext): Readonly<Record<FenceFaultKind, Fault>> {
  const peerOf = (name: string): string => context.stage.options.names.find((one) => one !== name) ?? name;
  return {
    fenceRefused: (name) => breakFence(context, name, 'refused'),
    fenceLocked: (name) => breakFence(context, name, 'locked'),
    fenceDead: (name) => breakFence(context, name, 'dead'),
    fenceLate: (name) => breakFence(context, name, 'late'),
    fenceOnCopy: (name) => breakFence(context, name, 'copy'),
    swapFences: (name) => misdirect(context, { [name]: peerOf(name), [peerOf(name)]: name }),
    duplicateFence: (name) => misdirect(context, { [name]: peerOf(name) }),
    suspend: (name) => suspend(context, name),
  };
}

function breakFence(context: FaultContext, name: string, kind: FenceProblem): void {
  const { problems } = context.network.hypervisor;
  context.note(`the fence of ${name}: ${kind}`);
  problems.set(name, kind);
  context.mendLater(() => {
    context.note(`the fence of ${name} works`);
    problems.delete(name);
  });
}

/** `machines`: by node, the machine that its fence names instead. */
function misdirect(context: FaultContext, machines: Readonly<Record<string, string>>): void {
  const { store } = context;
  const point = (at: typeof machines): void => {
    const nodes = store.spec.nodes.map((node) =>
      node.fence === undefined ? node : { ...node, fence: fenceOf(at[node.name] ?? node.name) },
    );
    store.edit({ nodes });
  };
  for (const [node, machine] of Object.entries(machines))
    context.note(`the fence of ${node} names ${machine}`);
  point(machines);
  context.mendLater(() => {
    context.note('each fence names its own machine');
    point({});
  });
}

/** After a machine resumes, its programs run for this long (ms) before its watchdog can stop them. */
const watchdogResumesMs = 1_000;

/** A paused VM. Unlike in `freezeMachine`, its watchdog stands still too. */
function suspend(context: FaultContext, name: string): void {
  const { stage, seats, network } = context;
  const [machine, server] = [stage.machine(name), stage.server(name)];
  if (server.process !== 'running') return;
  const controllers = seats.flatMap((seat) => [seat.name, `${seat.name}/host`]);
  const ends = [...controllers, ...stage.options.names.filter((other) => other !== name)];
  const tookWrites = takesWrites(server, stage.now);
  context.note(`${name}'s machine is suspended`);
  machine.watchdogResumesAt = Number.POSITIVE_INFINITY;
  hang(server, { by: 'nothing' }, stage.now);
  for (const end of ends) stage.cut(end, name, true);
  context.mendLater(() => {
    for (const end of ends) stage.cut(end, name, false);
    network.release(name);
    if (machine.watchdogResumesAt === 0) return;
    context.note(`${name}'s machine resumes`);
    machine.watchdogResumesAt = stage.now + watchdogResumesMs;
    goOn(server, stage.now);
    if (tookWrites) server.countsAgainAt = stage.now + watchdogResumesMs;
  });
}
