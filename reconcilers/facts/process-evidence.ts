import { type HostView, isUnitDown, type NodeObservation, type UnitView } from './observation.ts';

/**
 * The host's report on its Redis process. `stopping`: told to stop, it still saves its data; if that fails, it goes on and
 * takes writes again. `none`: the host knows nothing about it.
 */
export type ProcessEvidence = 'crashed' | 'stoppedCleanly' | 'stopping' | 'processThere' | 'none';

/** undefined: the host does not answer. */
export function processEvidence(host: HostView): ProcessEvidence | undefined {
  if (host.state === 'none') return 'none';
  if (host.state !== 'answers') return undefined;
  // A host that does not know Redis's unit can say nothing about the process.
  return host.redisUnit === undefined || host.redisUnit.state === 'unknownUnit'
    ? 'none'
    : unitEvidence(host.redisUnit);
}

/** Whether the host says that no process of Redis's unit is left. */
export function hasUnitEnded(host: HostView): boolean {
  const says = processEvidence(host);
  return says === 'crashed' || says === 'stoppedCleanly';
}

/**
 * Somebody started Redis by hand, in a container, or by another unit than spec.redis.unit: that one has ended, and the same
 * process still answers a look later. The unit tells nothing of Redis then. A Redis that hangs would count as stopped, and
 * another node would be promoted beside it.
 */
export function runsOutsideUnit(
  host: HostView,
  run: string | undefined,
  known: { readonly runBesideEndedUnit?: string | undefined; readonly wasOutside: boolean },
): boolean {
  if (host.state !== 'answers') return known.wasOutside;
  if (!hasUnitEnded(host)) return false;
  // safeguard: outside-unit
  return known.wasOutside || (run !== undefined && run === known.runBesideEndedUnit);
}

/**
 * systemd: Result says why the service's last run ended, and NRestarts counts the restarts by systemd itself. A service that
 * is starting again after a bad Result has crashed, whatever its state is now. One that somebody started counts as running:
 * with Type=notify its state is `starting` for as long as Redis loads its data.
 */
function unitEvidence(unit: UnitView): ProcessEvidence {
  if (unit.state === 'failed') return 'crashed';
  if (unit.state === 'running') return 'processThere';
  if (unit.result !== 'success') return 'crashed';
  // safeguard: still-stopping
  if (unit.state === 'stopping') return 'stopping';
  if (unit.state !== 'starting') return 'stoppedCleanly';
  return unit.restarts > 0 ? 'crashed' : 'processThere';
}

/** Redis's unit, if that is down and the port is closed. */
export function endedUnit({ redis, host }: Pick<NodeObservation, 'redis' | 'host'>): UnitView | undefined {
  const unit = host.state === 'answers' ? host.redisUnit : undefined;
  return redis.state === 'refused' && unit !== undefined && isUnitDown(unit) ? unit : undefined;
}
