import { isTimer } from '../../crd/spec/unit-spec.ts';
import type { WithFix } from '../doctor/doctor-finding.ts';
import { commandLine } from '../facts/shell-word.ts';
import type { Finding } from '../reasons.ts';
import { type FoundProgram, foundPrograms, isSingleton, serviceOf } from './programs.ts';
import { isLocal, primaryAmong, type SurveyedHost } from './surveyed-host.ts';

type Obstacle = (program: FoundProgram, hosts: readonly SurveyedHost[]) => readonly WithFix<Finding>[];

const names = (hosts: readonly SurveyedHost[]): string => hosts.map(({ name }) => name).join(' and ');

const runsTwice: Obstacle = ({ unit, on, peers }, hosts) => {
  const primary = primaryAmong(hosts);
  const spare = on.find((host) => host !== primary);
  if (peers === undefined || on.length < 2 || spare === undefined) return [];
  return [
    {
      reason: 'runs-twice',
      message: `${unit} runs on ${names(on)} at once. If each machine needs its own, leave it as it is. If it must run exactly once, stop it here, and take it into the group's file, where it stands as a comment.`,
      on: spare.name,
      command: commandLine(['systemctl', 'disable', '--now', unit]),
    },
  ];
};

const notInstalled: Obstacle = (program) =>
  !isSingleton(program)
    ? []
    : program.missingOn.map(({ name }) => ({
        reason: 'not-installed',
        message: `${program.unit} is not installed on ${name}, so it could not run there. Install it as on ${names(program.on)}; do not start it.`,
      }));

const atBoot: Obstacle = (program, hosts) =>
  !isSingleton(program)
    ? []
    : hosts
        .filter(({ units }) => units[program.unit]?.startsAtBoot === true)
        .map(({ name }) => ({
          reason: 'starts-at-boot',
          message: `${program.unit} starts by itself when ${name} boots, also when it runs elsewhere by then. The command does not stop it.`,
          on: name,
          command: commandLine(['systemctl', 'disable', program.unit]),
        }));

const fixedAddress: Obstacle = (program, hosts) => {
  const peer = program.peers?.find((one) => !isLocal(one));
  if (peer === undefined || !isSingleton(program)) return [];
  const there = hosts.find(({ address }) => peer.startsWith(`${address}:`));
  const message = `${program.unit} connects to ${peer}${there === undefined ? '' : `, which stays ${there.name} when another node takes over`}. Let it use 127.0.0.1: it runs beside the primary.`;
  return [{ reason: 'fixed-address', message }];
};

const onStandby: Obstacle = (program, hosts) => {
  const primary = primaryAmong(hosts);
  if (!isSingleton(program) || primary === undefined || program.on.every((host) => host === primary))
    return [];
  const message = `${program.unit} runs on ${names(program.on)}, but ${primary.name} is the primary. The controller would stop it and start it there.`;
  return [{ reason: 'on-standby', message }];
};

const notConnected: Obstacle = ({ unit, on, peers }) => {
  if (peers !== undefined || on.length !== 1 || isTimer(unit)) return [];
  const message = `${unit} runs on ${names(on)} but is not connected to Redis, perhaps because it is still loading. It is not protected until you add it to spec.units.`;
  return [{ reason: 'not-connected', message }];
};

const idleTimer: Obstacle = ({ unit, on, peers }) => {
  if (peers !== undefined || on.length === 0 || !isTimer(unit)) return [];
  const message = `${unit} is active on ${names(on)}, and its job starts after Redis. If the job must run on one node only, add the timer to spec.units and disable it on every node.`;
  return [{ reason: 'not-connected', message }];
};

const obstacles: readonly Obstacle[] = [
  runsTwice,
  notInstalled,
  atBoot,
  fixedAddress,
  onStandby,
  notConnected,
  idleTimer,
];

/** Reports Redis clients that belong to no system service, such as those in a login session or a container. */
const unitlessPrograms = (hosts: readonly SurveyedHost[]): Finding[] =>
  hosts.flatMap(({ name, programs }) =>
    [
      ...new Set(programs.filter((program) => serviceOf(program) === undefined).map(({ place }) => place)),
    ].map((place) => ({
      reason: 'no-service',
      message: `A program on ${name} uses Redis and is no service of the system (${place}). Nobody can move it with the primary. Make it a service, if it must run exactly once.`,
    })),
  );

function externalClients(hosts: readonly SurveyedHost[]): Finding[] {
  const inside = new Set(hosts.map(({ address }) => address));
  const all = hosts.flatMap(({ redis }) => redis?.clients ?? []);
  const outside = [...new Set(all)]
    .filter((at) => !inside.has(at) && !isLocal(at) && !at.startsWith('/'))
    .sort();
  if (outside.length === 0) return [];
  const message = `Programs on other machines use this Redis: ${outside.join(', ')}. They must learn where the primary is after a change.`;
  return [{ reason: 'outside-clients', message }];
}

/** Returns the problems that `understudy adopt` finds with Redis's client programs, such as one that runs on two hosts. */
export const programObstacles = (hosts: readonly SurveyedHost[]): readonly WithFix<Finding>[] => [
  ...foundPrograms(hosts).flatMap((program) => obstacles.flatMap((check) => check(program, hosts))),
  ...unitlessPrograms(hosts),
  ...externalClients(hosts),
];
