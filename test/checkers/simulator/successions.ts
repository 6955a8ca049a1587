import { claimName } from '../../../controller/adapters/redis/epoch-claim.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import { isPlanned } from './transitions.ts';

export type SuccessionKind =
  'higherEpoch' | 'restoreRecord' | 'loseRecord' | 'overtakeChange' | 'dieWithController';

/** Other controllers, and controllers that know less than the one before. */
export function successions(context: FaultContext): Readonly<Record<SuccessionKind, Fault>> {
  return {
    higherEpoch: () => higherEpoch(context),
    restoreRecord: () => rebuild(context, 'an older backup of the record'),
    loseRecord: () => rebuild(context, 'no record'),
    overtakeChange: () => overtakeChange(context),
    dieWithController: (name) => dieWithController(context, name),
  };
}

/** Somebody else's controller of the same group comes, claims all nodes under a newer epoch, and is gone again. */
function higherEpoch(context: FaultContext): void {
  const { stage, store } = context;
  const machines = [...stage.machines.values()];
  const epoch = Math.max(store.status.epoch ?? 0, ...machines.map((machine) => machine.epoch)) + 1;
  context.note(`another controller claims epoch ${epoch}`);
  for (const machine of machines) if (machine.powered) machine.epoch = epoch;
  for (const server of stage.servers.values()) {
    if (server.process !== 'running') continue;
    const former = [...server.connections.values()];
    server.connections.clear();
    for (const connection of former) connection.onEnd();
    const id = -epoch;
    const name = claimName('understudy:sim', epoch);
    server.connections.set(id, { id, name, onEnd: () => undefined });
  }
  context.mendLater(() => {
    context.note('the other controller is gone');
    for (const server of stage.servers.values()) server.connections.delete(-epoch);
  });
}

/** The controller's machine was lost. A new one is set up, with the record from a backup. */
function rebuild(context: FaultContext, from: 'an older backup of the record' | 'no record'): void {
  const { seats, store, judge, stage } = context;
  judge.operator.did('statusLoss', stage.now);
  context.note(`the controllers are set up again with ${from}`);
  for (const seat of seats) seat.process.kill();
  context.onNodes?.forgetCopies();
  store.restore(from === 'no record' ? {} : (context.chance.pick(store.backups) ?? {}));
  context.mendAfter(context.chance.scaled(10, 30_000), () => {
    for (const seat of seats) seat.start();
  });
}

/** The last change of primary is on record as under way, and the group's epoch has gone on since. */
function overtakeChange(context: FaultContext): void {
  const { seats, store, stage } = context;
  const { currentPrimary: to, epoch = 0 } = store.status;
  const from = stage.options.names.find((name) => name !== to);
  if (to === undefined || from === undefined || store.status.transition !== undefined) return;
  // This record says that the old primary had all that it handed over: a failover, or a promotion by hand, leaves another.
  const { lastTransition: last } = store.status;
  if (last !== undefined && !isPlanned(last) && last.from === from && last.to === to) return;
  context.note(`the change from ${from} to ${to} is on record as open, under an epoch that is over`);
  for (const seat of seats) seat.process.kill();
  const startTime = isoTime(stage.now);
  const change = { kind: 'Switchover', step: 'StartUnits', cause: 'Requested' } as const;
  const transition = { ...change, from, to, epoch, fromEpoch: epoch - 1, startTime };
  context.onNodes?.forgetCopies();
  store.restore({ ...store.status, epoch: epoch + 1, transition });
  context.mendAfter(1_000, () => {
    for (const seat of seats) seat.start();
  });
}

/** The node and the only controller are on one machine. */
function dieWithController(context: FaultContext, name: string): void {
  const { seats, stage } = context;
  context.note(`${name} loses power, and the controllers with it`);
  for (const seat of seats) seat.process.kill();
  stage.power(name, false);
  // Nothing else moves the clock while no controller runs, and the judge is to see how long that lasts.
  for (const minutes of [1, 10, 20]) context.network.time.after(minutes * 60_000, () => undefined);
  context.mendLater(() => {
    context.note(`${name} has power`);
    stage.power(name, true);
    context.network.release(name);
    for (const seat of seats) seat.start();
  });
}
