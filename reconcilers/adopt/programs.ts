import { containerGuide } from '../facts/programs/container-faults.ts';
import { isLocal, type SurveyedContainer, type SurveyedHost, type SurveyedProgram } from './surveyed-host.ts';

const isRedisOrUnderstudy = (unit: string, hosts: readonly SurveyedHost[]): boolean =>
  unit.startsWith('understudy') || hosts.some(({ redis }) => redis?.unit === unit);

/**
 * True for a Sentinel unit. The name counts too: a stopped Sentinel is still among the units that start after Redis.
 */
const isSentinel = (unit: string, hosts: readonly SurveyedHost[]): boolean =>
  /^(redis|valkey|keydb)-sentinel[@.]/.test(unit) || hosts.some(({ sentinels }) => sentinels?.includes(unit));

/** Services that run or relay the commands of others, and those that only monitor Redis. */
const noPrograms: readonly RegExp[] = [
  /^understudy/,
  /^(sshd?|dropbear|(\w+-)?getty|qemu-guest-agent|crond?|atd)[@.]|^run-[pru][\da-f]+[-.]/,
  /^(haproxy|stunnel4?|nginx|envoy|nutcracker|docker|containerd|podman)[@.]/,
  /(redis|valkey)[-_]exporter|^(telegraf|netdata|collectd|datadog-agent|zabbix-agent2?|metricbeat)[@.]/,
];

/** True for a service that nobody needs to be asked about, although it may be connected to Redis. */
export const isNoProgram = (unit: string): boolean => noPrograms.some((pattern) => pattern.test(unit));

/** True if the connection from `own` (IP:port) on `host` belongs to a Sentinel, with or without a unit. */
export const isSentinelLink = (own: string, host: SurveyedHost, hosts: readonly SurveyedHost[]): boolean =>
  (isLocal(own) ? [host] : hosts).some(({ redis }) => redis?.sentinelLinks?.includes(own));

/**
 * The system service that the program belongs to, which for a container is the one that its slice is named
 * after. undefined for a login session, another container or a user service.
 */
export const serviceOf = ({ place }: Pick<SurveyedProgram, 'place'>): string | undefined =>
  /^(?:\/(?!user\.slice)[^/]*)*\/([^/]+\.service)(?:\.slice)?(?:\/|$)/.exec(place)?.[1];

/** The service that has started the container. If several match it, only the operator can say which one. */
function ownerOf(container: SurveyedContainer, host: SurveyedHost): string | undefined {
  const owners = container.owners.filter((unit) => !isNoProgram(unit) && unit !== host.redis?.unit);
  const named = owners.find((unit) => host.named?.includes(unit));
  return serviceOf(container) ?? named ?? (owners.length === 1 ? owners[0] : undefined);
}

/** A process or a container that is connected to Redis. */
export interface RedisClient {
  /** Its cgroup, if that is known. */
  readonly place?: string;
  /** The Redis address that it uses. Unknown behind a bridge. */
  readonly peer?: string;
  readonly service: string | undefined;
  /** If it is in a container: the name of that, or else its ID or address. */
  readonly container: string | undefined;
}

function processClient(program: SurveyedProgram, host: SurveyedHost): RedisClient {
  const container = host.containers?.find(({ id }) => program.place.includes(id));
  const shortId = /\/(?:docker|libpod|nerdctl)[-/_](?:\w+-)?(\w{1,12})/.exec(program.place)?.[1];
  return {
    ...program,
    service: serviceOf(program) ?? (container && ownerOf(container, host)),
    container: container?.name ?? shortId,
  };
}

/** The connections of a container behind a bridge are hidden, so only its address shows that it uses Redis. */
function bridgedClients(host: SurveyedHost): RedisClient[] {
  const { redis, containers = [] } = host;
  const isClient = (address: string): boolean => redis?.clients.includes(address) === true;
  const listed = containers.filter(({ addresses }) => addresses.some(isClient));
  const unlisted = (redis?.bridged ?? []).filter(
    (at) => isClient(at) && !listed.some(({ addresses }) => addresses.includes(at)),
  );
  // A container in a slice may explain an address that no engine has listed.
  const unexplained = unlisted.length > (redis?.tied?.length ?? 0) ? unlisted : [];
  return [
    ...listed.map((one) => ({ service: ownerOf(one, host), container: one.name })),
    ...unexplained.map((at) => ({ service: undefined, container: `at ${at}` })),
  ];
}

export const clientsOn = (host: SurveyedHost): readonly RedisClient[] => [
  ...host.programs.map((program) => processClient(program, host)),
  ...bridgedClients(host),
];

/** Returns a message for each container that uses Redis and is tied to no unit. */
export function untiedContainers(host: SurveyedHost): string[] {
  const names = clientsOn(host).flatMap(
    ({ service, container }) => (service === undefined && container) || [],
  );
  return [...new Set(names)].map(
    (name) =>
      `The container ${name} on ${host.name} uses Redis and is tied to no unit, so it will not move with the primary. If it must run exactly once, add the unit that starts it with setup --unit UNIT. If it has none, or that unit is listed already, see ${containerGuide}.`,
  );
}

/** A service that uses Redis, and its state on each host. */
export interface FoundProgram {
  readonly unit: string;
  /** The hosts on which the unit is active, and those on which it is not installed. */
  readonly on: readonly SurveyedHost[];
  readonly missingOn: readonly SurveyedHost[];
  /** The Redis addresses that it is connected to. undefined: it is not connected now, but starts after Redis. */
  readonly peers: readonly string[] | undefined;
  /** The operator has named it as a program. */
  readonly isNamed: boolean;
}

/**
 * Lists the services that connect to Redis, start after it, run a tied container or were named, sorted by name. A
 * timer's job is listed as the timer.
 */
export function foundPrograms(hosts: readonly SurveyedHost[]): readonly FoundProgram[] {
  const timerOrService = (service: string): string =>
    hosts.flatMap(({ timers }) => timers?.[service] ?? [])[0] ?? service;
  const connected = hosts
    .flatMap(clientsOn)
    .flatMap(({ service, peer }) => (service === undefined ? [] : [{ unit: timerOrService(service), peer }]));
  const startedAfterRedis = hosts.flatMap(({ redis }) => redis?.after ?? []).map(timerOrService);
  // The slice is there for Understudy alone, and the connections of a container behind a bridge are hidden.
  const tied = hosts.flatMap(({ redis }) => redis?.tied ?? []).map(timerOrService);
  const named = hosts.flatMap((host) => host.named ?? []).map(timerOrService);
  const names = [...new Set([...connected.map(({ unit }) => unit), ...startedAfterRedis, ...tied, ...named])]
    .filter((unit) => !isRedisOrUnderstudy(unit, hosts) && !isSentinel(unit, hosts))
    .sort();
  const connections = Map.groupBy(connected, ({ unit }) => unit);
  return names.map((unit) => ({
    unit,
    on: hosts.filter(({ units }) => units[unit]?.isActive === true),
    missingOn: hosts.filter(({ units }) => units[unit]?.isThere !== true),
    peers: connections.get(unit)?.flatMap(({ peer }) => peer ?? []) ?? (tied.includes(unit) ? [] : undefined),
    isNamed: named.includes(unit),
  }));
}

/** True if the program goes into `spec.units`: it was named, or is connected to Redis and runs on at most one host. */
export const isSingleton = ({ on, peers, isNamed }: FoundProgram): boolean =>
  isNamed || (peers !== undefined && on.length <= 1);

/** Says how a unit is in use, as in "runs on a and b". undefined: it is stopped and disabled on every host. */
export function usageOf(unit: string, hosts: readonly SurveyedHost[]): string | undefined {
  for (const [state, text] of usages) {
    const names = hosts.filter(({ units }) => units[unit]?.[state] === true).map(({ name }) => name);
    if (names.length > 0) return `${text} ${names.join(' and ')}`;
  }
  return undefined;
}

const usages = [
  ['isActive', 'runs on'],
  ['isUnsteady', 'is failing or still starting on'],
  ['startsAtBoot', 'starts at boot on'],
] as const;

/** The units in use of which only the operator knows whether they must run exactly once. */
export const doubtfulPrograms = (hosts: readonly SurveyedHost[]): readonly FoundProgram[] =>
  foundPrograms(hosts).filter(
    (one) => !isSingleton(one) && !isNoProgram(one.unit) && usageOf(one.unit, hosts) !== undefined,
  );
