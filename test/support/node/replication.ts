import type { Data } from './history.ts';
import type { Machine } from './machine.ts';
import { canContinue, isThere, type Server } from './server.ts';
import { isLoggedIn, logIn } from './sim-guard.ts';
import { receivedWrites, resynced } from './sim-integrity.ts';

/** What replication needs of the stage. */
interface Peers {
  readonly now: number;
  readonly servers: ReadonlyMap<string, Server>;
  readonly options: { readonly replicationMs: number; readonly fullSyncMs: number };
  readonly hasNodeControllers: boolean;
  readonly watcher: { replaced?(server: Server, before: Data, source: string): void };
  machine(name: string): Machine;
  reaches(a: string, b: string): boolean;
}

const replTimeoutMs = 60_000;

/** Moves a replica's link and data on from the time `before` to now. */
export function replicate(stage: Peers, server: Server, before: number): void {
  if (server.process !== 'running' || server.role !== 'replica' || server.of === undefined) return;
  const source = stage.servers.get(server.of);
  const isRefused = source?.process === 'loading' || stage.now < server.linksAgainAt;
  if (stage.now < server.stalledUntil) return;
  if (source === undefined || hasClosedLinks(stage, source) || isRefused) {
    loseLink(stage, server);
    return;
  }
  const hears = source.process === 'running' && stage.reaches(server.name, source.name);
  if (!hears || !stage.machine(source.name).powered) {
    server.coming = undefined;
    const timesOutAt = server.heardAt + replTimeoutMs;
    // Time may have leapt over that moment. A replica that hung notices it only when it goes on.
    if (stage.now > timesOutAt) loseLink(stage, server, Math.max(timesOutAt, before));
    return;
  }
  const isTurnedAway = source.isFull && !isLoggedIn(server, source);
  if ((source.role === 'replica' && source.link !== 'up') || isTurnedAway || !logIn(server, source)) {
    loseLink(stage, server);
    return;
  }
  sync(stage, server, source, before);
}

/**
 * A power cut closes no connection, so a replica's link stays up until it times out. That matters to a new leader, which has
 * no earlier probe. With controllers apart, the link is modelled as closed.
 */
function hasClosedLinks(stage: Peers, source: Server): boolean {
  const isCutDead = source.process === 'crashed' && !stage.machine(source.name).powered;
  return !isThere(source) && !(isCutDead && stage.hasNodeControllers);
}

function sync(stage: Peers, server: Server, source: Server, before: number): void {
  server.heardAt = stage.now;
  source.acknowledgedAt.set(server.name, stage.now);
  server.isBehindSlowLink = server.lagging;
  if (server.lagging) return;
  if (server.link === 'syncing') {
    if (stage.now < server.syncDoneAt) return;
    server.former = undefined;
    take(stage, server, source, source.data);
    server.snapshot = server.data;
    resynced(server, source, server.data.offset - server.data.segment.zero);
  } else if (server.link === 'down' && !canContinue(server, source)) {
    server.link = 'syncing';
    server.syncDoneAt = stage.now + stage.options.fullSyncMs;
    return;
  } else if (!canContinue(server, source)) {
    loseLink(stage, server);
    return;
  }
  const wasUp = server.link === 'up';
  server.link = 'up';
  // CLIENT PAUSE also blocks the primary's connection: the replica reads the stream, but applies none of it.
  if (wasUp && server.pausedUntil > stage.now) return;
  const { coming } = server;
  if (coming !== undefined && coming.due <= stage.now) {
    server.coming = undefined;
    take(stage, server, source, coming.data);
  }
  const gap = stage.now - before;
  if (!wasUp || gap > 2 * stage.options.replicationMs) take(stage, server, source, source.data);
  else if (source.data.offset > server.data.offset || source.data.segment !== server.data.segment)
    server.coming ??= { data: source.data, due: stage.now + stage.options.replicationMs };
}

function take(stage: Peers, server: Server, source: Server, data: Data): void {
  const before = server.data;
  if (before.segment !== data.segment) {
    if (canContinue(server, source)) server.former = { id: before.segment.id, end: before.offset + 1 };
    server.data = data;
    stage.watcher.replaced?.(server, before, source.name);
    return;
  }
  if (data.offset <= before.offset) return;
  server.data = data;
  receivedWrites(server);
}

function loseLink(stage: Peers, server: Server, at = stage.now): void {
  if (server.link === 'up') server.linkLostAt = at;
  server.coming = undefined;
  stage.servers.get(server.of ?? '')?.acknowledgedAt.delete(server.name);
  server.link = 'down';
}
