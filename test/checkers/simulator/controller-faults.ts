import type { ControllerSeat } from './controller-seat.ts';
import type { Fault, FaultContext } from './fault-context.ts';

export type ControllerFaultKind =
  'kill' | 'killAtEffect' | 'freeze' | 'freezeAtSend' | 'stepDown' | 'storeFull' | 'cutStore';

/** Controllers that die or freeze, wherever they are, and a store that does not answer. */
export function controllerFaults(context: FaultContext): Readonly<Record<ControllerFaultKind, Fault>> {
  return {
    kill: () => withLeader(context, (seat) => seat.process.kill()),
    killAtEffect: () => withLeader(context, (seat) => killAtEffect(context, seat)),
    freeze: () => withLeader(context, (seat) => seat.process.freeze(freezeMs(context))),
    freezeAtSend: () => withLeader(context, (seat) => freezeAtSend(context, seat)),
    stepDown: () => withLeader(context, (seat) => seat.stepDown()),
    storeFull: () => storeFull(context),
    cutStore: () => cutStore(context),
  };
}

/** Rather the one that leads; whatever happens to it, it is started again. */
function withLeader(context: FaultContext, befall: (seat: ControllerSeat) => void): void {
  const { chance, seats } = context;
  const seat = seats.find((candidate) => candidate.leads) ?? chance.pick(seats);
  if (seat === undefined || !seat.isUp) return;
  befall(seat);
  // A start during the exit does nothing. Varied seeds keep that, and then go on for hours without a controller.
  const restart = (): void => {
    if (context.isShipped && seat.isStopping) context.mendAfter(1_000, restart);
    else seat.start();
  };
  context.lastingAbout(() => chance.scaled(10, 30_000)).mendLater(restart);
}

const freezeMs = ({ chance }: FaultContext): number => chance.scaled(200, 60_000);
const commandsAhead = ({ chance }: FaultContext): number => 1 + chance.below(8);

/** Where it has not died by then, it is let off. */
function killAtEffect(context: FaultContext, seat: ControllerSeat): void {
  const { process } = seat;
  process.killAfter = commandsAhead(context);
  context.mendAfter(context.chance.scaled(10_000, 600_000), () => {
    process.killAfter = undefined;
    seat.start();
  });
}

function freezeAtSend(context: FaultContext, { process }: ControllerSeat): void {
  process.freezeAtSend = { commands: commandsAhead(context), forMs: freezeMs(context) };
}

function storeFull(context: FaultContext): void {
  context.note('the store takes no writes');
  context.store.isFull = true;
  context.mendLater(() => {
    context.note('the store takes writes');
    context.store.isFull = false;
  });
}

function cutStore(context: FaultContext): void {
  const { chance, store, seats } = context;
  const some = chance.happens(0.5) ? seats : seats.slice(0, 1);
  context.note(`${some.map(({ name }) => name).join(' ')} cannot reach the store`);
  for (const { name } of some) store.cutOff.add(name);
  reconsider(context);
  context.mendLater(() => {
    context.note('the store can be reached');
    for (const { name } of some) store.cutOff.delete(name);
    store.spread();
    reconsider(context);
  });
}

/** Who may lead depends on it. */
function reconsider({ seats }: FaultContext): void {
  for (const seat of seats) seat.reconsider();
}
