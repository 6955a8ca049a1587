import { leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import { type Machine, startsUnits } from './machine.ts';
import type { Server } from './server.ts';
import { controllerIdleMs, leaseView, type WatchdogNode, watchdogFence } from './watchdog.ts';
import { restMarginMs } from './watchdog-process.ts';

/** The part of the stage that it needs. */
interface Stage {
  readonly now: number;
  readonly options: { readonly names: readonly string[] };
  readonly refuseStarts: ReadonlySet<string>;
  server(name: string): Server;
  machine(name: string): Machine;
  watchdogNode(name: string): WatchdogNode;
  reaches(a: string, b: string): boolean;
  startUnit(name: string, unit: string): void;
}

/** On top of a lease (ms), for the watchdogs of the other nodes. */
const marginMs = 7_000;

/** What deploy/node/watchdog/resume.sh does. */
export function resumePrograms(stage: Stage, machine: Machine): void {
  const { suspended } = machine;
  if (suspended === undefined || suspended.leaseUntil !== machine.leaseUntil) return;
  if (!isUnchallenged(stage, machine.name)) {
    suspended.resumeAt = undefined;
    return;
  }
  suspended.resumeAt ??= stage.now + Math.max(machine.leaseSeconds * 1000, leaseTimes.heardMs) + marginMs;
  if (stage.now < suspended.resumeAt) return;
  machine.suspended = undefined;
  if (machine.leaving !== undefined || !startsUnits(machine) || stage.refuseStarts.has(machine.name)) return;
  for (const unit of suspended.units) stage.startUnit(machine.name, unit);
}

function isUnchallenged(stage: Stage, name: string): boolean {
  const { now } = stage;
  const own = stage.server(name);
  if (leaseView(stage.watchdogNode(name)).state !== 'carryingOn' || now - own.askedAt < controllerIdleMs)
    return false;
  if (Number(own.config['min-replicas-to-write']) >= watchdogFence) return false;
  return stage.options.names.every((other) => {
    if (stage.server(other).isFull) return false;
    if (other === name) return true;
    const { process, role, data, askedAt } = stage.server(other);
    const follows = process === 'running' && role === 'replica' && data.segment.id === own.data.segment.id;
    const isRenewed = (stage.machine(other).leaseUntil ?? 0) - now >= restMarginMs;
    return follows && stage.reaches(name, other) && now - askedAt >= controllerIdleMs && !isRenewed;
  });
}
