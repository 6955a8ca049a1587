/** `reboot` or `poweroff` on a host, in the order that deploy/node/install/handover.sh gives its units. */
import { endProcess, goOn, hang } from '../../support/node/server.ts';
import { beginStop } from '../../support/node/unit.ts';
import type { FaultContext } from './fault-context.ts';
import { giveReplicasAll } from './node-faults.ts';

const longestHoldMs = 30_000;
/** From the end of the last service to the power-off (ms). A probe may fall into it, or not. */
const unmountMs = [0, 300, 3_000] as const;

/** Each stage ends after a time (ms), or when its condition holds. */
type Stages = Generator<number | (() => boolean), void>;

export function shutDown(context: FaultContext, name: string): void {
  const machine = context.stage.machine(name);
  if (!machine.powered || machine.shutdown !== undefined || !context.stage.options.hasHosts) return;
  const { boots } = machine;
  const hasLostPower = (): boolean => !machine.powered || machine.boots !== boots;
  const stages = stagesOf(context, name);
  const advance = (): void => {
    if (hasLostPower()) return;
    const { done, value: end } = stages.next();
    if (typeof end === 'number') context.network.time.after(end, advance);
    else if (!done) context.onceSo(() => hasLostPower() || end(), advance, Number.POSITIVE_INFINITY);
  };
  advance();
}

function* stagesOf(context: FaultContext, name: string): Stages {
  const { stage, network, chance } = context;
  const machine = stage.machine(name);
  const units = [...machine.units.values()];
  context.note(`${name} begins to shut down`);
  machine.shutdown = 'handover';
  for (const unit of units) if (unit.address === undefined) beginStop(unit, stage.now);
  yield* awaitSuccessor(context, name);

  context.note(`${name} stops its services`);
  machine.shutdown = 'services';
  for (const unit of units) beginStop(unit, stage.now);
  yield* saveAndExit(context, name);
  yield () => units.every(({ state }) => state !== 'stopping');
  yield chance.pick(unmountMs);

  endShutdown(context, name);
  context.mendLater(() => {
    context.note(`${name} is switched on`);
    stage.power(name, true);
    network.release(name);
  });
}

/** deploy/node/shutdown.sh. Probes show no sign of the shutdown if Redis is down, or is a replica without a link. */
function* awaitSuccessor(context: FaultContext, name: string): Stages {
  const { stage } = context;
  const [machine, { process, role, link }] = [stage.machine(name), stage.server(name)];
  if (process !== 'running' || (role === 'replica' && link !== 'up')) return;
  machine.leaving = 'waits';
  machine.leavingSeenAt = stage.now;
  const until = stage.now + longestHoldMs;
  const absenceMs = role === 'primary' ? 5_000 : 2_000;
  yield () =>
    machine.leaving !== 'waits' || stage.now >= until || stage.now - machine.leavingSeenAt >= absenceMs;
  machine.leaving = 'goes';
}

function* saveAndExit(context: FaultContext, name: string): Stages {
  const server = context.stage.server(name);
  if (server.process === 'running') {
    giveReplicasAll(context, server);
    hang(server, { by: 'lastSave' }, context.stage.now);
    yield server.saveMs;
  }
  exitRedis(context, name);
}

/** A Redis that loads or hangs saves nothing. */
function exitRedis(context: FaultContext, name: string): void {
  const { stage, network } = context;
  const server = stage.server(name);
  if (server.process === 'running') giveReplicasAll(context, server);
  if (server.process === 'hung' && server.hung.by === 'lastSave') goOn(server, stage.now);
  endProcess(server, server.process === 'running' ? 'stopped' : 'crashed', stage.now);
  network.release(name);
}

/** Skips the stages that are left. */
export function endShutdown(context: FaultContext, name: string): void {
  exitRedis(context, name);
  context.note(`${name} is shut down`);
  context.stage.power(name, false);
}
