import { withoutRemoved } from '../../../../reconcilers/facts/members.ts';
import type { GroupAccess, GroupChoice, ListedDocument } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { type GroupHealth, healthOf, isReady, recordedHealth } from '../../../serve/render/conditions.ts';
import { downtimeOf } from '../../../serve/render/downtime.ts';
import type { GroupDocument, GroupView, LastRecord } from '../../../serve/render/group-view.ts';
import { bannerOf } from '../../../serve/render/headline.ts';
import { type Detail, type Page, recordText, statusText } from '../../../serve/render/status-text.ts';
import { listDocuments, openGroup } from '../../access/open-group.ts';
import { HiddenNodesError, reliableProbe } from '../../operations/probe.ts';
import { ExitCode, exitCodeOf } from '../exit-code.ts';
import { type CommandOutcome, type OutputOptions, printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

/**
 * Prints the state of a group. Exit code 0 when it is ready, else 1. When the nodes cannot be checked (a
 * mistake in the file, a secret that cannot be read), the recorded status is shown above the problem.
 */
export async function statusCommand(
  terminal: Terminal,
  options: GroupChoice & OutputOptions & Detail,
): Promise<ExitCode> {
  let access: GroupAccess | undefined;
  try {
    access = await openGroup(options);
    const { code, text, document } = probeReport(await reliableProbe(access), terminal, options);
    terminal.out(options.json === true ? `${JSON.stringify(document)}\n` : text);
    return code;
  } catch (error) {
    const report = await recordReport(options, access, error, terminal);
    if (report.text === '') throw error;
    if (options.json !== true) terminal.out(report.text);
    return printOutcome(terminal, options, { ...report, text: report.error?.message ?? '' });
  } finally {
    access?.close();
  }
}

/** What `status` shows, once or with --watch. */
interface StatusReport extends CommandOutcome {
  /** Why the nodes were not probed. `text` then shows the recorded status, and is empty if there is none. */
  readonly error?: UnderstudyError;
}

const healthExitCode = (health: GroupHealth): ExitCode => (isReady(health) ? ExitCode.done : ExitCode.failed);

export function probeReport(view: GroupView, page: Page, detail: Detail = {}): StatusReport {
  const { document, controllerRunning, recorded: status, recordProblem, leader, situation, decision } = view;
  const health = healthOf(view);
  const nodes = (decision.status.nodes ?? []).map((node) => {
    const observed = situation.observation.nodes.find((one) => one.name === node.name);
    return { ...node, redis: observed?.redis.state, host: observed?.host.state };
  });
  const { current: currentPrimary, analysis } = decision.verdict;
  return {
    code: healthExitCode(health),
    text: statusText(view, page, detail),
    document: {
      ...groupDocument(document, { controllerRunning, status }, health),
      recordProblem,
      leader,
      worstDowntime: downtimeOf(view, health),
      observation: { currentPrimary, analysis, conditions: health.conditions, nodes },
    },
  };
}

/**
 * Reports recorded status after a failed probe, or rethrows an unexpected error. No `access`: the group did not open.
 */
export async function recordReport(
  choice: GroupChoice & Detail,
  access: GroupAccess | undefined,
  error: unknown,
  page: Page,
): Promise<StatusReport> {
  if (!(error instanceof UnderstudyError)) throw error;
  const sources = access === undefined ? await invalidDocuments(choice) : [access];
  const allRecords = await Promise.all(sources.map(lastRecord)).catch(() => []);
  const records = allRecords.filter(({ status }) => status.conditions !== undefined);
  const now = Date.now();
  const options = {
    verbose: choice.verbose,
    why: error instanceof HiddenNodesError ? error.message : undefined,
  };
  const text = records.map((record) => `${recordText(record, now, page, options)}\n`).join('');
  const [record] = records;
  // Recorded status decides the exit code if the controller is remote, or reaches nodes that this command cannot.
  if (access && record && (access.isRemote === true || error instanceof HiddenNodesError)) {
    const health = recordedHealth(record, now);
    const document = { ...groupDocument(access, record, health), probeProblem: error.message };
    return { code: healthExitCode(health), text, document, error };
  }
  const document = {
    outcome: 'error',
    reason: error.code,
    message: error.message,
    records: records.map(({ location: file, controllerRunning, status }) => ({
      file,
      controllerRunning,
      status,
    })),
  };
  return { code: exitCodeOf(error.code), text, document, error };
}

function groupDocument(
  { group, location }: GroupDocument,
  { controllerRunning, status }: Pick<LastRecord, 'controllerRunning' | 'status'>,
  health: GroupHealth,
): object {
  const { primary, paused, nodes, units } = withoutRemoved(group).spec;
  return {
    group: group.metadata.name,
    file: location,
    ready: isReady(health),
    headline: bannerOf(health, group.spec).message,
    findings: health.findings,
    controllerRunning,
    spec: { primary, paused, nodes: nodes.map(({ name }) => name), units: units.map(({ name }) => name) },
    // The timeline has its own command.
    status: { ...status, events: undefined },
  };
}

async function invalidDocuments(choice: GroupChoice): Promise<readonly ListedDocument[]> {
  const { documents } = await listDocuments(choice).catch(() => ({ documents: [] }));
  return documents.filter(({ parsed }) => !parsed.ok);
}

export async function lastRecord(source: Omit<ListedDocument, 'parsed'>): Promise<LastRecord> {
  const [controllerRunning, { status }] = await Promise.all([source.isControllerRunning(), source.record()]);
  const { location, commandOptions, controllerAdvice } = source;
  return { location, commandOptions, controllerAdvice, controllerRunning, status };
}
