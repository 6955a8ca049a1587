import { setTimeout as delay } from 'node:timers/promises';
import type { ReportedFinding } from '../../../../crd/status/finding-status.ts';
import type { Status } from '../../../../crd/status.ts';
import { isFenceFault } from '../../../../reconcilers/doctor/fence-checks.ts';
import { derive, withMemory } from '../../../../reconcilers/facts/derive.ts';
import type { CheckView } from '../../../../reconcilers/facts/observation.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { unitLog } from '../../../../reconcilers/facts/programs/unit-failures.ts';
import { toReportedFinding } from '../../../../reconcilers/findings/reported.ts';
import { noteProbe } from '../../../../reconcilers/note-probe.ts';
import { unreadyReasons } from '../../../../reconcilers/primary/standby-readiness.ts';
import { type Advice, Reason } from '../../../../reconcilers/reasons.ts';
import { unreadyStandbys } from '../../../../reconcilers/report/standby-findings.ts';
import { checksAndFilesOf } from '../../../loop/pass/pollers/program-poller.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import type { HostPort, RehearsalQuestion, Rehearsed } from '../../../ports/host.ts';
import { type GroupHealth, healthOf, recordedHealth } from '../../../serve/render/conditions.ts';
import type { GroupDocument, GroupView } from '../../../serve/render/group-view.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { HiddenNodesError, reliableProbe } from '../../operations/probe.ts';
import { type CommandOutcome, done, refused } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { untilLoaded } from '../unready-standby.ts';

/** Runs the checks of all programs on the standbys now, and says whether a failover would succeed. */
export async function rehearseCommand(
  terminal: Terminal,
  access: GroupAccess,
  seconds: number,
): Promise<CommandOutcome> {
  const rehearsal = await rehearseStandbys(access, seconds);
  const hasLoaded = !(await access.isControllerRunning()) || (await untilLoaded(terminal, access, seconds));
  const health = await healthAfterChecks(access, rehearsal);
  // A program that was restarted since, as after a deployment, is no reason to fail.
  const findings = health.findings.filter(({ reason }) => !hasLoaded || reason !== Reason.WaitingForPrograms);
  return rehearsalOutcome(access, { ...health, findings }, rehearsal);
}

/** How long (s) to wait for status to drop an obstacle that the checks and this command's probe no longer show. */
const catchUpSeconds = 10;

/** Returns the group's health. If the checks ran, but only the controller reaches some node, status alone is used. */
async function healthAfterChecks(access: GroupAccess, rehearsal: Rehearsal): Promise<GroupHealth> {
  const { results } = rehearsal;
  const view = await reliableProbe(access).catch((error: unknown) => {
    if (!(error instanceof HiddenNodesError) || results.some(({ problem }) => problem !== undefined))
      throw error;
  });
  const probed = view?.decision.status ?? {};
  const mayBeFixed = problemsOf(access, rehearsal).length === 0 && obstaclesIn(probed, true).length === 0;
  if (mayBeFixed && view?.controllerRunning !== false)
    await untilTrue(access, catchUpSeconds, (status) => obstaclesIn(status, false).length === 0);
  const { status } = await access.record();
  if (view === undefined) return recordedHealth({ ...access, controllerRunning: true, status }, Date.now());
  const health = healthOf({ ...view, recorded: status });
  const others = health.findings.filter(({ reason }) => reason !== Reason.FilesDiffer);
  return { ...health, findings: [...others, ...fileFindings(view, rehearsal, others)] };
}

/** Compares the hashes that were just read, since the controller's may be half a minute old. */
function fileFindings(
  { situation, decision }: GroupView,
  { results, model }: Rehearsal,
  known: readonly ReportedFinding[],
): ReportedFinding[] {
  const hashes = results.concat(model ?? []).map(({ node, files = {} }) => [node, { checks: [], files }]);
  const observation = { ...situation.observation, rehearsals: Object.fromEntries(hashes) };
  const probed = derive({ ...situation, observation });
  const group = withMemory(probed, noteProbe(probed));
  const primary = group.nodes.find(({ name }) => name === decision.status.currentPrimary);
  const outdated = known.filter(({ reason }) => reason === Reason.ProgramOutdated);
  return unreadyStandbys({ group, primary }, outdated)
    .filter(({ reason }) => reason === Reason.FilesDiffer)
    .map((found) => toReportedFinding(group.spec, found));
}

const endedByCheck: readonly string[] = [Reason.CheckFailed, Reason.CandidateUnproven];

/** Lists what keeps a failover from succeeding. Ignores `CheckNotRun`, because the checks have just been run. */
function obstaclesIn(health: Partial<GroupHealth> | Status, skipsFailedChecks: boolean): readonly Advice[] {
  const { findings = [], conditions = [] } = health;
  const own = findings.filter(({ condition }) => condition === 'FailoverReady');
  // The finding behind an unmet FailoverReady may be listed under another condition.
  const unmet = conditions.filter(
    ({ type, status, reason }) =>
      type === 'FailoverReady' && status !== 'True' && own.every((one) => one.reason !== reason),
  );
  return [...unmet, ...own].filter(
    ({ reason }) => reason !== Reason.CheckNotRun && !(skipsFailedChecks && endedByCheck.includes(reason)),
  );
}

function problemsOf(document: GroupDocument, { results, model }: Rehearsal): string[] {
  return results.concat(model ?? []).flatMap(({ node, checks, problem }) => [
    ...(problem === undefined ? [] : [`${node}: ${problem}`]),
    ...checks
      .filter(({ state }) => state !== 'passed')
      .map(({ unit, state, log }) => {
        const logText = log === undefined || log.trim() === '' ? '' : ` Its last words: ${log}.`;
        const spec = document.group.spec.nodes.find(({ name }) => name === node);
        return `${node}: ${unit} ${state === 'missing' ? 'is not installed' : 'failed'}.${logText} ${unitLog({ spec }, unit).message}`;
      }),
  ]);
}

export function rehearsalOutcome(
  document: GroupDocument,
  health: GroupHealth,
  rehearsal: Rehearsal,
): CommandOutcome {
  const { results } = rehearsal;
  const own = problemsOf(document, rehearsal);
  const unready = health.findings.filter(({ reason }) => unreadyReasons.includes(reason));
  const problems = [
    ...own,
    ...[...unready, ...obstaclesIn(health, own.length > 0)].map(({ message }) => message),
  ];
  const checks = results.map(({ node, checks: ended }) => ({ node, checks: ended }));
  if (problems.length === 0) {
    const names = results.map(({ node }) => node).join(', ');
    const passed = results.some((result) => result.checks.length > 0)
      ? `every check passed on ${names}.`
      : 'but no program has a check (units[].check), so none was tried.';
    const warnings = health.findings.filter(isFenceFault).map(({ message }) => message);
    const text = [`A failover would succeed now: ${passed}`, ...warnings.map((one) => `Warning: ${one}`)];
    return done(text.join('\n'), { checks, ...(warnings.length > 0 && { warnings }) });
  }
  const retryCommand = operatorCommand(document, 'rehearse');
  const message = problems.join('\n');
  const text = `The standby could not take over.\n${message}\nTo try again, run: ${retryCommand}`;
  return refused(text, { message, checks });
}

const commandTimeoutMs = 500;
const pollMs = 500;

/** The results of the checks on one node. `problem` says why they could not be completed. */
interface Result {
  readonly node: string;
  readonly checks: readonly CheckView[];
  readonly files?: Rehearsed['files'];
  readonly problem?: string;
}

interface Rehearsal {
  readonly results: readonly Result[];
  /** The primary's result, whose files the standbys must match. */
  readonly model: Result | undefined;
}

async function rehearseStandbys(access: GroupAccess, seconds: number): Promise<Rehearsal> {
  const { status } = await access.record();
  const run = async (nodes: readonly GroupNode[]): Promise<Rehearsal> => {
    const standbys = nodes.filter(({ name }) => name !== status.currentPrimary);
    const deadline = performance.now() + seconds * 1000;
    const { epoch = 0 } = status;
    const results = await Promise.all(standbys.map((node) => rehearse(access, node, { epoch, deadline })));
    const primary = nodes.find(({ name }) => name === status.currentPrimary);
    const query = { ...checksAndFilesOf(access.group.spec), checks: [] };
    const model = primary === undefined ? undefined : await filesOn(primary.name, primary.host, query);
    return { results, model };
  };
  return usingNodes(access, run, { status, commandTimeoutMs });
}

async function rehearse(
  { group }: GroupAccess,
  { name: node, host }: GroupNode,
  { epoch, deadline }: { readonly epoch: number; readonly deadline: number },
): Promise<Result> {
  const query = checksAndFilesOf(group.spec);
  if (query.checks.length === 0) return filesOn(node, host, query);
  const startReply = await host?.runChecks(query.checks, epoch);
  if (startReply?.kind !== 'done')
    return { node, checks: [], problem: startReply?.message ?? 'its host cannot be reached.' };
  for (;;) {
    await delay(pollMs);
    const reply = await host?.rehearsal?.(query);
    if (reply?.kind === 'refused') return { node, checks: [], problem: reply.message };
    const checks = reply?.kind === 'done' ? reply.value.checks : [];
    const haveChecksEnded = checks.length > 0 && checks.every(({ state }) => state !== 'running');
    if (haveChecksEnded) return { node, checks, files: reply?.kind === 'done' ? reply.value.files : {} };
    if (performance.now() >= deadline)
      return { node, checks, problem: 'the checks have not ended yet (--timeout).' };
  }
}

async function filesOn(node: string, host: HostPort | undefined, query: RehearsalQuestion): Promise<Result> {
  if (query.files.length === 0) return { node, checks: [] };
  const reply = await host?.rehearsal?.(query);
  if (reply?.kind === 'done') return { node, checks: [], files: reply.value.files };
  return { node, checks: [], problem: reply?.message ?? 'its host cannot be reached.' };
}
