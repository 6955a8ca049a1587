import { withFormerNames } from '../../../crd/former-names.ts';
import { recordedFindings } from '../../../reconcilers/findings/current.ts';
import { openGroup } from '../../access/open-group.ts';
import { reliableLook } from '../../operations/reliable-look.ts';
import type { GroupAccess, GroupChoice } from '../../ports/group-access.ts';
import { findingsOf } from '../../render/conditions.ts';
import { downtimeOf } from '../../render/downtime.ts';
import { headlineText, isReady } from '../../render/headline.ts';
import type { GroupDocument, Look } from '../../render/look.ts';
import type { LastRecord } from '../../render/record-text.ts';
import { statusText } from '../../render/status-text.ts';
import type { ExitCode as Code } from '../exit-code.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { recordReport, recordsText } from './record-report.ts';

/**
 * Prints the state of a group. Exit code 0 when it is ready, else 1. When the nodes cannot be checked (a mistake in the
 * file, a secret that cannot be read), the recorded status is shown above the problem.
 */
export async function statusCommand(terminal: Terminal, options: GroupChoice & OutputOptions): Promise<Code> {
  let access: GroupAccess | undefined;
  try {
    access = await openGroup(options);
    return printLook(terminal, options, await reliableLook(access));
  } catch (error) {
    const report = await recordReport(options, access, error);
    if (report.records.length === 0) throw error;
    const { code, answer } = report;
    const { code: reason, message } = report.error;
    if (options.json !== true) terminal.out(recordsText(report, terminal));
    const records = report.records.map(({ location: file, controllerRunning, status }) => ({
      file,
      controllerRunning,
      status,
    }));
    const document =
      access === undefined || answer === undefined
        ? { outcome: 'error', reason, message, records }
        : { ...recordDocument(access, answer), ready: code === ExitCode.done, probeProblem: message };
    return printOutcome(terminal, options, { code, text: message, document });
  } finally {
    access?.close();
  }
}

function recordDocument(
  { group, location }: GroupDocument,
  { controllerRunning, status }: Pick<LastRecord, 'controllerRunning' | 'status'>,
): object {
  const { primary, paused, nodes, units } = group.spec;
  return {
    group: group.metadata.name,
    file: location,
    headline: status.conditions?.find(({ type }) => type === 'Ready')?.message,
    findings: recordedFindings(status, Date.now()),
    controllerRunning,
    spec: { primary, paused, nodes: nodes.map(({ name }) => name), units: units.map(({ name }) => name) },
    // The timeline has its own command.
    status: withFormerNames({ ...status, events: undefined }),
  };
}

function printLook(terminal: Terminal, options: OutputOptions, look: Look): Code {
  if (options.json === true) terminal.out(`${JSON.stringify(statusDocument(look))}\n`);
  else terminal.out(statusText(look, terminal));
  return isReady(look) ? ExitCode.done : ExitCode.failed;
}

function statusDocument(look: Look): object {
  const { document, controllerRunning, recorded, recordProblem, situation, decision } = look;
  return {
    ...recordDocument(document, { controllerRunning, status: recorded }),
    ready: isReady(look),
    headline: headlineText(look),
    findings: findingsOf(look),
    recordProblem,
    leader: look.leader,
    worstDowntime: downtimeOf(look),
    observation: {
      currentPrimary: decision.verdict.current,
      analysis: decision.verdict.analysis,
      conditions: decision.status.conditions,
      nodes: (decision.status.nodes ?? []).map((node) => {
        const seen = situation.observation.nodes.find((one) => one.name === node.name);
        return { ...node, redis: seen?.redis.state, host: seen?.host.state };
      }),
    },
  };
}
