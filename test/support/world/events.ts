import * as fc from 'fast-check';
import { emptyData } from '../node/history.ts';
import { endProcess, startProcess } from '../node/server.ts';
import type { UnitKind } from '../node/unit.ts';
import { unitKinds } from '../node/unit.ts';
import { startBeforeAdoption } from './operator.ts';
import type { SimGroup } from './sim-group.ts';
import { units } from './sim-group.ts';
import type { World } from './world.ts';
import { blockWrites } from './write-faults.ts';

type NodeEventKind =
  | 'crash'
  | 'stop'
  | 'start'
  | 'hang'
  | 'block'
  | 'keepFile'
  | 'refuseConfig'
  | 'fillDisk'
  | 'forgetPause'
  | 'unhang'
  | 'save'
  | 'wipeDisk'
  | 'powerOff'
  | 'powerOn'
  | 'request'
  | 'promoteByHand'
  | 'swapByHand'
  | 'restartFast';

/** One thing that happens to a group: by chance, by an operator, or by its controller. */
export type WorldEvent =
  | { readonly kind: 'pass' | 'write' | 'killController' | 'togglePause' }
  | { readonly kind: 'advance'; readonly ms: number }
  | { readonly kind: NodeEventKind; readonly node: number }
  | { readonly kind: 'cutRedis' | 'cutHost' | 'lag' | 'isolate'; readonly node: number; readonly on: boolean }
  | { readonly kind: 'cutPeers'; readonly on: boolean }
  | { readonly kind: 'unitCrash' | 'stubborn' | 'notSetUp'; readonly node: number; readonly unit: number }
  | { readonly kind: 'toggleHold'; readonly unit: number }
  | { readonly kind: 'unitKind'; readonly node: number; readonly unit: number; readonly becomes: UnitKind }
  | { readonly kind: 'unknown'; readonly node: number; readonly applied: boolean }
  | { readonly kind: 'killAfter'; readonly effects: number };

const node = fc.nat({ max: 2 });
const onNode = (...kinds: NodeEventKind[]) => fc.record({ kind: fc.constantFrom(...kinds), node });

/** Faults that a planned switchover must survive without losing a write: everything but a death. */
export const harmless: fc.Arbitrary<WorldEvent> = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom<WorldEvent>({ kind: 'pass' }, { kind: 'write' }) },
  { weight: 2, arbitrary: fc.constant<WorldEvent>({ kind: 'killController' }) },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant('advance' as const), ms: fc.constantFrom(1, 50, 500, 2000) }),
  },
  { weight: 3, arbitrary: onNode('request') },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('unknown' as const), node, applied: fc.boolean() }) },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('killAfter' as const),
      effects: fc.integer({ min: 1, max: 12 }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('lag' as const), node, on: fc.boolean() }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('cutHost' as const), node, on: fc.boolean() }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('unitCrash' as const, 'stubborn' as const, 'notSetUp' as const),
      node,
      unit: fc.nat({ max: 1 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('toggleHold' as const),
      unit: fc.nat({ max: 1 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('unitKind' as const),
      node,
      unit: fc.nat({ max: 1 }),
      becomes: fc.constantFrom(...unitKinds),
    }),
  },
);

/** Everything that can happen. */
export const anything: fc.Arbitrary<WorldEvent> = fc.oneof(
  { weight: 6, arbitrary: harmless },
  {
    weight: 4,
    arbitrary: onNode('crash', 'stop', 'start', 'hang', 'unhang', 'powerOff', 'powerOn', 'restartFast'),
  },
  {
    weight: 1,
    arbitrary: onNode('save', 'wipeDisk', 'promoteByHand', 'swapByHand', 'block', 'keepFile', 'refuseConfig'),
  },
  { weight: 1, arbitrary: onNode('fillDisk', 'forgetPause') },
  { weight: 1, arbitrary: fc.constant<WorldEvent>({ kind: 'togglePause' }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('cutRedis' as const), node, on: fc.boolean() }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('cutPeers' as const), on: fc.boolean() }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('isolate' as const), node, on: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('advance' as const),
      ms: fc.constantFrom(3_000, 6_000, 40_000),
    }),
  },
);

/** Lets one event happen. `killed` means that a pass ended with the controller's death. */
export async function happen(group: SimGroup, event: WorldEvent): Promise<void> {
  const { world } = group;
  const names = [...world.redis.keys()];
  const at = 'node' in event ? (names[event.node % names.length] ?? '') : '';
  switch (event.kind) {
    case 'pass':
      await group.pass();
      world.advance(1);
      return;
    case 'write':
      world.write();
      return;
    case 'killController':
      group.restart();
      return;
    case 'togglePause':
      group.edit({ paused: !group.spec.paused });
      return;
    case 'advance':
      world.advance(event.ms);
      return;
    case 'request':
      group.edit({ primary: at });
      return;
    case 'crash':
      endProcess(world.get(at), 'crashed', world.now);
      return;
    case 'stop':
      endProcess(world.get(at), 'stopped', world.now);
      return;
    case 'start':
      if (world.host(at).powered) startProcess(world.get(at), world.now);
      return;
    case 'restartFast':
      endProcess(world.get(at), 'crashed', world.now);
      if (world.host(at).powered) startProcess(world.get(at), world.now);
      return;
    case 'save':
      world.get(at).snapshot = world.get(at).data;
      return;
    case 'fillDisk':
    case 'forgetPause':
      blockWrites(world.get(at), event.kind, world.now);
      return;
    case 'wipeDisk':
      world.get(at).snapshot = emptyData(world.newId());
      return;
    default:
      mechanical(group, event, at);
  }
}

function mechanical(group: SimGroup, event: WorldEvent, at: string): void {
  const { world, meddling } = group;
  const names = [...world.redis.keys()];
  switch (event.kind) {
    case 'hang':
      if (world.get(at).process === 'running') world.hang(at);
      return;
    case 'block':
      if (world.get(at).process === 'running') world.hang(at, 'command');
      return;
    case 'keepFile':
      world.get(at).appendOnly = true;
      return;
    case 'refuseConfig':
      world.get(at).isConfigWritable = false;
      return;
    case 'unhang':
      world.wake(at);
      return;
    case 'powerOff':
    case 'powerOn':
      world.power(at, event.kind === 'powerOn');
      return;
    case 'promoteByHand':
      if (world.get(at).process === 'running') world.promote(world.get(at));
      return;
    case 'swapByHand':
      swapByHand(world, at);
      return;
    case 'cutRedis':
      world.cut('@', at, event.on);
      return;
    case 'cutHost':
      world.cut('@host', at, event.on);
      return;
    case 'cutPeers':
      for (const a of names) for (const b of names) if (a < b) world.cut(a, b, event.on);
      return;
    case 'isolate':
      isolate(world, at, event.on);
      return;
    case 'lag':
      world.get(at).lagging = event.on;
      return;
    case 'unitCrash':
    case 'unitKind':
    case 'notSetUp':
    case 'stubborn': {
      const unit = world.host(at).units.get(units[event.unit] ?? '');
      if (unit === undefined) return;
      if (event.kind === 'unitKind') {
        unit.kind = event.becomes;
        return;
      }
      if (event.kind === 'stubborn') unit.stubborn = !unit.stubborn;
      // A program that is new in the spec: `node install` was not run again.
      else if (event.kind === 'notSetUp') unit.notSetUp = unit.state !== 'running';
      else if (unit.state === 'running') unit.state = 'failed';
      return;
    }
    case 'toggleHold': {
      const held = units[event.unit];
      group.edit({
        units: group.spec.units.map((unit) =>
          unit.name === held ? { ...unit, hold: unit.hold !== true } : unit,
        ),
      });
      return;
    }
    case 'unknown':
      meddling.unknowns.push({ node: at, applied: event.applied });
      return;
    case 'killAfter':
      meddling.killAfter = event.effects;
      return;
    default:
      return;
  }
}

/** The machine's cable: nothing gets through to it, from nowhere. */
export function isolate(world: World, name: string, severed: boolean): void {
  for (const other of ['@', '@host', ...world.redis.keys()])
    if (other !== name) world.cut(other, name, severed);
}

/** An operator's own switchover: REPLICAOF NO ONE here, REPLICAOF here on all others that answer. */
export function swapByHand(world: World, to: string): void {
  if (world.get(to).process !== 'running') return;
  world.promote(world.get(to));
  for (const redis of world.redis.values())
    if (redis.name !== to && redis.process === 'running') world.follow(redis, to);
}

/** All faults stop: what was cut is whole, what was off or stopped is up, what hung goes on. A crashed Redis is left to the controller. */
export function healEverything(group: SimGroup): void {
  const { world, meddling } = group;
  meddling.unknowns.length = 0;
  meddling.killAfter = undefined;
  world.cuts.clear();
  for (const name of world.redis.keys()) {
    world.power(name, true);
    const redis = world.get(name);
    world.wake(name);
    if (redis.process !== 'crashed') startProcess(redis, world.now);
    redis.lagging = false;
    redis.isDiskBlocking = false;
    redis.isConfigWritable = true;
    for (const unit of world.host(name).units.values())
      Object.assign(unit, { stubborn: false, kind: 'ready', notSetUp: false });
  }
  startBeforeAdoption(group);
  if (group.spec.paused) group.edit({ paused: false });
  world.advance(1);
}
