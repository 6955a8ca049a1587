/** The checks of `adopt` for servers that it reaches through their Redis port alone, as in containers. */
import { asObstacle, byUrgency, type DoctorFinding } from '../doctor/doctor-finding.ts';
import type { RedisView } from '../facts/observation.ts';
import { modulesInFileOnly } from '../plan/settings/config-rewrite.ts';
import type { Finding } from '../reasons.ts';
import { isCache } from './aof-default.ts';
import { type RerunCommand, redisObstacles, tlsFlags } from './obstacles.ts';
import { fixedReplicaRole, type StartView } from './start-role.ts';
import { isLocal, type SurveyedHost, type SurveyedInfo } from './surveyed-host.ts';

interface ServerView {
  readonly state: 'answers';
  readonly info: SurveyedInfo;
  /** Its `persistenceSettings`. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly runId: string | undefined;
  readonly replicationId: string | undefined;
  /** The port of `info.follows`. */
  readonly primaryPort: number;
  /** Absent for a Sentinel. */
  readonly start: StartView | undefined;
  readonly hasSentinel: boolean;
  /** The server has another address than the one that was dialled, as behind a published port. */
  readonly isBehindProxy: boolean;
}

export interface SurveyedServer {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** An address of each server that `host` leads to, if there are several. */
  readonly sharers?: readonly string[];
  readonly view: ServerView | Exclude<RedisView, { state: 'answers' }>;
}

const answerOf = ({ view }: SurveyedServer): ServerView | undefined =>
  view.state === 'answers' ? view : undefined;

/** Describes the servers as hosts. A replica's source becomes a node's name, or else a URL with this scheme. */
export function asHosts(servers: readonly SurveyedServer[], scheme: string): readonly SurveyedHost[] {
  const infoOf = ({ info, primaryPort, replicationId }: ServerView): SurveyedInfo => {
    if (info.follows === undefined) return info;
    // The servers may know each other by other addresses than we do.
    const source =
      servers.find(({ host, port }) => host === info.follows && port === primaryPort) ??
      servers.find((one) => answerOf(one)?.replicationId === replicationId && !answerOf(one)?.info.follows);
    const address = info.follows.includes(':') ? `[${info.follows}]` : info.follows;
    return { ...info, follows: source?.name ?? `${scheme}://${address}:${primaryPort}` };
  };
  return servers.map(({ name, host, port, view }) => {
    const info = view.state === 'answers' ? infoOf(view) : undefined;
    const settings = (view.state === 'answers' && view.settings) || {};
    const unknown = { unit: '', listens: [], restart: 'no', clients: [], after: [] };
    const redis = { ...unknown, settings, port, answer: 'PONG', password: undefined, info };
    return { name, address: host, redis, ports: [port], agents: [], programs: [], units: {}, cutOffFrom: [] };
  });
}

type ServerCheck = (server: SurveyedServer) => Finding | undefined;

const flagsHint: Readonly<Record<string, string>> = {
  unauthorised:
    ' Give its password in $REDISCLI_AUTH or with --password-from, and a user in the URL, before an @.',
  unusable: ` For TLS, adopt takes rediss://, ${tlsFlags}.`,
};

const noAnswer: ServerCheck = ({ name, host, port, view }) => {
  if (view.state === 'answers') return undefined;
  const detail = ('detail' in view && view.detail) || undefined;
  if (view.state !== 'refused' && view.state !== 'silent') {
    const message = `Redis on ${name} cannot be inspected: ${detail ?? `it is ${view.state}, so try again later`}.`;
    return { reason: 'redis-refuses', message: message + (flagsHint[view.state] ?? '') };
  }
  const why = detail ?? (view.state === 'refused' ? 'the port is closed' : 'it timed out');
  const message = `No Redis answers at ${host}, port ${port}: ${why}. A container's name resolves only within its Docker network.`;
  return { reason: 'no-redis', message };
};

const sharedName: ServerCheck = ({ host, sharers = [] }) => {
  if (sharers.length === 0) return undefined;
  const message =
    `${host} leads to ${sharers.length} Redis servers (${sharers.join(', ')}), but a node is one server. ` +
    "Give each its own URL, for example with its container's name.";
  return { reason: 'several-redis', message };
};

const publishedOnLoopback: ServerCheck = (server) => {
  const { name, host } = server;
  if (!answerOf(server)?.isBehindProxy || !(isLocal(host) || host === 'localhost')) return undefined;
  const message = `${host} leads to ${name} only from this machine, so no other node could replicate from there. Name the servers as they reach each other: by container name within their network, or by the machine's address.`;
  return { reason: 'reach', message };
};

const watchedBySentinel: ServerCheck = (server) => {
  if (!answerOf(server)?.hasSentinel) return undefined;
  const message = `A Sentinel watches ${server.name}, and would fight the controller. docs/migrating-from-sentinel.md says when to stop it.`;
  return { reason: 'other-agent', message };
};

const noConfigFile: ServerCheck = (server) => {
  const config = answerOf(server)?.start?.config;
  if (config === undefined || config.file !== undefined) return undefined;
  const modules =
    config.modules.length === 0 ? '' : ` It has modules (${config.modules.join(', ')}). ${modulesInFileOnly}`;
  const message = `Redis on ${server.name} has no config file, so it forgets its role and the controller's settings when it restarts. Start it from a file that it can write, with the same options and its data saved first. See docs/docker.md#give-a-container-a-config-file.${modules}`;
  return { reason: 'no-config-file', message };
};

const startsAsReplica: ServerCheck = (server) => {
  const { start, settings = {} } = answerOf(server) ?? {};
  // A restart empties a cache in any role.
  return start === undefined || isCache([settings]) ? undefined : fixedReplicaRole(server.name, start);
};

/** `blocking` prevents generating the group's file. `others` has the most urgent first. */
export function serverObstacles(
  servers: readonly SurveyedServer[],
  hosts: readonly SurveyedHost[],
  rerun: RerunCommand,
): { readonly blocking: readonly DoctorFinding[]; readonly others: readonly DoctorFinding[] } {
  const run = (...checks: readonly ServerCheck[]): DoctorFinding[] =>
    servers.flatMap((server) => checks.flatMap((check) => check(server) ?? [])).map(asObstacle);
  const [unanswered, { blocking, others }] = [run(noAnswer, sharedName), redisObstacles(hosts, rerun)];
  return {
    blocking: unanswered.length > 0 ? unanswered : blocking,
    others: [...others, ...run(publishedOnLoopback, watchedBySentinel, startsAsReplica, noConfigFile)].sort(
      byUrgency,
    ),
  };
}
