import { setTimeout as delay } from 'node:timers/promises';
import { commitText, gitOriginOf } from '../../../../crd/git-source.ts';
import type { Status } from '../../../../crd/status.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { type GroupAccess, type GroupChoice, withMethods } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { listDocuments, usingGroup } from '../../access/open-group.ts';
import { missingGroup, type SyncResult, syncFinding } from '../../git/source-findings.ts';
import { followStatus } from '../../operations/follow-status.ts';
import { askController } from '../../operations/tasks/ask-controller.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, done, failed, refused, timedOut } from '../outcome.ts';
import type { TimeoutFlags } from '../program-frame.ts';
import { moveStep, moveVerdict } from '../switchover/move-verdict.ts';
import type { Terminal } from '../terminal.ts';

export interface SyncFlags extends Pick<TimeoutFlags, 'timeout' | 'json'> {
  readonly commit?: string;
  readonly force?: boolean;
}

type Say = (step: string) => void;

/** Runs `sync`: asks the controller to fetch from Git, and waits until the commit has taken effect in each group. */
export async function syncCommand(
  terminal: Terminal,
  options: GroupChoice & SyncFlags,
): Promise<CommandOutcome> {
  const progress = new LiveProgress(terminal);
  const say: Say = (step) => progress.step(step);
  try {
    // A request is stored on a group, and any group will do.
    const group = await firstGroup(options, say);
    return await usingGroup({ ...options, group }, async (access) => {
      const result = await fetchNow(access, options, say);
      if ('code' in result) return result;
      if (result.kind === 'applied') return followGroups(result, options, say);
      const { reason, message } = syncFinding(result, { commandOptions: selectorArgs(access, options) });
      return failed(message, { reason, message, ...('head' in result && result.head) });
    });
  } finally {
    progress.end();
  }
}

async function groupNames(choice: GroupChoice): Promise<string[]> {
  if (choice.group !== undefined) return [choice.group];
  const { documents } = await listDocuments(choice);
  return documents.flatMap(({ parsed }) => (parsed.ok ? parsed.group.metadata.name : []));
}

/** How long to wait for the first group. A controller without one fetches every few seconds. */
const firstCommitSeconds = 20;

async function firstGroup(options: GroupChoice & SyncFlags, say: Say): Promise<string> {
  const deadline = performance.now() + Math.min(options.timeout, firstCommitSeconds) * 1000;
  do {
    const [name] = await groupNames(options);
    if (name !== undefined) return name;
    say('waiting for the first good commit');
    await delay(500);
  } while (performance.now() < deadline);
  throw new UnderstudyError(
    'GroupInvalid',
    'There is no valid group yet. If the controller follows a repository, its log says why no commit was accepted.',
  );
}

/** Returns the CLI arguments that select all groups of this command, not only the group that stored the request. */
function selectorArgs(
  { commandOptions: args = [] }: GroupAccess,
  { file, group }: GroupChoice,
): readonly string[] {
  if (group !== undefined) return args;
  if (args[0] === '--file') return ['--file', file];
  return args.filter((word, at) => word !== '--group' && args[at - 1] !== '--group');
}

async function fetchNow(
  access: GroupAccess,
  { commit, force }: SyncFlags,
  say: Say,
): Promise<SyncResult | CommandOutcome> {
  say('fetching');
  const answer = (await access.isControllerRunning())
    ? await askController(access, { kind: 'sync', commit, force }, { say })
    : { notTaken: access.controllerAdvice.absent };
  if ('value' in answer) return answer.value as SyncResult;
  const message = `${answer.notTaken}, so nothing was fetched. ${access.controllerAdvice.start.message}`;
  return refused(message, { reason: Reason.NoController, message });
}

async function followGroups(
  { head, groups: committed, warnings = [] }: Extract<SyncResult, { kind: 'applied' }>,
  options: GroupChoice & SyncFlags,
  say: Say,
): Promise<CommandOutcome> {
  const outcomes: (CommandOutcome & { readonly group: string })[] = [];
  for (const group of await groupNames(options)) {
    const end = await usingGroup({ ...options, group }, async (access) => {
      if (committed.includes(group)) return followGroup(access, options.timeout, say);
      const { reason, message } = missingGroup(group, (await access.record()).status.source?.path);
      return failed(message, { reason });
    });
    outcomes.push({ ...end, group });
  }
  const firstFailure = outcomes.find(({ code }) => code !== ExitCode.done) ?? done('');
  return {
    code: firstFailure.code,
    text: [
      `Fetched ${commitText(head)}.`,
      ...warnings,
      ...outcomes.map(({ group, text }) => `${group}: ${text}`),
    ].join('\n'),
    document: {
      ...firstFailure.document,
      ...head,
      ...(warnings.length > 0 && { warnings }),
      groups: outcomes.map(({ group, text, document }) => ({ group, ...document, message: text })),
    },
  };
}

/**
 * Waits for the commit to take effect. Rereads the group on every change: a later commit or command may overtake it.
 */
export async function followGroup(access: GroupAccess, seconds: number, say: Say): Promise<CommandOutcome> {
  let { group } = access;
  const record: GroupAccess['record'] = async () => {
    group = await access.read();
    return access.record();
  };
  const end = await followStatus(withMethods(access, { record }), seconds, (status) => {
    say(moveStep(status, group.spec.primary) ?? 'waiting for the controller');
    return status.source?.commit === gitOriginOf(group)?.commit ? effectOf(status, group.spec) : undefined;
  });
  if (typeof end !== 'string') return end;
  return timedOut(
    `The commit is stored, but has not taken effect yet. To watch it, run: ${operatorCommand(access, 'status', '--watch')}`,
    { outcome: end },
  );
}

/** The commit's outcome for a group, or undefined while the primary moves. */
function effectOf(
  status: Status,
  { primary, paused }: GroupAccess['group']['spec'],
): CommandOutcome | undefined {
  const { findings = [], currentPrimary, lastRequestedPrimary, transition, failedAttempt } = status;
  const unconnected = findings.find(({ reason }) => reason === Reason.Unconnected);
  if (unconnected !== undefined) return failed(unconnected.message, { reason: unconnected.reason });
  const notes = findings
    .filter(({ reason }) => reason === Reason.DiffersFromGit)
    .map(({ message }) => message);
  const inForce = (text: string): CommandOutcome => done([text, ...notes].join('\n'));
  if (paused) return inForce('In force. The group is paused, so nothing changes until it resumes.');
  if (lastRequestedPrimary === primary && transition === undefined && failedAttempt?.to !== primary)
    return inForce(`In force. ${currentPrimary} is primary.`);
  const verdict = moveVerdict({ epoch: status.epoch ?? 0 }, status, primary);
  if (verdict === undefined || verdict.kind === 'done')
    return verdict && inForce(`In force. ${primary} is primary.`);
  const { kind, reason, message } = verdict;
  const text = `${primary} has not become primary${kind === 'refused' ? ', but will as soon as it can' : ''}. ${message}`;
  return (kind === 'refused' ? refused : failed)(text, { outcome: kind, reason });
}
