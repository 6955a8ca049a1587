import { say } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Returns a finding if a program's rehearsal, a run of its `units[].check` on the standby, failed or cannot be run. */
export function whyNotRehearsed(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { rehearsal } = node.memory;
  if (rehearsal === undefined) return undefined;
  const { checks, problem } = rehearsal;
  if (problem !== undefined) {
    const fact = `The checks on ${node.name} cannot be run.`;
    return worded({ reason: Reason.CheckNotRun, subject: node.name, fact, why: `The reason: ${problem}` });
  }
  for (const { name, check } of group.spec.units) {
    const lastRun = check === undefined ? undefined : checks[check];
    if (lastRun?.state === 'missing') {
      return worded({
        reason: Reason.CheckNotRun,
        fact: `${check} is not installed on ${node.name}, so nobody knows whether ${name} could run there.`,
        step: 'Install it there, or remove units[].check.',
      });
    }
    if (lastRun?.state !== 'failed') continue;
    const fact = `${name} could not run on ${node.name}: ${check ?? ''} failed there.`;
    return worded({
      reason: Reason.CheckFailed,
      fact,
      step: say`To run it again and see its output, run: ${understudy(group, 'rehearse')}`,
    });
  }
  return undefined;
}

/** A deployment reaches the nodes one after the other: a difference counts after this long (ms). */
const deploymentMs = 600_000;

/** Reports files in `units[].sameFiles` that differ from the primary's, or exist nowhere, for over `deploymentMs`. */
export function fileDifferences(
  { nodes, spec, now }: GroupFacts,
  primary: NodeFacts,
): Omit<Finding, 'reason'>[] {
  const paths = [...new Set(spec.units.flatMap(({ sameFiles = [] }) => sameFiles))];
  return paths.flatMap((path) => {
    const onPrimary = primary.memory.rehearsal?.files[path];
    if (onPrimary === undefined) return [];
    const onStandbys = othersThan(nodes, primary).flatMap(({ name, memory }) => {
      const file = memory.rehearsal?.files[path];
      return file === undefined ? [] : [{ name, ...file }];
    });
    const isLasting = ({ since }: { since: number }) => now - Math.max(since, onPrimary.since) > deploymentMs;
    if (onPrimary.digest === null && onStandbys.every(({ digest }) => digest === null))
      return onStandbys.some(isLasting)
        ? [
            worded({
              subject: path,
              fact: `${path} (units[].sameFiles) is on no node.`,
              step: 'Correct the path.',
            }),
          ]
        : [];
    return onStandbys
      .filter((file) => file.digest !== onPrimary.digest && isLasting(file))
      .map(({ name }) =>
        worded({
          subject: `${name}/${path}`,
          fact: `${path} on ${name} is not what ${primary.name} has.`,
          step: `Deploy the same version to ${name}: the programs would start with the other one there.`,
        }),
      );
  });
}
