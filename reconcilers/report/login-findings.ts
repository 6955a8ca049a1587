/**
 * Reports Redis and SSH logins that would fail now, although the open connection works. No decision depends on them.
 */

import { say } from '../facts/advice.ts';
import { derive, nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { installNode } from '../facts/operator-command.ts';
import { hostProblem, runningRedisProblem } from '../facts/why-unusable.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

const reason = Reason.NewLoginFails;

export function loginFindings(group: GroupFacts): Finding[] {
  return Object.entries(group.reports.failedLogins ?? {}).flatMap(([name, { redis, host }]) => {
    const findings: Finding[] = [];
    if (redis !== undefined) {
      const problem = runningRedisProblem(redis);
      const fact = `The open connection to Redis on ${name} works, but a new one would not.`;
      const step = 'Fix that before Redis or the controller restarts.';
      findings.push(worded({ reason, subject: `${name}/redis`, fact, why: `${name} ${problem}.`, step }));
    }
    if (host !== undefined) {
      const isByInstall = host.state === 'unusable' && (host.refusesKey === true || host.isOutdated === true);
      findings.push(
        worded({
          reason,
          subject: `${name}/ssh`,
          fact: `The open SSH connection to ${name} works, but a new one would not.`,
          step: `Fix that before ${name} or the controller restarts.`,
          more: paragraph(
            isByInstall
              ? say`If sshd and the account allow that user, set the login up again: ${installNode(group, name)}`
              : undefined,
            `The reason: ${host.detail ?? hostProblem(name, host)}`,
          ),
        }),
      );
    }
    return findings;
  });
}

/** The facts as they would be if every connection had to be made again. Failover readiness is checked on them too. */
export function afterReconnect(group: GroupFacts): GroupFacts {
  const { failedLogins = {}, ...reports } = group.reports;
  const probes = group.nodes.map(({ name, redis, host, hasController }) => ({
    ...{ name, redis, host, hasController },
    ...failedLogins[name],
  }));
  const { spec, generation, overrides, status, memory, now, wall } = group;
  const observation = { ...reports, nodes: probes };
  const derived = derive({ spec, generation, overrides, status, memory, now, wall, observation });
  const nodes = group.nodes.map((node) =>
    Object.hasOwn(failedLogins, node.name) ? nodeOf(derived, node.name) : node,
  );
  return { ...group, nodes, reports };
}
