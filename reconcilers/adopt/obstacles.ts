/** The checks of `understudy adopt`: each finds one problem that keeps running hosts from becoming a working group. */
import { plural } from '../../crd/plural.ts';
import { leftoverFindings, rewriteNotes } from '../doctor/config-leftovers.ts';
import {
  asDoctorFinding,
  asObstacle,
  byUrgency,
  type DoctorFinding,
  type WithFix,
  withDefaults,
} from '../doctor/doctor-finding.ts';
import { theController } from '../facts/advice.ts';
import { opensWithoutPassword } from '../facts/redis-command.ts';
import { commandLine } from '../facts/shell-word.ts';
import { severityOf } from '../findings/reported.ts';
import { hasUnfencedScripts, unfencedScripts } from '../findings/script-writes.ts';
import { type Finding, Reason } from '../reasons.ts';
import { programObstacles } from './program-obstacles.ts';
import {
  isLocal,
  isReplica,
  keysOf,
  primaryAmong,
  type SurveyedHost,
  type SurveyedRedis,
  speaksTls,
} from './surveyed-host.ts';

/** Returns the user's command line with more arguments appended. */
export type RerunCommand = (...more: string[]) => string;
type HostCheck = (
  host: SurveyedHost,
  hosts: readonly SurveyedHost[],
  rerun: RerunCommand,
) => WithFix<Finding> | false | undefined;

const minVersion = [6, 2] as const;

const noRedis: HostCheck = ({ name, redis, ports, isPortShared }) =>
  redis === undefined &&
  isPortShared !== true &&
  ports.length < 2 && {
    reason: 'no-redis',
    message: `No Redis listens on ${name}. Start it, or install it as in docs/two-hosts.md.`,
    on: name,
  };

const severalServers: HostCheck = ({ name, ports }, _hosts, rerun) =>
  ports.length > 1 && {
    reason: 'several-redis',
    message: `${name} has several Redis servers (ports ${ports.join(', ')}), and a group is about one. Say which port.`,
    on: theController,
    command: rerun('--port', String(ports[0])),
  };

const sharedPort: HostCheck = ({ name, ports, isPortShared }) =>
  isPortShared === true && {
    reason: 'several-redis',
    message: `${name} has several Redis servers on port ${ports[0]}, each at another address, so the port does not say which one is meant. Give them different ports, or write the group's file yourself.`,
  };

const answersPing = ({ answer }: SurveyedRedis): boolean => answer === 'PONG';

/**
 * Finds a `user default` line that makes Redis need no password, or reject the `requirepass` of its own config file.
 */
const overriddenPassword: HostCheck = ({ name, redis }) => {
  if (redis === undefined) return undefined;
  return leftoverFindings(name, redis).find(
    (one) =>
      one.reason === Reason.PasswordOverridden &&
      (severityOf(one) === 'critical' || (severityOf(one) === 'warning' && !answersPing(redis))),
  );
};

const noAnswer: HostCheck = (host, hosts, rerun) => {
  const { name, redis } = host;
  if (redis === undefined || answersPing(redis) || overriddenPassword(host, hosts, rerun)) return undefined;
  const { answer, unit } = redis;
  if (answer === '')
    return {
      reason: 'redis-hangs',
      message: `Redis on ${name} does not answer its own machine.`,
      on: name,
      command: commandLine(['systemctl', 'status', unit]),
    };
  // An error reply begins with its code. Anything else comes from redis-cli.
  if (speaksTls(host) && !/^[A-Z]{3,} /.test(answer))
    return {
      reason: 'redis-refuses',
      message: `Redis on ${name} cannot be inspected with its own certificate: ${answer}. As for replication, its tls-client-cert-file, or else its tls-cert-file, must be valid for clients. Its key must be readable without a passphrase.`,
    };
  return {
    reason: 'redis-refuses',
    message: `Redis on ${name} does not tell anything about itself: ${answer.replace(/\.$/, '')}. Put its password into a file.`,
    on: theController,
    command: rerun('--password-from', '/etc/understudy/redis-password'),
  };
};

export const tlsFlags = '--ca-from, --client-cert-from, --client-key-from and --server-name';

const unusableTls: HostCheck = ({ name, tlsFault }) =>
  tlsFault !== undefined && {
    reason: 'redis-refuses',
    message: `This machine cannot use Redis on ${name} over TLS: ${tlsFault}. The options --port, ${tlsFlags} set these fields.`,
  };

const notStandalone: HostCheck = ({ name, redis }) => {
  const mode = redis?.info?.mode ?? 'standalone';
  if (mode === 'standalone') return undefined;
  const message = `Redis on ${name} runs as ${mode}. Understudy looks after a single primary with its replicas.`;
  return { reason: 'redis-mode', message };
};

const tooOld: HostCheck = ({ name, redis }) => {
  const version = redis?.info?.version;
  const [, major = 99, minor = 0] = (/ (\d+)\.(\d+)/.exec(version ?? '') ?? []).map(Number);
  if (major > minVersion[0] || (major === minVersion[0] && minor >= minVersion[1])) return undefined;
  const message = `${name} runs ${version}. Understudy needs ${minVersion.join('.')} or newer. An upgrade restarts Redis, so save its data first, and begin with a replica.`;
  return { reason: 'old-redis', message, on: name };
};

const scriptsBypassFence: HostCheck = ({ name, redis }) =>
  hasUnfencedScripts(redis?.info?.version) ? unfencedScripts(name) : undefined;

const unlistedPrimary: HostCheck = (host, hosts, rerun) => {
  const source = host.redis?.info?.follows;
  if (source === undefined || hosts.some(({ name, address }) => source === name || source === address))
    return undefined;
  return {
    reason: 'other-primary',
    message: `${host.name} is a replica of ${source}, which you did not name.`,
    on: theController,
    command: rerun(source),
  };
};

const twoPrimaries: HostCheck = (host, hosts) => {
  const primary = primaryAmong(hosts);
  if (primary === undefined || host === primary || isReplica(host) || keysOf(host) === 0) return undefined;
  const message = `${host.name} is a primary with data of its own (${plural(keysOf(host), 'key')}; ${primary.name} has ${keysOf(primary)}). Only one of them can stay: the controller will ask you whose data to keep. The other's is copied aside.`;
  return { reason: 'two-primaries', message };
};

const hasNoLogin = ({ password, tlsOptions = [] }: SurveyedRedis): boolean =>
  password === undefined && !tlsOptions.includes('--cert');

const loopbackOnly: HostCheck = ({ name, address, redis }) => {
  if (redis === undefined || !answersPing(redis) || !redis.listens.every(isLocal)) return undefined;
  return {
    reason: 'listens',
    message: `Redis on ${name} listens for programs on its own machine only: no replica and no controller can reach it. Add ${address} to the bind line of its config file, which applies from its next start.${hasNoLogin(redis) ? opensWithoutPassword : ''}`,
    on: name,
  };
};

const noPassword: HostCheck = ({ name, redis }) =>
  redis !== undefined &&
  answersPing(redis) &&
  hasNoLogin(redis) && {
    reason: 'no-password',
    message: `Redis on ${name} has no password, so it answers nobody from outside (protected-mode). Give every node the same one, as in docs/two-hosts.md, and your programs too.`,
  };

const otherPassword: HostCheck = ({ name, redis }, [first]) =>
  redis?.password !== undefined &&
  first?.redis?.password !== undefined &&
  first.redis.password !== redis.password && {
    reason: 'passwords-differ',
    message: `Redis on ${name} has another password than on ${first.name}. Give both the same one, as requirepass and as masterauth.`,
  };

const restartsItself: HostCheck = ({ name, redis }) => {
  const { unit = '', restart = 'no' } = redis ?? {};
  if (unit === '' || restart === 'no') return undefined;
  return {
    reason: 'restarts-itself',
    message: `systemd starts Redis on ${name} again after a crash (Restart=${restart}): the resync guard protects the standby's data, but programs may read an old snapshot until the failover. Restart=no is optional, and avoids that. understudy setup sets it.`,
    on: name,
  };
};

const noRedisUnit: HostCheck = ({ name, redis }) =>
  redis?.unit === '' && {
    reason: 'redis-without-unit',
    message: `Redis on ${name} is no service of systemd: after a reboot nobody starts it, and Understudy cannot tell a crash from a cut network.`,
  };

const otherUnit: HostCheck = ({ name, redis }, [first]) =>
  !redis?.unit || !first?.redis?.unit || first.redis.unit === redis.unit
    ? undefined
    : {
        reason: 'units-differ',
        message: `Redis runs as ${redis.unit} on ${name}, but as ${first.redis.unit} on ${first.name}. The group's file names the unit of each.`,
      };

const sentinelGuide = 'docs/migrating-from-sentinel.md';

const competingSentinel: HostCheck = ({ name, sentinels: [unit] = [] }) =>
  unit !== undefined && {
    reason: 'other-agent',
    message: `${unit} runs on ${name}. If it moves Redis, the two of them would fight. Your clients may still use it, so stop it as ${sentinelGuide} says.`,
    on: name,
  };

/** Until the group is resumed, failover and discovery depend on Sentinel. */
const sentinelStillNeeded: HostCheck = ({ name, sentinels: [unit] = [] }) =>
  unit !== undefined && {
    reason: 'other-agent',
    message: `${unit} runs on ${name}. Leave it running for now: the paused group does not compete with it. ${sentinelGuide} says when to stop it.`,
  };

const otherAgents: HostCheck = ({ name, agents: [agent] }) =>
  agent !== undefined && {
    reason: 'other-agent',
    message: `${agent} runs on ${name}. If it moves Redis or its address, the two of them would fight. Stopping it also stops what it manages, so first take Redis, its programs and its address out of its control.`,
    on: name,
  };

const unreachablePeer: HostCheck = ({ name, cutOffFrom }, hosts) => {
  const other = hosts.find((host) => cutOffFrom.includes(host.name));
  if (other?.redis === undefined || other.redis.listens.every(isLocal)) return undefined;
  const message = `${name} cannot connect to Redis on ${other.name} (${other.address}:${other.redis.port}). Check the firewalls, the route, and bind on ${other.name}.`;
  return { reason: 'reach', message };
};

const otherChecks: readonly HostCheck[] = [
  tooOld,
  scriptsBypassFence,
  twoPrimaries,
  loopbackOnly,
  noPassword,
  otherPassword,
  otherAgents,
  unreachablePeer,
  noRedisUnit,
  otherUnit,
  restartsItself,
];

/** These obstacles prevent generating the group's file. */
const blockingChecks: readonly HostCheck[] = [
  noRedis,
  severalServers,
  sharedPort,
  overriddenPassword,
  noAnswer,
  unusableTls,
  notStandalone,
  unlistedPrimary,
];

const runChecks = (
  checks: readonly HostCheck[],
  hosts: readonly SurveyedHost[],
  rerun: RerunCommand,
): DoctorFinding[] =>
  hosts.flatMap((host) => checks.flatMap((check) => check(host, hosts, rerun) || [])).map(asObstacle);

export const blockingObstacles = (
  hosts: readonly SurveyedHost[],
  rerun: RerunCommand,
): readonly DoctorFinding[] => runChecks(blockingChecks, hosts, rerun);

/** The checks that need nothing but INFO, for servers without SSH. */
export const redisObstacles = (hosts: readonly SurveyedHost[], rerun: RerunCommand) => ({
  blocking: runChecks([notStandalone, unlistedPrimary], hosts, rerun),
  others: runChecks([tooOld, scriptsBypassFence, twoPrimaries], hosts, rerun),
});

/** Returns every problem that keeps these hosts from forming a group that can fail over, the most urgent first. */
export function obstaclesOf(
  hosts: readonly SurveyedHost[],
  rerun: RerunCommand,
  { staysPaused = false }: { readonly staysPaused?: boolean } = {},
): readonly DoctorFinding[] {
  const sentinel = staysPaused ? sentinelStillNeeded : competingSentinel;
  const all = runChecks([...blockingChecks, sentinel, ...otherChecks], hosts, rerun);
  return [...all, ...programObstacles(hosts).map(asObstacle)].sort(byUrgency);
}

/** Reports what CONFIG REWRITE has done, or will do, to the hosts' config files. None of it prevents a failover. */
export function configNotes(hosts: readonly SurveyedHost[]): readonly DoctorFinding[] {
  const withoutStartHook = hosts.filter(({ redis }) => redis?.lacksStartHook).map(({ name }) => name);
  return [
    ...hosts.flatMap(({ name, redis }) => leftoverFindings(name, redis ?? {})),
    ...rewriteNotes(withoutStartHook),
  ].map((one) => asDoctorFinding(withDefaults(one)));
}
