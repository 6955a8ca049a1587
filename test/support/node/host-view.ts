import type { HostView, UnitView } from '../../../reconcilers/facts/observation.ts';
import { plainUnit } from './plain-unit.ts';
import { cpuSecondsOf, type Server } from './server.ts';
import type { Stage } from './stage.ts';
import { hookView } from './start-hook.ts';
import { unitView } from './unit.ts';
import { hasStoppedFull, hasStoppedRedis, leaseView } from './watchdog.ts';

export const redisUnitName = 'redis-server.service';

/** A node's answer to a probe about the units `asked`, by default all of them. */
export function hostView(stage: Stage, node: string, asked?: readonly string[]): HostView {
  const machine = stage.machine(node);
  const units = [...machine.units].filter(([name]) => asked?.includes(name) ?? true);
  const { at, stoppedAt, refusal } = machine.boot;
  return {
    state: 'answers',
    bootId: `${node}-${machine.boots}`,
    ...(machine.hasRedisUnit ? { redisUnit: redisUnit(stage.server(node), stage.now) } : {}),
    units: units.map(([name, unit]) => unitView(name, unit, stage.now)),
    epoch: machine.epoch,
    ...hookView(stage.server(node)),
    lease: leaseView(stage.watchdogNode(node)),
    ...(hasStoppedRedis(machine, stage.server(node)) && { redisStoppedByWatchdog: true }),
    ...(hasStoppedFull(machine, stage.server(node)) && { redisStoppedForRoom: true }),
    uptimeSeconds: (stage.now - at) / 1000,
    ...(refusal && { refusal }),
    ...(stoppedAt !== undefined && { stoppedByWatchdogSeconds: (stage.now - stoppedAt) / 1000 }),
    freeDiskBytes: 1e12,
    ...(machine.copies.length === 0 ? {} : { copies: machine.copies.map(({ file }) => file) }),
    ...(machine.copying === undefined ? {} : { copying: { state: 'running' } }),
    ...(machine.leaving === undefined ? {} : { leaving: machine.leaving }),
  };
}

function redisUnit(server: Server, now: number): UnitView {
  const ended = { endedSeconds: Math.floor((now - server.endedAt) / 1000) };
  const name = redisUnitName;
  if (server.isOutsideUnit) return plainUnit(name, 'stopped');
  if (server.process === 'crashed') return { ...plainUnit(name, 'failed'), result: 'signal', ...ended };
  if (server.process === 'stopped') return { ...plainUnit(name, 'stopped'), ...ended };
  // Type=notify: the unit is not active before the data set is loaded.
  const isEnding = server.process === 'hung' && server.hung.by === 'lastSave';
  const state = server.process === 'loading' ? 'starting' : isEnding ? 'stopping' : 'running';
  return { ...plainUnit(name, state), cpuSeconds: cpuSecondsOf(server, now) };
}
