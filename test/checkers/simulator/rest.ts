import { leftFaultsOn } from '../../../reconcilers/facts/internal.ts';
import { answersClients } from '../../support/node/held-address.ts';
import type { Stage } from '../../support/node/stage.ts';
import type { SimStore } from './sim-store.ts';

export function conditionOf({ status }: SimStore, type: string) {
  return status.conditions?.find((condition) => condition.type === type);
}

/** Status shows an attempt that is not repeated by a retryTime equal to its time. */
const isAbandoned = ({ failedAttempt }: SimStore['status']): boolean =>
  failedAttempt !== undefined && failedAttempt.time === failedAttempt.retryTime;

const wantsFailback = ({ spec, status }: SimStore): boolean =>
  spec.failback.policy === 'Automatic' && spec.primary !== status.currentPrimary;

/** The controller waits for the time when it may move the primary back by itself. Where that failed it waits for a person. */
export function movesBack(store: SimStore): boolean {
  const { spec, status } = store;
  if (leftFaultsOn(store, spec.primary).some(({ unit }) => unit !== undefined)) return false;
  return wantsFailback(store) && !(status.failedAttempt?.to === spec.primary && isAbandoned(status));
}

/** A switchover was rolled back, and the group stays short of its spec until a person has looked at the cause. */
export function waitsAfterRollback(store: SimStore): boolean {
  const isUnready = conditionOf(store, 'FailoverReady')?.reason === 'UnitsNotRunning';
  return isAbandoned(store.status) && (isUnready || wantsFailback(store));
}

/** Without a fence and without a lease a group is never ready for every failover, and says so. */
const mayLast = (reason: string | undefined, status: SimStore['status']): boolean =>
  reason === 'FencingMissing' || (reason === 'UnitsNotRunning' && isAbandoned(status));

/** An isolated primary must refuse writes if it can be replaced: it has a watchdog or a fence, or no proof is needed. */
function isReplaceable(
  { ssh, fence }: SimStore['spec']['nodes'][number],
  { failover, units }: SimStore['spec'],
): boolean {
  const hasWatchdog =
    ssh !== undefined && failover.leaseSeconds > 0 && (units.length > 0 || failover.lease === 'Always');
  return hasWatchdog || fence !== undefined || failover.fencing === 'BestEffort';
}

/** Describes what has not converged yet. */
export function unrest(stage: Stage, store: SimStore): string {
  const wrong: string[] = [];
  const { status, spec } = store;
  const primary = status.currentPrimary;
  if (conditionOf(store, 'Ready')?.status !== 'True') wrong.push('not ready');
  if (movesBack(store)) wrong.push('it is to move back');
  if (conditionOf(store, 'PrimaryAsRequested')?.reason === 'RetryingLater')
    wrong.push('a request is put off');
  const failover = conditionOf(store, 'FailoverReady');
  if (failover?.status !== 'True' && !mayLast(failover?.reason, status))
    wrong.push('not ready for a failover');
  // The end of a cooldown is written to status.
  if (status.findings?.some(({ reason }) => reason === 'CoolingDown')) wrong.push('a cooldown has not ended');
  if (status.transition !== undefined) wrong.push('a transition is open');
  if (spec.primary !== status.lastRequestedPrimary && spec.primary !== primary)
    wrong.push('a request is not met');
  const led = spec.nodes.find(({ name }) => name === primary);
  const mayRefuse = led !== undefined && spec.nodes.length > 1 && isReplaceable(led, spec);
  // It depends on a standby only once that has been steady for a while.
  if (mayRefuse && Number(stage.server(led.name).config['min-replicas-to-write']) === 0)
    wrong.push(`${led.name} would take writes alone`);
  for (const name of stage.options.names) wrong.push(...unrestAt(stage, name, name === primary, primary));
  return wrong.join(', ');
}

function unrestAt(stage: Stage, name: string, leads: boolean, primary: string | undefined): string[] {
  const wrong: string[] = [];
  const server = stage.server(name);
  if (server.process !== 'running') wrong.push(`${name} is ${server.process}`);
  if ((server.role === 'primary') !== leads) wrong.push(`${name} is ${server.role}`);
  if (!leads && (server.of !== primary || server.link !== 'up')) wrong.push(`${name} is no replica in sync`);
  if (server.isDiskFailing) wrong.push(`the last save of ${name} failed`);
  if (server.pausedUntil > stage.now) wrong.push(`${name} is paused`);
  const { role, of } = server.savedRole;
  if (role !== server.role || of !== server.of)
    wrong.push(`${name} would come back as ${role}${of === undefined ? '' : ` of ${of}`}`);
  const units = [...stage.machine(name).units.values()];
  const hasAddress = units.some(({ address }) => address !== undefined);
  if (hasAddress && units.some(answersClients) !== leads)
    wrong.push(`${name} ${leads ? 'does not answer' : 'answers'} for the clients' address`);
  for (const [unit, { state, gate }] of stage.machine(name).units) {
    const works = state === 'running' && gate !== 'closed';
    if (works !== leads) wrong.push(`${unit} is ${state} on ${name}`);
    if (gate !== undefined && state !== 'running') wrong.push(`${unit} does not wait on ${name}`);
  }
  return wrong;
}
