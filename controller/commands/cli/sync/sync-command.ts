import { setTimeout as delay } from 'node:timers/promises';
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import { commitText, gitOriginOf } from '../../../../crd/git-source.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { changesForSetup, setupAdvice } from '../../../../reconcilers/preview/needed-setup.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import {
  type GroupAccess,
  type GroupChoice,
  type Listing,
  withMethods,
} from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { whileOpen } from '../../../ports/while-open.ts';
import { listDocuments, usingGroup, usingListing } from '../../access/open-group.ts';
import { missingGroup, type SyncResult, syncFinding } from '../../git/source-findings.ts';
import { followStatus } from '../../operations/follow-status.ts';
import { moveStep } from '../../operations/move-verdict.ts';
import { askController } from '../../operations/tasks/ask-controller.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, done, failed, refused, timedOut } from '../outcome.ts';
import type { TimeoutFlags } from '../program-frame.ts';
import type { Terminal } from '../terminal.ts';
import { ProgramWatch, primaryEffect } from './commit-effect.ts';

export interface SyncFlags extends Pick<TimeoutFlags, 'timeout' | 'json'> {
  readonly commit?: string;
  readonly force?: boolean;
  /** For `setup`, which goes on to set up the commit's programs. */
  readonly ignoresPrograms?: boolean;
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
      const before = specsIn(await listDocuments({ ...options, group: undefined }));
      const result = await fetchNow(access, options, say);
      if ('code' in result) return result;
      if (result.kind === 'applied') return followGroups(result, options, say, before);
      const { reason, message } = syncFinding(result, { commandOptions: selectorArgs(access, options) });
      return failed(message, { reason, message, ...('head' in result && result.head) });
    });
  } finally {
    progress.end();
  }
}

function specsIn({ documents }: Listing): ReadonlyMap<string, FailoverGroupSpec> {
  const groups = documents.flatMap(({ parsed }) => (parsed.ok ? parsed.group : []));
  return new Map(groups.map(({ metadata, spec }) => [metadata.name, spec]));
}

/** How long to wait for the first group. A controller without one fetches every few seconds. */
const firstCommitSeconds = 20;

async function firstGroup(options: GroupChoice & SyncFlags, say: Say): Promise<string> {
  const deadline = performance.now() + Math.min(options.timeout, firstCommitSeconds) * 1000;
  do {
    const [name] =
      options.group === undefined ? specsIn(await listDocuments(options)).keys() : [options.group];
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
  before: ReadonlyMap<string, FailoverGroupSpec>,
): Promise<CommandOutcome> {
  const outcomes: (CommandOutcome & { readonly group: string })[] = [];
  const inCommit = new Set(committed);
  await usingListing(options, async (listing) => {
    for (const group of options.group === undefined ? specsIn(listing).keys() : [options.group]) {
      const end = await whileOpen(await listing.open(group), async (access) => {
        if (inCommit.has(group)) return followGroup(access, options, say, before.get(group));
        const { reason, message } = missingGroup(group, (await access.record()).status.source?.path);
        return failed(message, { reason });
      });
      outcomes.push({ ...end, group });
    }
  });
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
 * `before` is the group's spec from before the fetch.
 */
export async function followGroup(
  access: GroupAccess,
  { timeout, ignoresPrograms }: Pick<SyncFlags, 'timeout' | 'ignoresPrograms'>,
  say: Say,
  before: FailoverGroupSpec = access.group.spec,
): Promise<CommandOutcome> {
  let { group } = access;
  const record: GroupAccess['record'] = async () => {
    group = await access.read();
    return access.record();
  };
  const programs = new ProgramWatch();
  let waitsFor = '';
  const end = await followStatus(withMethods(access, { record }), timeout, (status) => {
    const { spec } = group;
    const effect =
      status.source?.commit === gitOriginOf(group)?.commit ? primaryEffect(status, group) : undefined;
    if (effect === undefined) say(moveStep(status, spec.primary) ?? 'waiting for the controller');
    if (effect?.code !== ExitCode.done || spec.paused || ignoresPrograms === true) return effect;
    const trialMs = startsProgram(before, spec) ? spec.switchover.trialSeconds * 1000 : 0;
    const verdict = programs.note(status, trialMs, performance.now());
    if (typeof verdict !== 'string') return verdict === true ? effect : verdict;
    waitsFor = ` (${verdict})`;
    say(verdict);
    return undefined;
  });
  if (typeof end === 'string')
    return timedOut(
      `The commit is stored, but has not taken effect yet${waitsFor}. To watch it, run: ${operatorCommand(access, 'status', '--watch')}`,
      { outcome: end },
    );
  // Status shows a missing setup only where it blocks something already.
  const changes = end.document.needsSetup === true ? [] : changesForSetup(before, group.spec);
  if (changes.length === 0) return end;
  const advice = setupAdvice({ commandOptions: access.commandOptions, spec: group.spec }, changes);
  return { ...end, text: `${end.text}\n${advice}`, document: { ...end.document, needsSetup: true } };
}

/** True if the edit adds a program, or ends its hold. */
const startsProgram = (before: FailoverGroupSpec, after: FailoverGroupSpec): boolean =>
  after.units.some(
    ({ name, hold }) =>
      hold !== true && !before.units.some((unit) => unit.name === name && unit.hold !== true),
  );
