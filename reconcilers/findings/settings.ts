/** Reports config files that CONFIG REWRITE has not updated, and values of `spec.redis.config` that are not applied. */

import { writeRemedy } from '../facts/causes/file-errors.ts';
import { conditionOf } from '../facts/condition-of.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { Unwritable } from '../facts/memory.ts';
import { type Wording, worded } from '../facts/wording.ts';
import { withheldChanges } from '../plan/settings/costly-settings.ts';
import { whyNoAof } from '../plan/settings/first-aof.ts';
import { type Finding, Reason } from '../reasons.ts';
import { carriedOver, type Pass } from './reported.ts';

/** Returns why the node's config file is outdated, so that Redis would restart in an old role. */
export function whyNotWritten(node: NodeFacts, status: GroupFacts['status']): Finding | undefined {
  const { unwritable, saved } = node.memory;
  if (unwritable !== undefined)
    return worded({ reason: Reason.ConfigFileNotWritten, ...notWrittenAdvice(node, unwritable) });
  // A new controller has not tried to save the file yet, so it repeats the previous controller's finding.
  if (saved === true || status.configNotSaved?.includes(node.name) !== true) return undefined;
  const reason = Reason.ConfigFileNotWritten;
  return carriedOver(status, node.name, reason, `${node.name}'s config file is not written.`);
}

const retryNote = 'The controller tries again by itself, at least every 5 minutes.';

function notWrittenAdvice(
  { name: node, data, host }: NodeFacts,
  { message, errno, includedFile, isSkipped, isHostBack }: Unwritable,
): Wording {
  if (isSkipped === true && isHostBack === true && host.state === 'answers')
    return {
      fact: `${node}'s role and settings are not saved yet, so after a restart Redis would have its old ones.`,
      why: 'Its host answers again, and the controller saves them as soon as its Redis has its role.',
    };
  if (isSkipped === true) {
    const fact = `The controller does not rewrite ${node}'s config file, so after a restart Redis would have its old role and settings.`;
    return { fact, why: message, more: retryNote };
  }
  const file = data?.configFile;
  if (includedFile !== undefined)
    return {
      fact: `${node}'s Redis reads '${message}' from ${includedFile}, which its config file includes.`,
      why: 'After a restart it would have that role again, and newer data could be overwritten.',
      step: 'Delete that line: the config file itself keeps the role.',
      more: retryNote,
    };
  const why = 'After a restart it would have its old role again, and newer data could be overwritten.';
  if (data !== undefined && file === undefined) {
    const step = 'Start it without replicaof, and with a redis.conf in a folder that it may write.';
    return { fact: `${node}'s Redis was started without a config file.`, why, step };
  }
  const ifDenied = 'Redis needs its config file in a folder of its own, and must be able to write both.';
  const fact = `${node}'s Redis cannot write its config file${file === undefined ? '' : ` ${file}`} (${message}).`;
  return { fact, why: `${why} ${retryNote}`, step: writeRemedy(errno, ifDenied) };
}

/**
 * Reports the values of `spec.redis.config` that the controller does not apply, because of what Redis would then do.
 */
export function withheldSettings(group: GroupFacts): Finding[] {
  const { status, nodes } = group;
  const reason = Reason.SettingWithheld;
  return nodes.flatMap((node): Finding[] => {
    // An unreachable node keeps its findings.
    if (node.data === undefined)
      return (status.findings ?? [])
        .filter((one) => one.reason === reason && one.subject?.startsWith(`${node.name}/`))
        .map((one) => ({ ...one, reason }));
    const costly = withheldChanges(group, node).map(({ name, shown, wanted, cost }) =>
      worded({
        reason,
        subject: `${node.name}/${name}`,
        fact: `${name} is "${shown}" on ${node.name}.`,
        why: `The controller does not apply the spec's "${wanted}", because Redis would ${cost.effect}.`,
        step: `To keep the value, set spec.redis.config.${name} to it.`,
        more: 'A later edit of it is applied, whatever it costs.',
      }),
    );
    const advice = whyNoAof(group, node);
    if (advice === undefined) return costly;
    const fact = `${node.name} has no AOF yet, so a power cut would cost its writes since the last snapshot.`;
    return [...costly, worded({ reason, subject: `${node.name}/appendonly`, fact, ...advice })];
  });
}

/**
 * Keeps a new generation from being Ready until Redis has accepted its settings. Helm and Flux take Ready for success.
 */
export function pendingSetting({ group, plan }: Pass): Finding | undefined {
  const ready = conditionOf(group.status, 'Ready');
  // A Ready that was already reported for this generation is never revoked.
  if (ready?.status === 'True' && ready.observedGeneration === group.generation) return undefined;
  const changes = plan.actions.filter((action) => action.kind === 'applyConfig');
  const untried = Object.entries(group.spec.redis.config).filter(([name, value]) =>
    changes.some(
      ({ node, settings }) =>
        settings[name] === value && group.memory.nodes[node]?.acceptedConfig?.[name]?.wanted !== value,
    ),
  );
  const message = `Redis has yet to accept ${untried.map(([name]) => name).join(', ')} from spec.redis.config.`;
  return untried.length === 0 ? undefined : { reason: Reason.SettingPending, message };
}
