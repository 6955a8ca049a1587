import { goOn, hang } from '../../support/node/server.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import { giveReplicasAll, start, stop } from './node-faults.ts';
import { isNeeded } from './pods.ts';
import { shutDown } from './shutdown.ts';

export type MaintenanceKind =
  | 'restartCleanly'
  | 'serviceStandby'
  | 'rebootStandby'
  | 'shutDown'
  | 'saveInVain'
  | 'relink'
  | 'refuseConfig'
  | 'restoreConfigFile';

const hour = 3_600_000;

/** What operators do on ordinary days, and what ordinary days do to servers. */
export function maintenance(context: FaultContext): Readonly<Record<MaintenanceKind, Fault>> {
  const { chance } = context;
  return {
    // systemctl restart: from an empty Redis to one that has much to save.
    restartCleanly: (name) =>
      stop(
        context.lastingAbout(() => chance.scaled(100, 60_000)),
        name,
      ),
    saveInVain: (name) => saveInVain(context, name),
    serviceStandby: () => withStandby(context, (at, name) => stop(at, name)),
    rebootStandby: () => withStandby(context, context.stage.options.hasHosts ? shutDown : reboot),
    shutDown: (name) => (context.hasPods ? deletePod : shutDown)(context, name),
    relink: (name) => relink(context, name),
    refuseConfig: (name) => refuseConfig(context, name),
    restoreConfigFile: (name) => restoreConfigFile(context, name),
  };
}

/** systemctl stop: its last save takes a while and fails (a full disk, say), and so it goes on (Redis: "can't exit"). */
function saveInVain(context: FaultContext, name: string): void {
  const { stage } = context;
  const server = stage.server(name);
  if (server.process !== 'running') return;
  giveReplicasAll(context, server);
  context.note(`${name}'s Redis is told to stop, and saves`);
  hang(server, { by: 'lastSave' }, stage.now);
  const { incarnation } = server;
  context.mendLater(() => {
    if (server.process === 'hung' && server.incarnation === incarnation) {
      context.note(`${name}'s Redis could not save, and goes on`);
      goOn(server, stage.now);
    }
    context.network.release(name);
  });
}

/** Whoever does that knows which node is the primary, and takes minutes or hours. */
function withStandby(context: FaultContext, befall: (at: FaultContext, name: string) => void): void {
  const { chance, stage, store } = context;
  const standbys = stage.options.names.filter((name) => name !== store.status.currentPrimary);
  const name = chance.pick(standbys);
  if (name !== undefined)
    befall(
      context.lastingAbout(() => chance.scaled(60_000, 3 * hour)),
      name,
    );
}

/** The shutdown of a machine without the node script: Redis stops cleanly first. */
export function reboot(context: FaultContext, name: string): void {
  const { stage } = context;
  stop(context, name);
  context.note(`${name} is shut down`);
  stage.power(name, false);
  context.mendLater(() => {
    context.note(`${name} is switched on`);
    stage.power(name, true);
    start(context, stage.server(name));
    context.network.release(name);
  });
}

const longestStopHookMs = 60_000;
const afterStopHookMs = 2_000;

/** A rollout or an eviction. The pod's stop hook waits until the group can do without it. */
export function deletePod(context: FaultContext, name: string, end = stop): void {
  const { stage, network, chance } = context;
  const [machine, server] = [stage.machine(name), stage.server(name)];
  if (server.process !== 'running' || machine.leaving !== undefined) return;
  context.note(`the pod ${name} is deleted`);
  machine.leaving = 'waits';
  const until = network.time.now + longestStopHookMs;
  const { incarnation } = server;
  const wasPrimary = server.role === 'primary';
  const replace = (): void => {
    machine.leaving = undefined;
    const untilReplaced = context.lastingAbout(() => chance.scaled(1_000, 60_000));
    if (server.incarnation === incarnation) end(untilReplaced, name);
  };
  context.onceSo(
    () => network.time.now >= until || !isNeeded(stage, server, wasPrimary),
    () => context.mendAfter(afterStopHookMs, replace),
    longestStopHookMs + 1_000,
  );
}

/**
 * Ansible or a backup puts the redis.conf of the first day back: the first node was the primary then. Redis goes on with what
 * it has in memory. The change cannot be detected without access to its machine.
 */
function restoreConfigFile(context: FaultContext, name: string): void {
  const { options } = context.stage;
  const [first] = options.names;
  if (!options.hasHosts) return;
  context.note(`an old redis.conf is put back on ${name}`);
  context.stage.server(name).savedRole =
    name === first ? { role: 'primary', of: undefined } : { role: 'replica', of: first };
}

/** Its link to its primary breaks, and it comes again after a moment: a switch, a full buffer, a diskless sync's delay. */
function relink(context: FaultContext, name: string): void {
  const { stage } = context;
  const server = stage.server(name);
  if (server.role !== 'replica' || server.link !== 'up') return;
  context.note(`${name}'s link to ${server.of} breaks`);
  server.linksAgainAt = Number.POSITIVE_INFINITY;
  context
    .lastingAbout(() => context.chance.scaled(100, 10_000))
    .mendLater(() => {
      context.note(`${name} may connect to its primary again`);
      server.linksAgainAt = 0;
    });
}

/** CONFIG REWRITE fails: the file is not Redis's own, or its folder takes no new file. */
function refuseConfig(context: FaultContext, name: string): void {
  const server = context.stage.server(name);
  context.note(`${name}'s config file cannot be written`);
  server.isConfigWritable = false;
  context.mendLater(() => {
    context.note(`${name}'s config file can be written`);
    server.isConfigWritable = true;
  });
}
