import { runOn } from '../facts/advice.ts';
import { type UnitView, unitsOn } from '../facts/observation.ts';
import type { Finding } from '../reasons.ts';
import type { ExaminedGroup } from './examined-group.ts';

/**
 * Runs doctor's checks for timer jobs that fail or start at boot, rejected client logins and world-readable secrets.
 */
export const groupFindings = (examined: ExaminedGroup): Finding[] => [
  ...timerFindings(examined),
  ...refusedLoginFindings(examined),
  ...examined.openSecrets.map(
    (file): Finding => ({
      reason: 'open-secret',
      subject: file,
      message: `Every user of the controller's machine can read the secret in ${file}. Make it private to the user that the controller runs as: without the secret, there is no failover.`,
    }),
  ),
];

const refusedLoginFindings = ({ group, refusedLogins }: ExaminedGroup): Finding[] =>
  group.nodes.flatMap((node) => {
    const clients = new Set(
      refusedLogins.filter((login) => login.node === node.name).map((login) => login.who),
    );
    if (clients.size === 0) return [];
    return {
      reason: 'refused-login',
      subject: node.name,
      message: `Redis on ${node.name} refused the password of ${[...clients].join(', ')}: it may be a previous one. Give these programs the current one. This report ends 10 minutes after the last refusal.`,
    };
  });

function jobFindings(node: string, { name: timer, state, job }: UnitView): Finding[] {
  if (job === undefined) return [];
  const { name, failedWith, enabledAtBoot } = job;
  const findings: Finding[] = [];
  if (failedWith !== undefined && state === 'running')
    findings.push({
      reason: 'job-failed',
      message: `The last run of ${name} on ${node} failed (${failedWith}). ${timer} starts it again when it is next due. The command shows its log.`,
      remedies: [runOn(node, 'journalctl', '-u', name)],
    });
  if (enabledAtBoot)
    findings.push({
      reason: 'job-at-boot',
      message: `${name} is enabled at boot on ${node}, but only ${timer} on the primary's node should start it.`,
      remedies: [runOn(node, 'systemctl', 'disable', name)],
    });
  return findings.map((finding) => ({ ...finding, subject: `${node}/${name}` }));
}

export const timerFindings = ({ group }: Pick<ExaminedGroup, 'group'>): Finding[] =>
  group.nodes.flatMap(({ name, host }) => unitsOn(host).flatMap((timer) => jobFindings(name, timer)));
