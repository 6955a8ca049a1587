import { isTimer } from '../../crd/spec/unit-spec.ts';
import type { WithFix } from '../doctor/doctor-finding.ts';
import type { Finding } from '../reasons.ts';
import {
  clientsOn,
  type FoundProgram,
  foundPrograms,
  isNoProgram,
  isSingleton,
  untiedContainers,
  usageOf,
} from './programs.ts';
import { isLocal, primaryAmong, type SurveyedHost } from './surveyed-host.ts';

/** A program without `peers` has no connection to Redis now, and was found only because its unit starts after Redis. */
type ProgramCheck = (
  program: FoundProgram,
  hosts: readonly SurveyedHost[],
) => WithFix<Finding> | readonly WithFix<Finding>[];

const hostNames = (hosts: readonly SurveyedHost[]): string => hosts.map(({ name }) => name).join(' and ');

const runsTwice: ProgramCheck = ({ unit, on, peers }, hosts) => {
  const primary = primaryAmong(hosts);
  const extraHost = on.find((host) => host !== primary);
  if (peers === undefined || on.length < 2 || extraHost === undefined) return [];
  return {
    reason: 'runs-twice',
    message: `${unit} runs on ${hostNames(on)} at once. If each machine needs its own, leave it as it is. If it must run exactly once, stop and disable it on ${extraHost.name}, and take it into the group's file, where it stands as a comment.`,
    on: extraHost.name,
  };
};

const notInstalled: ProgramCheck = (program) =>
  program.missingOn.map(({ name }) => ({
    reason: 'not-installed',
    message: `${program.unit} is not installed on ${name}, so it could not run there. Install it${program.on.length === 0 ? '' : ` as on ${hostNames(program.on)}`}; do not start it.`,
  }));

const enabledAtBoot: ProgramCheck = (program, hosts) =>
  hosts
    .filter(({ units }) => units[program.unit]?.startsAtBoot === true)
    .map(({ name }) => ({
      reason: 'starts-at-boot',
      message: `${program.unit} starts by itself when ${name} boots, also when it runs elsewhere by then. Disable it once the controller runs, which then starts it. understudy setup does that.`,
      on: name,
    }));

const fixedAddress: ProgramCheck = (program, hosts) => {
  const peer = program.peers?.find((one) => !isLocal(one));
  if (peer === undefined) return [];
  const peerHost = hosts.find(({ address }) => peer.startsWith(`${address}:`));
  const message = `${program.unit} connects to ${peer}${peerHost === undefined ? '' : `, which stays ${peerHost.name} when another node takes over`}. Let it use 127.0.0.1: it runs beside the primary.`;
  return { reason: 'fixed-address', message };
};

const onStandby: ProgramCheck = (program, hosts) => {
  const primary = primaryAmong(hosts);
  if (primary === undefined || program.on.every((host) => host === primary)) return [];
  const message = `${program.unit} runs on ${hostNames(program.on)}, but ${primary.name} is the primary. The controller would stop it and start it there.`;
  return { reason: 'on-standby', message };
};

const notConnected: ProgramCheck = ({ unit, peers }, hosts) => {
  const usage = usageOf(unit, hosts);
  if (peers !== undefined || usage === undefined || isTimer(unit) || isNoProgram(unit)) return [];
  const message = `${unit} ${usage}. It starts after Redis, but is not connected to it. It is not protected until you add it to spec.units.`;
  return { reason: 'not-connected', message };
};

const idleTimer: ProgramCheck = ({ unit, on, peers }) => {
  if (peers !== undefined || on.length === 0 || !isTimer(unit)) return [];
  const message = `${unit} is active on ${hostNames(on)}, and its job starts after Redis. If the job must run on one node only, add the timer to spec.units and disable it on every node.`;
  return { reason: 'not-connected', message };
};

const checksOf = (program: FoundProgram): readonly ProgramCheck[] =>
  isSingleton(program)
    ? [notInstalled, enabledAtBoot, fixedAddress, onStandby]
    : [runsTwice, notConnected, idleTimer];

/** Reports Redis clients that belong to no system service, such as those in a login session or a container. */
const unitlessPrograms = (hosts: readonly SurveyedHost[]): Finding[] =>
  hosts.flatMap((host) => {
    const processes = clientsOn(host).filter(
      (one) => one.service === undefined && one.container === undefined,
    );
    const messages = [...new Set(processes.map(({ place }) => place))].map(
      (place) =>
        `A program on ${host.name} uses Redis and is no service of the system (${place}). Nobody can move it with the primary. Make it a service, if it must run exactly once.`,
    );
    return [...messages, ...untiedContainers(host)].map((message) => ({ reason: 'no-service', message }));
  });

function externalClients(hosts: readonly SurveyedHost[]): Finding[] {
  const hostAddresses = new Set(hosts.map(({ address }) => address));
  const all = hosts.flatMap(({ redis }) => redis?.clients.filter((at) => !redis.bridged?.includes(at)) ?? []);
  const externalAddresses = [...new Set(all)]
    .filter((at) => !hostAddresses.has(at) && !isLocal(at) && !at.startsWith('/'))
    .sort();
  if (externalAddresses.length === 0) return [];
  const message = `Programs on other machines use this Redis: ${externalAddresses.join(', ')}. They must learn where the primary is after a change.`;
  return [{ reason: 'outside-clients', message }];
}

/**
 * Returns the problems that `understudy adopt` finds with Redis's client programs, such as one that runs on two hosts.
 */
export const programObstacles = (hosts: readonly SurveyedHost[]): readonly WithFix<Finding>[] => [
  ...foundPrograms(hosts).flatMap((program) => checksOf(program).flatMap((check) => check(program, hosts))),
  ...unitlessPrograms(hosts),
  ...externalClients(hosts),
];
