import type { ConfigState } from '../doctor/examined-group.ts';

/** A program on a host that is connected to a Redis, there or elsewhere. */
export interface SurveyedProgram {
  /** Its cgroup: `/system.slice/quantshift-equity.service`, a session, a container. */
  readonly place: string;
  /** Address and port of that Redis. */
  readonly peer: string;
}

/** A running container, as its engine lists it. */
export interface SurveyedContainer {
  readonly id: string;
  readonly name: string;
  /** Its cgroup. */
  readonly place: string;
  /** Its addresses behind a bridge. */
  readonly addresses: readonly string[];
  /** The services whose commands match it. */
  readonly owners: readonly string[];
}

export interface SurveyedInfo {
  /** `Redis 7.0.15`, `Valkey 8.1.1`. */
  readonly version?: string;
  readonly mode: string;
  /** The key count of all databases together. */
  readonly keys: number;
  /** The address of the primary that this Redis replicates from. Absent on a primary. */
  readonly follows?: string;
}

export interface SurveyedRedis extends ConfigState {
  readonly port: number;
  /** Its systemd unit. Empty if it was started by hand. */
  readonly unit: string;
  /** The addresses that it listens on, and the `Restart=` value of its unit. */
  readonly listens: readonly string[];
  readonly restart: string;
  /**
   * The options that redis-cli needs on its host if the port speaks TLS. `--cert`: it asks for a client certificate.
   */
  readonly tlsOptions?: readonly string[];
  /** Its reply to PING. */
  readonly answer: string;
  /** A fingerprint, only for comparing passwords. undefined: it has no password. */
  readonly password: string | undefined;
  /** undefined if INFO could not be read. */
  readonly info: SurveyedInfo | undefined;
  readonly settings: Readonly<Record<string, string>>;
  /** Addresses of its clients, without the port. */
  readonly clients: readonly string[];
  /** Address and port from which each Sentinel is connected. These are not among `clients`. */
  readonly sentinelLinks?: readonly string[];
  /** The units that systemd starts after this Redis. */
  readonly after: readonly string[];
  /** The running services, not yet in a group, whose container is in a slice named after them. */
  readonly tied?: readonly string[];
  /** The addresses of the host's containers that are behind a bridge. */
  readonly bridged?: readonly string[];
}

export interface SurveyedUnit {
  readonly isThere: boolean;
  readonly isActive: boolean;
  /** It has failed, waits for a restart or is still starting. */
  readonly isUnsteady?: boolean;
  readonly startsAtBoot: boolean;
}

/** What `understudy adopt` has found on a host that is not in a group yet: its Redis, client programs and units. */
export interface SurveyedHost {
  readonly name: string;
  readonly address: string;
  /** Where the controller reaches its sshd; by default, port 22 of `address`. */
  readonly ssh?: { readonly host: string; readonly port: number };
  /** The ports of the host's Redis servers, if the user has to choose one with --port. */
  readonly ports: readonly number[];
  /** Several servers have its one port, each on other addresses of the network. None of them was surveyed. */
  readonly isPortShared?: boolean;
  readonly redis: SurveyedRedis | undefined;
  /** Why the TLS options do not work with its Redis. */
  readonly tlsFault?: string;
  /** The host name in the certificate of its Redis, if that lacks `address`. */
  readonly tlsName?: string;
  /** Units of the Sentinels that run there. */
  readonly sentinels?: readonly string[];
  /** The units of other failover agents, which may also move the primary. */
  readonly agents: readonly string[];
  readonly programs: readonly SurveyedProgram[];
  readonly containers?: readonly SurveyedContainer[];
  readonly units: Readonly<Record<string, SurveyedUnit>>;
  /** The units that the operator has named as programs. */
  readonly named?: readonly string[] | undefined;
  /** The timer that starts a service, by the name of the service. */
  readonly timers?: Readonly<Record<string, string>>;
  /** Hosts whose Redis it cannot connect to. */
  readonly cutOffFrom: readonly string[];
}

/** The options from which `spec.redis.tls` is written. Paths are absolute. */
export interface TlsFiles {
  readonly caFrom?: string | undefined;
  readonly clientCertFrom?: string | undefined;
  readonly clientKeyFrom?: string | undefined;
  readonly serverName?: string | undefined;
}

/** Picks those options from all of a command's. */
export const tlsFilesOf = ({ caFrom, clientCertFrom, clientKeyFrom, serverName }: TlsFiles): TlsFiles => ({
  caFrom,
  clientCertFrom,
  clientKeyFrom,
  serverName,
});

export const hasTlsFiles = (options: TlsFiles): boolean => Object.values(tlsFilesOf(options)).some(Boolean);

export const speaksTls = ({ redis }: SurveyedHost): boolean => Boolean(redis?.tlsOptions?.length);

export const isLocal = (address: string): boolean => /^(127\.|\[?::1)/.test(address);

export const isReplica = ({ redis }: SurveyedHost): boolean => redis?.info?.follows !== undefined;

export const keysOf = ({ redis }: SurveyedHost): number => redis?.info?.keys ?? 0;

/** The primary that other hosts replicate from, or else the one with the most keys. */
export function primaryAmong(hosts: readonly SurveyedHost[]): SurveyedHost | undefined {
  const sources = new Set(hosts.map(({ redis }) => redis?.info?.follows));
  const primaries = hosts.filter((host) => host.redis?.info !== undefined && !isReplica(host));
  return (
    primaries.find(({ address, name }) => sources.has(address) || sources.has(name)) ??
    [...primaries].sort((one, other) => keysOf(other) - keysOf(one))[0]
  );
}
