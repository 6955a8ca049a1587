import { isLocal, type SurveyedHost, type SurveyedProgram } from './surveyed-host.ts';

const isRedisOrUnderstudy = (unit: string, hosts: readonly SurveyedHost[]): boolean =>
  unit.startsWith('understudy') || hosts.some(({ redis }) => redis?.unit === unit);

/**
 * True for a Sentinel unit. The name counts too: a stopped Sentinel is still among the units that start after Redis.
 */
const isSentinel = (unit: string, hosts: readonly SurveyedHost[]): boolean =>
  /^(redis|valkey|keydb)-sentinel[@.]/.test(unit) || hosts.some(({ sentinels }) => sentinels?.includes(unit));

/** True if the connection from `own` (IP:port) on `host` belongs to a Sentinel, with or without a unit. */
export const isSentinelLink = (own: string, host: SurveyedHost, hosts: readonly SurveyedHost[]): boolean =>
  (isLocal(own) ? [host] : hosts).some(({ redis }) => redis?.sentinelLinks?.includes(own));

/**
 * The system service that the program belongs to, which for a container is the one that its slice is named
 * after. undefined for a login session, another container or a user service.
 */
export const serviceOf = ({ place }: SurveyedProgram): string | undefined =>
  /^(?:\/(?!user\.slice)[^/]*)*\/([^/]+\.service)(?:\.slice)?(?:\/|$)/.exec(place)?.[1];

/** Of a container behind a bridge only the address is known, so a tied container on that host may explain it. */
export const hasUntiedBridgedClient = ({ redis }: SurveyedHost): boolean =>
  (redis?.bridged ?? []).filter((at) => redis?.clients.includes(at)).length > (redis?.tied?.length ?? 0);

/** True if a container that is tied to no unit uses Redis. */
export const hasUntiedContainer = (host: SurveyedHost): boolean =>
  host.programs.some(
    (one) => serviceOf(one) === undefined && /\/(docker|libpod|nerdctl)[-/_]/.test(one.place),
  ) || hasUntiedBridgedClient(host);

/** A service that uses Redis, and its state on each host. */
export interface FoundProgram {
  readonly unit: string;
  /** The hosts on which the unit is active, and those on which it is not installed. */
  readonly on: readonly SurveyedHost[];
  readonly missingOn: readonly SurveyedHost[];
  /** The Redis addresses that it is connected to. undefined: it is not connected now, but starts after Redis. */
  readonly peers: readonly string[] | undefined;
}

/**
 * Lists the services that connect to Redis, start after it or run a tied container, sorted by name. A timer's
 * job is listed as the timer.
 */
export function foundPrograms(hosts: readonly SurveyedHost[]): readonly FoundProgram[] {
  const timerOrService = (service: string): string =>
    hosts.flatMap(({ timers }) => timers?.[service] ?? [])[0] ?? service;
  const connected = hosts.flatMap(({ programs }) =>
    programs.flatMap((program) => {
      const service = serviceOf(program);
      return service === undefined ? [] : [{ unit: timerOrService(service), peer: program.peer }];
    }),
  );
  const startedAfterRedis = hosts.flatMap(({ redis }) => redis?.after ?? []).map(timerOrService);
  // The slice is there for Understudy alone, and the connections of a container behind a bridge are hidden.
  const tied = hosts.flatMap(({ redis }) => redis?.tied ?? []).map(timerOrService);
  const names = [...new Set([...connected.map(({ unit }) => unit), ...startedAfterRedis, ...tied])]
    .filter((unit) => !isRedisOrUnderstudy(unit, hosts) && !isSentinel(unit, hosts))
    .sort();
  const connections = Map.groupBy(connected, ({ unit }) => unit);
  return names.map((unit) => ({
    unit,
    on: hosts.filter(({ units }) => units[unit]?.isActive === true),
    missingOn: hosts.filter(({ units }) => units[unit]?.isThere !== true),
    peers: connections.get(unit)?.map(({ peer }) => peer) ?? (tied.includes(unit) ? [] : undefined),
  }));
}

/** True if the program is connected to Redis and runs on at most one host, so that it may have to run exactly once. */
export const isSingleton = ({ on, peers }: FoundProgram): boolean => peers !== undefined && on.length <= 1;
