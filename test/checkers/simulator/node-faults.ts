import { continued, emptyData } from '../../support/node/history.ts';
import { startsUnits } from '../../support/node/machine.ts';
import type { Server } from '../../support/node/server.ts';
import { endProcess, goOn, hang, isThere, startProcess, takesWrites } from '../../support/node/server.ts';
import type { Fault, FaultContext } from './fault-context.ts';

/** Deaths, hangs, power, and what operators do to a Redis with their own hands. */
export function nodeFaults(context: FaultContext): Readonly<Record<NodeFaultKind, Fault>> {
  return {
    crash: (name) => die(context, name, 'mended'),
    // Its disk was lost with it: a container without a volume, a folder that was cleared.
    wipe: (name) => die(context, name, 'mended', 'nothing'),
    restart: (name) => die(context, name, 'soon'),
    stop: (name) => stop(context, name),
    hang: (name) => hangs(context, name, 'nothing'),
    block: (name) => hangs(context, name, 'command'),
    script: (name) => hangs(context, name, 'script'),
    power: (name) => losePower(context, name, isSavedInstead(context, name)),
    hibernate: (name) => losePower(context, name, true),
    lag: (name) => lag(context, name),
    releaseBacklog: (name) => releaseBacklog(context, name),
    dieAhead: () => dieAhead(context),
    dieYoung: (name) => dieYoung(context, name),
    promoteByHand: (name) => promoteByHand(context, name, []),
    swapByHand: (name) => promoteByHand(context, name, [...context.stage.servers.values()]),
  };
}

export type NodeFaultKind =
  | 'crash'
  | 'restart'
  | 'wipe'
  | 'stop'
  | 'hang'
  | 'block'
  | 'script'
  | 'power'
  | 'hibernate'
  | 'lag'
  | 'releaseBacklog'
  | 'dieAhead'
  | 'dieYoung'
  | 'promoteByHand'
  | 'swapByHand';

/** It comes back with all that it had, with an older state, or with nothing. */
function die(context: FaultContext, name: string, back: 'soon' | 'mended', left?: 'nothing'): void {
  const { chance, stage } = context;
  const server = stage.server(name);
  if (server.process !== 'running') return;
  const lot = context.isPlayed ? 0 : chance.unit();
  const keeps = left ?? (lot < 0.4 ? 'all' : lot < 0.85 ? 'what it saved last' : 'nothing');
  if (keeps === 'all') server.snapshot = server.data;
  context.note(`${name}'s Redis dies, ${keeps} is on its disk`);
  endProcess(server, 'crashed', stage.now);
  if (keeps === 'nothing') server.snapshot = emptyData(`${name}-new${Math.floor(stage.now)}`);
  if (back === 'soon') context.mendAfter(chance.scaled(1, 500), () => start(context, server));
  else leaveCrashed(context, server);
}

/** A crashed Redis is the controller's to start. Without access to the hosts it cannot, so a person does. */
export function leaveCrashed(context: FaultContext, server: Server): void {
  context.mendLater(() => {
    if (!context.stage.options.hasHosts) start(context, server);
  });
}

/** An hour without a replica is over (redis.conf: repl-backlog-ttl): a new id, and no previous one. */
function releaseBacklog(context: FaultContext, name: string): void {
  const { stage } = context;
  const server = stage.server(name);
  if (server.role !== 'primary' || Number(server.config['repl-backlog-ttl']) > 3_600) return;
  context.note(`${name} has had no replica for an hour, and begins another history`);
  server.data = continued(server.data, `${name}-alone${Math.floor(stage.now)}`);
  server.former = undefined;
}

/** A clean stop waits for the replicas (redis.conf: shutdown-timeout). */
export function giveReplicasAll({ stage }: FaultContext, { name, data }: Server): void {
  for (const other of stage.servers.values()) {
    const hears = other.of === name && other.link === 'up' && other.process === 'running';
    if (hears && !other.lagging && stage.reaches(other.name, name)) other.data = data;
  }
}

export function stop(context: FaultContext, name: string): void {
  const { stage } = context;
  const server = stage.server(name);
  if (server.process !== 'running') return;
  context.note(`${name}'s Redis is stopped`);
  giveReplicasAll(context, server);
  endProcess(server, 'stopped', stage.now);
  context.mendLater(() => start(context, server));
}

const hangsIn = { nothing: 'hangs', command: 'works on one command', script: 'runs a script' } as const;

export function hangs(context: FaultContext, name: string, by: keyof typeof hangsIn): void {
  const server = context.stage.server(name);
  if (server.process !== 'running') return;
  context.note(`${name}'s Redis ${hangsIn[by]}`);
  const took = takesWrites(server, context.stage.now);
  const { incarnation } = server;
  hang(server, { by, hasWritten: by === 'script' && context.chance.happens(0.3) }, context.stage.now);
  context.mendLater(() => {
    if (server.process === 'hung' && server.incarnation === incarnation) {
      context.note(`${name}'s Redis goes on`);
      goOn(server, context.stage.now);
      if (took) server.countsAgainAt = context.stage.now + context.chance.between(0, 1_000);
    }
    context.network.release(name);
  });
}

/** Starts it where its machine has power and it does not run. */
export function start(context: FaultContext, server: Server): void {
  const { stage } = context;
  if (!startsUnits(stage.machine(server.name))) return;
  if (isThere(server)) return;
  context.note(`${server.name}'s Redis starts`);
  startProcess(server, stage.now);
  context.network.release(server.name);
}

/**
 * In a random run, a fenced machine that is in service is saved instead of losing power. Until somebody resumes it, the two are
 * alike, so no seed changes. A VM that is saved after it has failed is a known limit.
 */
function isSavedInstead({ isPlayed, seats, stage, store }: FaultContext, name: string): boolean {
  const fence = store.status.powerFences?.find(({ node }) => node === name);
  if (isPlayed || fence === undefined || fence.order !== undefined) return false;
  return stage.server(name).process === 'running' && seats.every((seat) => stage.reaches(seat.name, name));
}

/** The operator boots a saved VM without its saved state, as the manual says. */
function losePower(context: FaultContext, name: string, isSaved = false): void {
  context.note(isSaved ? `${name} is saved` : `${name} loses power`);
  if (isSaved) context.network.hypervisor.save(name);
  else context.stage.power(name, false);
  context.mendLater(() => {
    context.note(`${name} has power`);
    context.stage.power(name, true);
    context.network.release(name);
  });
}

function lag(context: FaultContext, name: string): void {
  const server = context.stage.server(name);
  context.note(`${name} takes nothing from its primary`);
  server.lagging = true;
  context.mendLater(() => {
    context.note(`${name} takes what its primary sends`);
    server.lagging = false;
  });
}

/** Its replicas hear it and take nothing for a while; then it dies, hangs, or loses power, so far ahead of them. */
function dieAhead(context: FaultContext): void {
  const { chance, stage } = context;
  const primary = [...stage.servers.values()].find(
    ({ role, process }) => role === 'primary' && process === 'running',
  );
  if (primary === undefined) return;
  const { name } = primary;
  for (const other of stage.servers.values()) if (other.of === name) lag(context, other.name);
  const deaths: readonly [Fault, Fault, Fault] = [
    () => die(context, name, 'mended'),
    () => hangs(context, name, 'nothing'),
    () => losePower(context, name),
  ];
  context.mendAfter(chance.scaled(1_000, 60_000), () => chance.pick(deaths)(name));
}

/** Somebody switches over to it, and it dies within moments of its promotion, before most probes see it as the primary. */
function dieYoung(context: FaultContext, name: string): void {
  const { chance, stage, store } = context;
  const server = stage.server(name);
  if (server.process !== 'running' || server.role === 'primary') return;
  context.note(`asked for: ${name}, which is to die young`);
  store.edit({ primary: name });
  const { now } = stage;
  context.onceSo(
    () => server.role === 'primary' && server.raisedAt >= now,
    () => {
      // Long enough for the judge to see whether another node takes over.
      const forLong = context.lasting(chance.scaled(1_000, 1_200_000));
      context.mendAfter(chance.scaled(1, 300), () => die(forLong, name, 'mended'));
    },
  );
}

/** REPLICAOF NO ONE here, and REPLICAOF here on the others. Half of the operators forget CONFIG REWRITE. */
function promoteByHand(context: FaultContext, name: string, others: readonly Server[]): void {
  const server = context.stage.server(name);
  if (server.process !== 'running') return;
  context.note(`an operator promotes ${name}${others.length === 0 ? '' : ' and has the others follow it'}`);
  context.judge.operator.did('roleChange', context.stage.now);
  context.stage.raise(server, 'somebodyElse');
  const awake = others.filter((other) => other !== server && other.process === 'running');
  for (const other of awake) context.stage.follow(other, name);
  if (!context.isPlayed && context.chance.unit() < 0.5) return;
  for (const { savedRole, role, of } of [server, ...awake]) Object.assign(savedRole, { role, of });
}
