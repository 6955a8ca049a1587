import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { gitOriginOf } from '../../../../crd/git-source.ts';
import { isBlockedOnlyBy, isStandbyReady, isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { fenceFaults } from '../../../../reconcilers/facts/power-fence.ts';
import { hasTrait } from '../../../../reconcilers/plan/action-order.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { GroupAccess, GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import type { GroupView } from '../../../serve/render/group-view.ts';
import { isRoutinePlan, planText } from '../../../serve/render/plan-text.ts';
import { usingGroup } from '../../access/open-group.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { probeBeforeChange } from '../../operations/probe.ts';
import { retryLogins } from '../../operations/retry-logins.ts';
import { confirmed } from '../confirmed.ts';
import { diagnose, doctorText } from '../doctor/doctor-command.ts';
import { ExitCode } from '../exit-code.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';
import { asResumed } from '../status/plan-command.ts';
import type { Session } from './admin-logins.ts';
import type { AofProposal } from './aof-proposal.ts';
import { withAdvice } from './changes.ts';
import type { StorePlan } from './database/store-plan.ts';
import { askOperator, offerFenceDrills, runStep } from './fence-drills.ts';
import { awaitSource } from './git/git-plan.ts';
import { awaitHandOver, type NodeRemovals, refuseIfReplicating } from './removed-nodes.ts';
import { choiceOf } from './service-group.ts';
import { type SetupRecord, writeRecord } from './setup-record.ts';

/**
 * Ends a setup: waits for the controller, resumes a new group, waits until a failover would succeed, and runs `doctor`.
 * Returns undefined if setup must run again, because the spec has changed or a removed primary has handed over.
 */
export function activate(
  session: Session,
  { after: found, settle }: StorePlan,
  record: SetupRecord,
  { needed }: NodeRemovals,
  { coversPrograms, aof }: { readonly coversPrograms: boolean; readonly aof: AofProposal },
): Promise<CommandOutcome | undefined> {
  const { group } = found;
  const choice = choiceOf(found);
  return usingGroup(choice, async (access) => {
    await retryLogins(access);
    await settle();
    await awaitController(access);
    const syncFailure = await awaitSource(session, access, choice);
    if (syncFailure !== undefined) return syncFailure;
    if (!isDeepStrictEqual(installedFields(await access.read()), installedFields(group))) return undefined;
    const advice = await aof.apply(access);
    if (record.isUnfinished) {
      const staysPaused = session.flags.paused === true || gitOriginOf(await access.read())?.committed.paused;
      const paused = staysPaused ? undefined : await resumeAfterPlan(session, access);
      if (paused !== undefined) return paused;
      await writeRecord(group.metadata.name, { ...record, isUnfinished: false });
    }
    // `needed`: nodes that have left the spec, but stay in the group until another node is primary.
    if (needed.length > 0) return awaitHandOver(session, access);
    const outcome =
      (await refuseIfReplicating(access, record)) ??
      (await awaitFailoverReady(session, access, coversPrograms));
    return withAdvice(await runFinalChecks(session, choice, outcome), advice);
  });
}

/** Runs doctor. Its findings do not fail the setup: a fence over SSH works only once the new key is authorized. */
function runFinalChecks(
  { terminal, flags }: Session,
  choice: GroupChoice,
  outcome: CommandOutcome,
): Promise<CommandOutcome> {
  return usingGroup(choice, async (access) => {
    const { group, commandOptions } = access;
    terminal.out('Running the final checks.\n');
    const { result } = await diagnose(terminal, access);
    const shown = flags.verbose === true ? result : { ...result, notes: [], acknowledged: [] };
    if (flags.verbose === true || result.ailments.length > 0)
      terminal.out(doctorText(group.metadata.name, shown, terminal));
    if (outcome.code !== ExitCode.done || group.spec.paused) return outcome;
    return offerFenceDrills(outcome, {
      spec: group.spec,
      commandOptions,
      status: (await access.record()).status,
      found: [...result.ailments, ...result.acknowledged],
      agrees: askOperator(terminal, flags),
      run: runStep(terminal, choice),
    });
  });
}

const installedFields = ({ spec }: FailoverGroup): unknown[] => [
  spec.nodes,
  spec.units,
  spec.address,
  spec.ssh,
];

const startSeconds = 60;
const probeAttempts = 5;
const readySeconds = 90;
/** An obstacle is shown only after this long (ms): until then it may be one that this setup has just removed. */
const quietMs = 10_000;

async function awaitController(access: GroupAccess): Promise<void> {
  const deadline = performance.now() + startSeconds * 1_000;
  while (!(await access.isControllerRunning())) {
    if (performance.now() > deadline)
      throw new UnderstudyError(
        'Interrupted',
        `The service has not loaded the group after ${startSeconds} s. Check: journalctl -u understudy -n 20`,
      );
    await delay(200);
  }
}

const unreachableIn = ({ situation }: GroupView): string[] =>
  situation.observation.nodes
    .filter(({ redis, host }) => redis.state !== 'answers' || host.state !== 'answers')
    .map(({ name }) => name);

/**
 * Probes until all nodes answer or the attempts run out, because a plan omits the programs of a node that timed out.
 */
async function completeProbe(access: GroupAccess): Promise<GroupView> {
  for (let attempt = 1; ; attempt += 1) {
    const view = await probeBeforeChange(access);
    if (unreachableIn(view).length === 0 || attempt === probeAttempts) return view;
    await delay(1_000);
  }
}

/** Resumes the group, and first shows a plan that is not routine. Returns the outcome if it stays paused. */
async function resumeAfterPlan(
  { terminal, flags }: Session,
  access: GroupAccess,
): Promise<CommandOutcome | undefined> {
  const probed = asResumed(await completeProbe(access));
  const view = {
    ...probed,
    situation: { ...probed.situation, spec: { ...probed.situation.spec, paused: false } },
  };
  const unreachable = unreachableIn(view);
  // The operator has already agreed to a routine plan, as a line of the summary.
  const isShown = flags.verbose === true || unreachable.length > 0 || !isRoutinePlan(view);
  if (isShown) terminal.out(`\n${planText(view, terminal)}\n`);
  const stayPaused = (why: string): CommandOutcome => {
    const message = `The group is installed but stays paused, because ${why}. Repeat the setup, or carry out the plan as it is: ${operatorCommand(access, 'resume')}`;
    return refused(message, { outcome: 'paused', message });
  };
  if (unreachable.length > 0)
    return stayPaused(`the plan is incomplete: Redis or SSH is unreachable on ${unreachable.join(', ')}`);
  if (view.decision.actions.some((action) => hasTrait(action, 'disruptive')))
    return stayPaused('this plan stops a program or moves the primary');
  if (
    isShown &&
    flags.yes !== true &&
    !(await confirmed(terminal, 'The controller will carry out this plan.', 'resume the group'))
  )
    return stayPaused('the plan was not confirmed');
  await access.editSpec({ paused: false });
  return undefined;
}

const strayReasons: readonly string[] = [Reason.ProgramNotListed, Reason.StandbyGetsWrites];

async function awaitFailoverReady(
  { terminal }: Session,
  access: GroupAccess,
  coversPrograms: boolean,
): Promise<CommandOutcome> {
  const { metadata, spec } = await access.read();
  if (spec.paused) {
    const text = `${metadata.name} is up to date, and stays paused. To resume it, run: ${operatorCommand(access, 'resume')}`;
    return done(text, { outcome: 'paused' });
  }
  terminal.err(
    `Waiting up to ${readySeconds} s until a failover would succeed. Ctrl-C ends only the wait.\n`,
  );
  const showFrom = performance.now() + quietMs;
  const shownReasons = new Set<string>();
  const isDone = await untilTrue(access, readySeconds, (status) => {
    const unmet = status.conditions?.find(
      (one) => ['Ready', 'FailoverReady'].includes(one.type) && one.status !== 'True',
    );
    const isDue = performance.now() >= showFrom;
    if (unmet !== undefined && isDue && !isTrue(status, 'Paused') && !shownReasons.has(unmet.reason)) {
      shownReasons.add(unmet.reason);
      terminal.err(`      ${unmet.message}\n`);
    }
    const listsAllNodes = spec.nodes.every(({ name }) => status.nodes?.some((node) => node.name === name));
    return (
      listsAllNodes &&
      !isTrue(status, 'Paused') &&
      isTrue(status, 'Ready') &&
      (isStandbyReady(spec, status) ||
        // Only the operator can end this, and the outcome has the step.
        isBlockedOnlyBy(status, [Reason.ContainerUnclear]) ||
        // Without a lease, only a fence can complete the protection, and its key may be authorized after the setup.
        (spec.failover.leaseSeconds === 0 && isBlockedOnlyBy(status, Object.values(fenceFaults))))
    );
  });
  if (!isDone) {
    const message = `${metadata.name} is installed, but not protected yet. To follow it, run: ${operatorCommand(access, 'status', '--watch')}`;
    return timedOut(message, { message });
  }
  const { status } = await access.record();
  const { currentPrimary: primary, findings = [] } = status;
  const unlisted = findings.filter((one) => strayReasons.includes(one.reason) && one.acknowledged !== true);
  if (!coversPrograms || unlisted.length > 0) {
    const text = `${metadata.name} is installed, and ${primary} is primary. But its programs need attention:`;
    return withAdvice(done(text, { primary }), unlisted.map(({ message }) => message).join('\n'));
  }
  const scope = isTrue(status, 'FailoverReady') ? '' : ' against a crash of Redis only';
  const standby = spec.nodes.find(({ name }) => name !== primary)?.name;
  const text = `${metadata.name} is protected${scope}, and ${primary} is primary. To try it, run: ${operatorCommand(access, 'switchover', standby ?? 'NODE')}`;
  return done(text, { primary });
}
