import type { Answer, Command } from '../../../controller/adapters/redis/answers.ts';
import {
  type NoAnswer,
  viewOfErrorReply,
} from '../../../controller/adapters/redis/transport/classify-fault.ts';
import { droppedView } from '../../../controller/adapters/redis/transport/persistent-connection.ts';
import type { ReplicationPosition } from '../../../controller/ports/redis-node.ts';
import type {
  AttachedReplica,
  PrimaryView,
  RedisView,
  ServerView,
} from '../../../reconcilers/facts/observation.ts';
import { historyOf } from '../../../reconcilers/lineage/history.ts';
import { aofView, switchAof } from './append-only.ts';
import { reportedOffset } from './history.ts';
import type { Server, ServerConnection } from './server.ts';
import { dropClients, endSave, goOn, isBusy, isThere } from './server.ts';
import { admit, guardView, saveGuard, setGuard } from './sim-guard.ts';
import { integrityView } from './sim-integrity.ts';
import type { Stage } from './stage.ts';
import { configToSave, noteAssignment } from './start-hook.ts';

export const redisPort = 6379;

/** Is notified of the effects of a controller's commands, before they happen. */
export interface CommandWatcher {
  /** REPLICAOF host port */
  following(server: Server, to: string, by: string): void;
  /** REPLICAOF NO ONE */
  promoting(server: Server, by: string): void;
  /** CONFIG REWRITE: an fsync on the main thread. */
  rewriting(server: Server): void;
  /** Any command that changes a server. */
  effect(text: string): void;
}

const ok: Answer = { value: 'OK' };
const loading = { error: 'LOADING Redis is loading the dataset in memory' };
export const saveBusy = { error: 'ERR Background save already in progress' };
export const saveFailed = { error: 'Its disk is full.' };
export const restarted = { error: 'ERR it has restarted' };

/** What a controller without a connection sees of a Redis that is at `maxclients`, or else has ended. */
export function turnedAway({ isFull, hasTls, hasTunnel }: Server): NoAnswer {
  if (isFull) return hasTls ? droppedView(true) : viewOfErrorReply('ERR max number of clients reached');
  return hasTunnel ? droppedView(hasTls) : { state: 'refused' };
}

/** What a simulated Redis does with a command of a controller's. `look` and `info` are answered without their text. */
export class RedisCommands {
  readonly #stage: Stage;
  readonly #watcher: CommandWatcher | undefined;

  constructor(stage: Stage, watcher?: CommandWatcher) {
    this.#stage = stage;
    this.#watcher = watcher;
  }

  probe(server: Server): RedisView {
    const { now, unseenPromotions } = this.#stage;
    if (isBusy(server, now)) return { state: 'busy' };
    if (server.process === 'loading')
      return { state: 'loading', uptimeSeconds: Math.floor((now - server.loadedAt + server.loadMs) / 1000) };
    server.askedAt = now;
    if (server.isFull) server.rejected += 1;
    if (server.role === 'primary') unseenPromotions.delete(server.data.segment.id);
    return this.#view(server);
  }

  execute(
    server: Server,
    [name, ...args]: Command,
    { from, by }: { from: ServerConnection; by: string },
  ): Answer {
    if (name === 'look') return { value: this.probe(server) };
    if (isBusy(server, this.#stage.now)) return this.#busy(server, [name, ...args], by);
    if (server.process === 'loading') return name === 'client' ? ok : loading;
    switch (name) {
      case 'info':
        return args[0] === 'persistence' ? lastSave(server) : { value: shownPosition(server) };
      case 'client':
        return this.#client(server, args, { from, by });
      case 'replicaof':
        return this.#replicaof(server, args, by);
      case 'config':
        return this.#config(server, args, { from, by });
      case 'bgsave':
        this.#watcher?.effect(`${by}: ${server.name} BGSAVE`);
        if (server.saving !== undefined) return saveBusy;
        server.saving = { data: server.data, doneAt: this.#stage.now + server.saveMs };
        endSave(server, this.#stage.now);
        return ok;
      case 'script':
        return { error: 'NOTBUSY No scripts in execution right now.' };
      case 'admit': {
        const [runId = '', ...replicas] = args.map(String);
        this.#watcher?.effect(`${by}: ${server.name} admits [${replicas}]`);
        return admit(server, replicas, runId).kind === 'done' ? ok : restarted;
      }
      case 'guard':
        this.#watcher?.effect(`${by}: ${server.name} guard ${args[0]}`);
        setGuard(server, args[0] === 'on');
        return ok;
      case 'acl':
        this.#watcher?.effect(`${by}: ${server.name} ACL`);
        return ok;
      default:
        return { error: `ERR unknown command '${name}'` };
    }
  }

  /** Redis: "You can only call SCRIPT KILL or SHUTDOWN NOSAVE." */
  #busy(server: Server, [name, verb]: Command, by: string): Answer {
    if (name !== 'script' || verb !== 'KILL') return { error: 'BUSY Redis is busy running a script.' };
    if (server.hung.hasWritten) return { error: 'UNKILLABLE The script has already written something.' };
    this.#watcher?.effect(`${by}: ${server.name} SCRIPT KILL`);
    goOn(server, this.#stage.now);
    return ok;
  }

  #replicaof(server: Server, [host, port, how]: readonly (string | number)[], by: string): Answer {
    if (how === 'anew') {
      this.#watcher?.effect(`${by}: ${server.name} resyncs from ${host}`);
      this.#stage.resync(server, String(host));
      return ok;
    }
    const promotes = host === 'NO';
    this.#watcher?.effect(`${by}: ${server.name} REPLICAOF ${host} ${promotes ? 'ONE' : port}`);
    if (promotes) {
      this.#watcher?.promoting(server, by);
      this.#stage.raise(server, 'controller');
      return { value: { promoted: historyOf(this.#view(server)) } };
    }
    this.#watcher?.following(server, String(host), by);
    const offset = reportedOffset(server.data);
    this.#stage.follow(server, String(host));
    return { value: { detail: { offset } } };
  }

  #config(
    server: Server,
    [verb, name, value]: readonly (string | number)[],
    { from, by }: { from: ServerConnection; by: string },
  ): Answer {
    this.#watcher?.effect(`${by}: ${server.name} CONFIG ${verb} ${name ?? ''} ${value ?? ''}`);
    if (verb === 'REWRITE') {
      this.#watcher?.rewriting(server);
      if (!server.isConfigWritable) return { error: 'ERR Rewriting config file: Permission denied' };
      server.savedRole = { role: server.role, of: server.of };
      server.savedConfig = configToSave(server);
      saveGuard(server);
      noteAssignment(server, Number(/:(\d+)$/.exec(from.name)?.[1] ?? server.claimed));
    } else server.config[String(name)] = String(value);
    if (name === 'appendonly') switchAof(server, value === 'yes', this.#stage.now);
    return ok;
  }

  #client(
    server: Server,
    [verb, ...args]: readonly (string | number)[],
    { from, by }: { from: ServerConnection; by: string },
  ): Answer {
    const { now } = this.#stage;
    switch (verb) {
      case 'SETNAME':
        from.name = String(args[0]);
        return ok;
      case 'LIST':
        return { value: listed(server) };
      case 'KILL':
        return this.#kill(server, args, by);
      case 'PAUSE':
        this.#watcher?.effect(`${by}: ${server.name} CLIENT PAUSE ${args[0]}`);
        server.pausedUntil = Math.max(server.pausedUntil, now + Number(args[0]));
        return ok;
      default:
        this.#watcher?.effect(`${by}: ${server.name} CLIENT ${verb}`);
        if (verb === 'UNPAUSE') server.pausedUntil = 0;
        return ok;
    }
  }

  /** CLIENT KILL ID n ends a controller's connection; TYPE is about clients, which come back at once. */
  #kill(server: Server, [what, id]: readonly (string | number)[], by: string): Answer {
    if (what !== 'ID') {
      this.#watcher?.effect(`${by}: ${server.name} CLIENT KILL ${what} ${id}`);
      dropClients(server);
      return ok;
    }
    const connection = server.connections.get(Number(id));
    if (connection === undefined) return ok;
    server.connections.delete(Number(id));
    connection.onEnd();
    return ok;
  }

  #view(server: Server): ServerView {
    const { data, former } = server;
    const { now } = this.#stage;
    const common = {
      state: 'answers' as const,
      runId: `${server.name}#${server.incarnation}`,
      configFile: '/etc/redis/redis.conf',
      replicationId: data.segment.id,
      ...(former === undefined
        ? {}
        : { previousReplicationId: former.id, previousEndOffset: former.end - data.segment.zero }),
      offset: reportedOffset(data),
      keys: this.#stage.keysIn(data) - server.expiredKeys,
      ...aofView(server, now),
      ...integrityView(server),
      usedMemoryBytes: 1_000_000,
      ...(server.rejected > 0 && { rejectedConnections: server.rejected }),
      ...(server.isTooSmall ? { maxMemoryBytes: 500_000 } : {}),
      ...(server.saving === undefined ? {} : { isSaving: true }),
      diskFailing: server.isDiskFailing || server.isDiskBlocking,
      config: { ...server.config },
      ...guardView(server),
      otherAgent: false,
      priority: Number(server.config['replica-priority'] ?? 100),
    };
    if (server.role === 'primary')
      return { ...common, role: 'primary', replicas: this.#replicasOf(server), ...writeBlockOf(server, now) };
    const since = (at: number): number => Math.floor((now - at) / 1000);
    return {
      ...common,
      role: 'replica',
      of: { host: server.of ?? '', port: redisPort },
      link: server.link,
      ...(server.link === 'down' && server.linkLostAt !== undefined
        ? { linkDownSeconds: since(server.linkLostAt) }
        : {}),
      ...(server.heardAt === 0 ? {} : { lastIoSeconds: since(server.heardAt) }),
    };
  }

  /** An unreachable replica stays on the list until its socket is closed, as in Redis. */
  #replicasOf(server: Server): AttachedReplica[] {
    const listed: AttachedReplica[] = [];
    for (const other of this.#stage.servers.values()) {
      const heard = server.acknowledgedAt.get(other.name);
      const attached = other.role === 'replica' && other.of === server.name && other.link !== 'down';
      if (heard === undefined || !attached || !isThere(other)) continue;
      listed.push({
        host: other.name,
        port: redisPort,
        state: other.link === 'up' ? 'online' : 'syncing',
        offset: reportedOffset(other.data),
        lagSeconds: Math.floor((this.#stage.now - heard) / 1000),
      });
    }
    if (server.acknowledgedAt.has('stranger'))
      listed.push({
        host: 'stranger',
        port: redisPort,
        state: 'online',
        offset: reportedOffset(server.data),
        lagSeconds: 0,
      });
    return listed;
  }
}

function lastSave({ saving, savesFail }: Server): Answer {
  if (saving !== undefined) return saveBusy;
  return savesFail ? saveFailed : ok;
}

/** What a trial write finds on a primary. Redis checks its disk before it holds a write. */
function writeBlockOf(server: Server, now: number): Pick<PrimaryView, 'writeBlock'> {
  if (server.isDiskBlocking) return { writeBlock: 'disk' };
  return server.pausedUntil > now ? { writeBlock: 'pause' } : {};
}

export function shownPosition({ role, data, integrity: { errorReplies } }: Server): ReplicationPosition {
  return { role, replicationId: data.segment.id, offset: reportedOffset(data), errorReplies };
}

function listed(server: Server): string {
  return [...server.connections.values()].map(({ id, name }) => `id=${id} name=${name}`).join('\n');
}
