import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import type { SimUnit } from '../../support/node/unit.ts';
import type { Fault, FaultContext } from './fault-context.ts';

export type WireFaultKind =
  | 'cutRedis'
  | 'cutHost'
  | 'cutPeers'
  | 'unplug'
  | 'cutFence'
  | 'lastingCut'
  | 'blip'
  | 'unitCrash'
  | 'stubborn'
  | 'refuseStarts'
  | 'crashLate'
  | 'stopSlowly';

/** Network partitions, and units that do not obey commands. */
export function wireFaults(context: FaultContext): Readonly<Record<WireFaultKind, Fault>> {
  const peers: Ends = (name) => context.stage.options.names.filter((other) => other !== name);
  const controllers =
    (suffix: string): Ends =>
    (_name, seats) =>
      seats.map((seat) => `${seat}${suffix}`);
  return {
    cutRedis: (name) => cut(context, name, [controllers('')]),
    cutHost: (name) => cut(context, name, [controllers('/host')]),
    cutPeers: (name) => cut(context, name, [peers]),
    unplug: (name) => cut(context, name, [controllers(''), controllers('/host'), peers]),
    // One witness is gone for hours: a firewall's rule, a VLAN, a wrong route.
    lastingCut: (name) =>
      cut(
        context.lastingAbout(() => context.chance.scaled(600_000, 21_600_000)),
        name,
        [context.chance.pick([controllers(''), controllers('/host'), peers] as const)],
      ),
    // Nothing passes for a moment, on one wire or on all.
    blip: (name) => {
      const ends = [controllers(''), controllers('/host'), peers].filter(() => context.chance.happens(0.6));
      cut(
        context.lastingAbout(() => context.chance.scaled(200, 8_000)),
        name,
        ends,
      );
    },
    cutFence: (name) => cut(context, name, [controllers('/fence')]),
    unitCrash: (name) => unitCrash(context, name),
    stubborn: (name) => stubborn(context, name),
    refuseStarts: (name) => refuseStarts(context, name),
    crashLate: (name) => becomes(context, name, 'crashes'),
    stopSlowly: (name) => becomes(context, name, 'slow'),
  };
}

/** The other ends of a node's wires. */
type Ends = (name: string, seats: readonly string[]) => readonly string[];

function cut(context: FaultContext, name: string, ends: readonly Ends[]): void {
  const { chance, seats, stage } = context;
  const all = seats.map((seat) => seat.name);
  // Mostly all controllers are cut off alike; sometimes only one is.
  const one = chance.pick(all);
  const concerned = one === undefined || chance.happens(0.6) ? all : [one];
  const others = ends.flatMap((end) => end(name, concerned));
  const text = others.map((other) => `${other}–${name}`).join(' ');
  context.note(`cut: ${text}`);
  for (const other of others) stage.cut(other, name, true);
  context.mendLater(() => {
    context.note(`whole: ${text}`);
    for (const other of others) stage.cut(other, name, false);
    context.network.release(name);
    // The node's own controller has messages for its peers.
    if (stage.hasNodeControllers) for (const other of others) context.network.release(other);
  });
}

function unitCrash(context: FaultContext, name: string): void {
  const unit = anyUnit(context, name);
  context.note(`a unit crashes on ${name}`);
  if (unit?.state === 'running') unit.state = 'failed';
}

function stubborn(context: FaultContext, name: string): void {
  const unit = anyUnit(context, name);
  if (unit === undefined) return;
  context.note(`a unit of ${name} will not stop`);
  unit.stubborn = true;
  context.mendLater(() => {
    context.note(`the unit of ${name} obeys`);
    unit.stubborn = false;
  });
}

function refuseStarts(context: FaultContext, name: string): void {
  context.note(`no unit starts on ${name}`);
  context.stage.refuseStarts.add(name);
  context.mendLater(() => {
    context.note(`units start on ${name}`);
    context.stage.refuseStarts.delete(name);
  });
}

function becomes(context: FaultContext, name: string, kind: SimUnit['kind']): void {
  const unit = anyUnit(context, name);
  if (unit === undefined) return;
  context.note(`a unit of ${name}: ${kind}`);
  unit.kind = kind;
  context.mendLater(() => {
    context.note(`the unit of ${name} is mended`);
    unit.kind = 'ready';
  });
}

function anyUnit({ chance, stage }: FaultContext, name: string) {
  const programs = stage.options.units.filter((unit) => !isAddressUnit(unit));
  return stage.machine(name).units.get(chance.pick(programs) ?? '');
}
