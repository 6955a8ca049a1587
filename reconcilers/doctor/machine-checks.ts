import { runOn } from '../facts/advice.ts';
import { redisUnitOn } from '../facts/observation.ts';
import { installNode } from '../facts/operator-command.ts';
import { isRedisKnownToRun } from '../facts/process-evidence.ts';
import { opensWithoutPassword } from '../facts/redis-command.ts';
import { redisProblem } from '../facts/why-unusable.ts';
import { outdatedScript } from '../findings/node-setup.ts';
import { maxSkewSeconds } from '../primary/standby-readiness.ts';
import type { Finding } from '../reasons.ts';
import type { ExaminedGroup, ExaminedNode } from './examined-group.ts';

type MachineCheck = (node: ExaminedNode, examined: ExaminedGroup) => Finding | false | undefined;

const minFreeDisk = 0.1;

const overcommit: MachineCheck = ({ facts: { name }, machine }) =>
  machine?.overcommitMemory === '0' && {
    reason: 'overcommit-memory',
    message: `The kernel of ${name} may refuse Redis the memory for a snapshot (vm.overcommit_memory 0): then nothing is saved, and no replica gets a copy. Redis recommends 1, which applies to every program there. A container takes the value of its host.`,
  };

const hugePages: MachineCheck = ({ facts: { name }, machine }) =>
  machine?.hugePages?.includes('[always]') && {
    reason: 'huge-pages',
    message: `The kernel of ${name} uses huge pages for everything: Redis takes more memory, and stands still at times while it saves. Redis recommends madvise for transparent_hugepage, which applies to every program there. A container takes the value of its host.`,
  };

/** Reports the controller's clock as wrong if the nodes' clocks agree with each other, but not with it. */
function controllerSkew({ nodes }: ExaminedGroup): Finding | undefined {
  const offsets = nodes.flatMap(({ machine }) => machine?.clockAheadSeconds ?? []);
  const [least, most] = [Math.min(...offsets), Math.max(...offsets)];
  if (offsets.length < 2 || most - least > maxSkewSeconds || Math.max(least, -most) <= maxSkewSeconds)
    return undefined;
  return {
    reason: 'clock',
    message: `The clock of the controller's machine is ${most > 0 ? 'behind' : 'ahead of'} those of the nodes, which agree with each other. Synchronise it.`,
  };
}

const clockSkew: MachineCheck = ({ facts: { name }, machine }, examined) => {
  const ahead = machine?.clockAheadSeconds ?? 0;
  if (Math.abs(ahead) <= maxSkewSeconds || controllerSkew(examined) !== undefined) return undefined;
  return {
    reason: 'clock',
    message: `The clock of ${name} is ${ahead > 0 ? 'ahead' : 'behind'}: its logs, certificates and the times of programs are wrong. Synchronise it while ${name} is a standby, because a primary expires keys by its clock.`,
  };
};

const diskAlmostFull: MachineCheck = ({ facts: { name }, machine }) =>
  (machine?.freeDisk ?? 1) < minFreeDisk && {
    reason: 'disk',
    message: `The disk under Redis's data on ${name} is almost full: soon Redis cannot save, and then refuses writes. The command shows what takes the room.`,
    remedies: [runOn(name, 'sh', '-c', 'du -xhd2 / 2>/dev/null | sort -h | tail -n 20')],
  };

const noHandoverUnit: MachineCheck = ({ facts: { name }, machine }, { group }) =>
  machine?.isScriptCurrent !== undefined &&
  machine.handover !== 'active' &&
  group.spec.switchover.shutdownHoldSeconds > 0 && {
    reason: 'handover-unit',
    message: `Redis on ${name} does not wait for another primary before it stops: a reboot of ${name} could cost writes.`,
    remedies: [installNode(group, name)],
  };

const oldNodeScript: MachineCheck = ({ facts: { name }, machine }, { group }) =>
  machine?.isScriptCurrent === false && outdatedScript(group, name);

/** Reports a reachable host whose examination failed. An unreachable host has a finding of its own. */
const unexamined: MachineCheck = ({ facts: { name, host }, examFailure }) =>
  examFailure !== undefined &&
  host.state === 'answers' && {
    reason: 'not-examined',
    message: `${name} could not be examined, so its kernel, clock, disk and network were not checked: ${examFailure.message}`,
  };

const pendingUpdate: MachineCheck = ({ facts: { name }, machine }) => {
  const { installed, candidate } = machine?.package ?? {};
  if (installed === undefined || installed === candidate || candidate === '(none)') return undefined;
  return {
    reason: 'update',
    message: `An update of Redis waits for ${name} (${candidate}), maybe one that closes a hole. It restarts Redis, so upgrade the standby first. See docs/maintenance.md#upgrade-redis.`,
  };
};

const unreachablePeer: MachineCheck = ({ facts: { name }, machine }, { nodes, group }) => {
  const other = nodes.find(({ facts }) => machine?.cutOffFrom.includes(facts.name));
  if (other === undefined) return undefined;
  const { name: peer, spec, redis, host } = other.facts;
  const fact = `${name} cannot connect to Redis on ${peer}: it could not replicate from there.`;
  const address = spec?.redis.host ?? peer;
  const isRunning = redisUnitOn(host)?.state === 'running' && isRedisKnownToRun(host);
  const isLoopbackOnly = other.settings.bind?.split(' ').every((word) => /^-?(127\.|::1$)/.test(word));
  if (isLoopbackOnly ?? (isRunning && redis.state === 'refused'))
    return {
      reason: 'reach',
      message: `${fact} Redis runs there, but does not seem to listen on ${address}. Add that address to bind in its redis.conf.${group.spec.redis.auth === undefined ? opensWithoutPassword : ''} If bind and port are right, check the firewall of ${peer}.`,
    };
  const cause =
    redis.state === 'silent' || redis.state === 'refused'
      ? `Nor can the controller: ${peer} ${redisProblem(redis)}.`
      : `The controller can, so check the firewalls and the route from ${name} to ${address}.`;
  return { reason: 'reach', message: `${fact} ${cause}` };
};

const disabledAtBoot: MachineCheck = ({ facts: { name, host, spec } }) => {
  const unit = host.state === 'answers' ? host.redisUnit : undefined;
  // The controller starts the Redis of a local host itself.
  if (unit === undefined || unit.enabledAtBoot || spec?.local !== undefined) return undefined;
  return {
    reason: 'redis-at-boot',
    message: `Redis does not start when ${name} boots: after a reboot there is no standby.`,
    remedies: [runOn(name, 'systemctl', 'enable', unit.name)],
  };
};

const checks: readonly MachineCheck[] = [
  unreachablePeer,
  overcommit,
  diskAlmostFull,
  disabledAtBoot,
  noHandoverUnit,
  oldNodeScript,
  unexamined,
  hugePages,
  clockSkew,
  pendingUpdate,
];

/** Runs doctor's checks of each node's machine: network, kernel settings, disk, clock, systemd units and packages. */
export const machineFindings = (examined: ExaminedGroup): Finding[] =>
  examined.nodes
    .flatMap((node): Finding[] =>
      checks
        .flatMap((check) => check(node, examined) || [])
        .map((one) => ({ ...one, subject: node.facts.name })),
    )
    .concat(controllerSkew(examined) ?? []);
