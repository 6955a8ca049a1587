import type { Fault, FaultContext } from './fault-context.ts';
import { hangs } from './node-faults.ts';

/** Drawn only where the controllers run on the nodes. */
export const placementFaultKinds = [
  'isolate',
  'freezeMachine',
  'killController',
  'cutDatabase',
  'databaseDown',
  'databaseSlow',
  'restoreDatabase',
  'backUpDatabase',
  'leadFrom',
] as const;

export type PlacementFaultKind = (typeof placementFaultKinds)[number];

/** Faults of a whole machine with its controller, and of the database. */
export function placementFaults(context: FaultContext): Readonly<Record<PlacementFaultKind, Fault>> {
  return {
    isolate: (name) => isolate(context, name),
    freezeMachine: (name) => freezeMachine(context, name),
    killController: (name) => killController(context, name),
    cutDatabase: (name) => cutDatabase(context, [name]),
    databaseDown: () => cutDatabase(context, context.stage.options.names),
    databaseSlow: () => databaseSlow(context),
    restoreDatabase: () => {
      context.note('the database is restored from a backup');
      context.onNodes?.restoreDatabase();
    },
    backUpDatabase: () => context.store.backUp(),
    leadFrom: (name) => leadFrom(context, name),
  };
}

/** One duration (ms) for all parts of a fault. */
const durationMs = (context: FaultContext): number =>
  context.playedMs ?? context.chance.scaled(500, context.chance.happens(0.9) ? 120_000 : 1_200_000);

/** The node reaches neither its peers, nor the database, nor a fence. */
function isolate(context: FaultContext, name: string, forMs = durationMs(context)): void {
  const { stage, network } = context;
  const { names } = stage.options;
  const sever = (severed: boolean): void => {
    for (const other of names) {
      if (other !== name) stage.cut(name, other, severed);
      stage.cut(`@${name}/fence`, other, severed);
    }
  };
  context.note(`${name} is cut off from everything`);
  sever(true);
  cutDatabase(context.lasting(forMs), [name]);
  context.mendAfter(forMs, () => {
    context.note(`${name} is connected again`);
    sever(false);
    for (const node of names) network.release(node);
  });
}

/** A paused VM. Its programs count as running until the watchdog's deadline, as if the watchdog ran first on resuming. */
function freezeMachine(context: FaultContext, name: string): void {
  const forMs = durationMs(context);
  context.note(`${name}'s machine freezes`);
  context.onNodes?.seatOn(name)?.process.freeze(forMs);
  isolate(context, name, forMs);
  hangs(context.lasting(forMs), name, 'nothing');
}

/** Leader or follower. */
function killController(context: FaultContext, name: string): void {
  const seat = context.onNodes?.seatOn(name);
  context.note(`the controller on ${name} crashes`);
  seat?.process.kill();
  context.mendLater(() => seat?.start());
}

function cutDatabase(context: FaultContext, nodes: readonly string[]): void {
  const { store } = context;
  context.note(`${nodes.join(' ')} cannot reach the database`);
  for (const node of nodes) store.cutOff.add(`@${node}`);
  context.mendLater(() => {
    context.note(`${nodes.join(' ')} can reach the database`);
    for (const node of nodes) store.cutOff.delete(`@${node}`);
    store.spread();
  });
}

/** In a scenario, requests succeed but renewals come too late, so that every term is short. */
function databaseSlow(context: FaultContext): void {
  const { store, chance } = context;
  store.delayMs = context.isPlayed ? 1_500 : chance.scaled(100, 8_000);
  context.note(`the database takes ${Math.round(store.delayMs)} ms for a request`);
  context.mendLater(() => {
    context.note('the database is fast again');
    store.delayMs = 0;
  });
}

/** The leader hands over to that node's controller, whatever the succession prefers. */
function leadFrom(context: FaultContext, name: string): void {
  const next = context.onNodes?.seatOn(name);
  if (next === undefined || !next.isUp || next.leads) return;
  context.note(`the controller on ${name} is to lead`);
  context.seats.find(({ leads }) => leads)?.stepDown(next.process);
}
