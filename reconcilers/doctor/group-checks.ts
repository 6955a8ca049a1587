import { runOn, theController } from '../facts/advice.ts';
import type { UnitView } from '../facts/observation.ts';
import { installNode } from '../facts/operator-command.ts';
import { redisCommand } from '../facts/redis-command.ts';
import type { DoctorFinding, Patient } from './patient.ts';

export const groupFindings = (patient: Patient): DoctorFinding[] => [
  ...unguardedUnits(patient),
  ...timerFindings(patient),
  ...refusedFindings(patient),
  ...patient.openSecrets.map(
    (file): DoctorFinding => ({
      reason: 'open-secret',
      subject: file,
      severity: 'warning',
      message: `Every user of the controller's machine can read the secret in ${file}.`,
      remedies: [runOn(theController, 'chmod', '600', file)],
    }),
  ),
];

const refusedFindings = ({ group, refusedLogins }: Patient): DoctorFinding[] =>
  group.nodes.flatMap((node) => {
    const who = new Set(refusedLogins.filter((login) => login.node === node.name).map((login) => login.who));
    if (who.size === 0) return [];
    return {
      reason: 'refused-login',
      subject: node.name,
      severity: 'warning',
      message: `Redis on ${node.name} refused the password of ${[...who].join(', ')}: it may be a previous one. Give these programs the current one. The command clears the log of refusals.`,
      remedies: [redisCommand(group.spec, node, ['ACL', 'LOG', 'RESET'])],
    };
  });

const restoreGuard =
  'The command restores its drop-in understudy.conf. If a later drop-in has an empty Assert line, which cancels the guard, delete that line.';

export const unguardedUnits = ({ group }: Pick<Patient, 'group'>): DoctorFinding[] =>
  group.nodes.flatMap(({ name: node, host }) =>
    (host.state === 'answers' ? host.units : [])
      .filter(({ isUnguarded }) => isUnguarded === true)
      .map(({ name }) => ({
        reason: 'unit-unguarded',
        subject: `${node}/${name}`,
        severity: 'warning',
        message: `${name} has no guard on ${node}, so it can be started there while another node is primary. ${restoreGuard}`,
        remedies: [installNode(group, node)],
      })),
  );

/** A timer's job on one node. */
interface Job extends NonNullable<UnitView['job']> {
  readonly timer: UnitView;
  readonly node: string;
}

type JobCheck = (job: Job, patient: Pick<Patient, 'group'>) => DoctorFinding | false | undefined;

const failed: JobCheck = ({ name, failedWith, timer, node }) =>
  failedWith !== undefined &&
  timer.state === 'running' && {
    reason: 'job-failed',
    severity: 'warning',
    message: `The last run of ${name} on ${node} failed (${failedWith}). ${timer.name} starts it again when it is next due. The command shows its log.`,
    remedies: [runOn(node, 'journalctl', '-u', name)],
  };

const atBoot: JobCheck = ({ name, enabledAtBoot, timer, node }) =>
  enabledAtBoot && {
    reason: 'job-at-boot',
    severity: 'warning',
    message: `${name} is enabled at boot on ${node}, but only ${timer.name} on the primary's node should start it.`,
    remedies: [runOn(node, 'systemctl', 'disable', name)],
  };

const unguarded: JobCheck = ({ name, isUnguarded, timer, node }, { group }) =>
  isUnguarded === true &&
  timer.notSetUp !== true && {
    reason: 'job-unguarded',
    severity: 'warning',
    message: `${name}, the job of ${timer.name}, has no guard on ${node}, so it can be started there while another node is primary. ${restoreGuard}`,
    remedies: [installNode(group, node)],
  };

export const timerFindings = ({ group }: Pick<Patient, 'group'>): DoctorFinding[] =>
  group.nodes.flatMap(({ name: node, host }) =>
    (host.state === 'answers' ? host.units : []).flatMap((timer) => {
      const { job } = timer;
      if (job === undefined) return [];
      return [failed, atBoot, unguarded]
        .flatMap((check) => check({ ...job, timer, node }, { group }) || [])
        .map((finding) => ({ ...finding, subject: `${node}/${job.name}` }));
    }),
  );
