import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { SecretSource } from '../../../crd/failover-group.ts';
import { gitOriginOf } from '../../../crd/git-source.ts';
import { isStandbyReady, isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import { hasTrait } from '../../../reconcilers/plan/action-order.ts';
import { implicitSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import { withGroup } from '../../access/open-group.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { lookBeforeChange } from '../../operations/look.ts';
import { type SurveyTerms, settingsAt } from '../../operations/survey/survey.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Look } from '../../render/look.ts';
import { planText } from '../../render/plan-text.ts';
import { confirmed } from '../confirmed.ts';
import { doctorCommand } from '../doctor/doctor-command.ts';
import { ExitCode } from '../exit-code.ts';
import { type CommandOutcome, done, printOutcome, timedOut } from '../outcome.ts';
import { asResumed } from '../status/plan-command.ts';
import type { Terminal } from '../terminal.ts';
import { type AdminLogin, destinationOf, logIn, type Session, withSession } from './admin-logins.ts';
import {
  applyChanges,
  type Change,
  changeDocuments,
  review,
  type SetupFlags,
  textTerminal,
  thisMachine,
} from './changes.ts';
import { type StorePlan, storePlan } from './database/store-plan.ts';
import { awaitSource, type GitPlan, gitPlan } from './git/git-plan.ts';
import { secretsFolder } from './local-files.ts';
import { type DraftedGroup, newGroup, surveyTerms } from './new-group.ts';
import { inspectNodes, type NodeState, needsInstallation, nodeChanges } from './node-changes.ts';
import { hostKeyChanges, keyChanges, passwordChanges } from './secret-changes.ts';
import { checkMachine } from './service.ts';
import { choiceOf, groupOfHosts, logInToNodes, secretFile, unfinishedTeardown } from './service-group.ts';
import { emptyRecord, readRecord, recordFile, type SetupRecord, writeRecord } from './setup-record.ts';

/** Compares the machines with what the group needs, lists the differences, asks, and applies them. */
export async function setupCommand(
  terminal: Terminal,
  places: readonly string[],
  flags: SetupFlags,
): Promise<ExitCode> {
  const destinations = await Promise.all([...new Set(places)].map((place) => destinationOf(place)));
  checkMachine();
  if (unfinishedTeardown() !== undefined)
    throw new UnderstudyError(
      'EditFailed',
      'A teardown was interrupted. Finish it first: understudy teardown',
    );
  const existing = await groupOfHosts(destinations, flags);
  if (existing === undefined && flags.fileMode === true)
    throw new UnderstudyError(
      'BadUsage',
      'There is no group to move. Name its database with --database-from FILE.',
    );
  if (existing === undefined && destinations.length < 2)
    throw new UnderstudyError(
      'BadUsage',
      'Name the primary and at least one standby: understudy setup HOST HOST',
    );
  terminal.err('Inspecting the hosts.\n');
  const outcome = await withSession(textTerminal(terminal, flags), flags, async (session) => {
    if (existing !== undefined)
      return setUp(session, existing, await logInToNodes(session, existing, destinations));
    const logins = await logIn(session, destinations, `${secretsFolder}/known-hosts`);
    const drafted = await newGroup(session, logins);
    return 'group' in drafted ? setUp(session, drafted, logins) : drafted;
  });
  return printOutcome(terminal, flags, outcome);
}

async function setUp(
  session: Session,
  found: DraftedGroup,
  logins: readonly AdminLogin[],
): Promise<CommandOutcome> {
  const git = await gitPlan(session, { found, logins });
  if ('code' in git) return git;
  const outcome = await install(session, git);
  const { advice } = git;
  return advice === undefined
    ? outcome
    : { ...outcome, text: `${outcome.text}\n${advice}`, document: { ...outcome.document, advice } };
}

async function install(session: Session, git: GitPlan): Promise<CommandOutcome> {
  const [{ terminal, flags }, { found, logins }] = [session, git];
  const { metadata, spec } = found.group;
  const terms = await surveyTerms(logins, flags);
  const nodes = await inspectNodes(found.group, logins);
  const store = await storePlan(
    found,
    logins,
    flags,
    git.configure.map(({ on }) => on),
  );
  const record = await nextRecord(found, nodes, terms, store.fetched);
  const unlessFetched = async (source: SecretSource | undefined, changes: () => Promise<Change[]>) =>
    store.fetched.has((await secretFile(source)) ?? '') ? [] : changes();
  const secrets = [
    ...(await unlessFetched(spec.ssh?.privateKeyFrom, () => keyChanges(session, spec))),
    ...(await unlessFetched(spec.ssh?.knownHostsFrom, () => hostKeyChanges(spec, logins))),
    ...(await unlessFetched(spec.redis.auth?.passwordFrom, () => passwordChanges(spec, terms))),
  ];
  const save: Change = {
    on: thisMachine,
    summary: `Record what teardown restores in ${recordFile(metadata.name)}`,
    apply: () => writeRecord(metadata.name, record),
  };
  const recording = isDeepStrictEqual(record, await readRecord(metadata.name)) ? [] : [save];
  // The service comes last: logins that fail before its user exists could get this machine banned.
  const changes = [
    ...store.fetch,
    ...recording,
    ...secrets,
    ...store.draft,
    ...nodes.flatMap((node) => nodeChanges(store.during, node, record.isUnfinished)),
    ...git.configure,
    ...(await store.services({
      hasNewSecrets: secrets.length + store.fetch.length > 0,
      hasNewRecord: recording.length > 0,
    })),
    ...git.retire,
  ];
  const listed = [
    ...changes,
    ...git.effects,
    ...(record.isUnfinished && flags.paused !== true ? [resumption] : []),
  ];
  const outcome =
    (await review(terminal, listed, flags)) ??
    (await applyChanges(terminal, changes)) ??
    (await activate(session, store, record));
  return {
    ...outcome,
    document: {
      group: metadata.name,
      ...(store.after.database === undefined ? { file: found.file } : {}),
      changes: changeDocuments(listed),
      ...outcome.document,
    },
  };
}

const resumption = {
  on: 'every node',
  summary: "Show the controller's plan for Redis, and resume the group",
  details: [
    'set up replication, with ACL users understudy-replica-NODE',
    'apply spec.redis.config',
    `manage ${implicitSettings.join(', ')}`,
  ],
};

async function nextRecord(
  { group, draft }: DraftedGroup,
  nodes: readonly NodeState[],
  terms: SurveyTerms,
  fetched: ReadonlyMap<string, string>,
): Promise<SetupRecord> {
  const copy = fetched.get(recordFile(group.metadata.name));
  const previous = await readRecord(group.metadata.name, copy && Buffer.from(copy, 'base64').toString());
  const { enabled, settings } = previous ?? emptyRecord;
  const isNew = (node: NodeState | undefined): boolean =>
    node !== undefined && needsInstallation(node) && !node.isInstalled;
  const found: SetupRecord['settings'] = {};
  for (const [index, { name, redis }] of group.spec.nodes.entries())
    if (group.spec.paused && isNew(nodes[index]))
      found[name] = await settingsAt({ ...terms, port: redis.port }, index, implicitSettings);
  return {
    isUnfinished:
      group.spec.paused && (draft !== undefined || (previous?.isUnfinished ?? nodes.every(isNew))),
    logins: Object.fromEntries(nodes.map(({ name, login }) => [name, login.place])),
    settings: { ...found, ...settings },
    enabled: [...new Set([...enabled, ...nodes.flatMap(({ enabledUnits }) => enabledUnits)])],
  };
}

function activate(
  session: Session,
  { after: found, settle }: StorePlan,
  record: SetupRecord,
): Promise<CommandOutcome> {
  const { group } = found;
  const choice = { ...choiceOf(found), stateDir: session.flags.stateDir };
  return withGroup(choice, async (access) => {
    await settle();
    await awaitController(access);
    const unsynced = await awaitSource(session, access, choice);
    if (unsynced !== undefined) return unsynced;
    if (record.isUnfinished) {
      const staysPaused = session.flags.paused === true || gitOriginOf(await access.read())?.committed.paused;
      const paused = staysPaused ? undefined : await resumeAfterPlan(session, access);
      if (paused !== undefined) return paused;
      await writeRecord(group.metadata.name, { ...record, isUnfinished: false });
    }
    const outcome = await awaitProtection(session, access);
    session.terminal.out('\nFinal checks:\n');
    await doctorCommand(session.terminal, choice);
    session.terminal.out('\n');
    return outcome;
  });
}

const startSeconds = 60;
const probeAttempts = 5;
const readySeconds = 90;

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

const unreachableIn = ({ situation }: Look): string[] =>
  situation.observation.nodes
    .filter(({ redis, host }) => redis.state !== 'answers' || host.state !== 'answers')
    .map(({ name }) => name);

/** A plan says nothing about the programs of a node that timed out, so the probe is repeated. */
async function completeLook(access: GroupAccess): Promise<Look> {
  for (let attempt = 1; ; attempt += 1) {
    const look = await lookBeforeChange(access);
    if (unreachableIn(look).length === 0 || attempt === probeAttempts) return look;
    await delay(1_000);
  }
}

/** Shows the plan and resumes the group. Returns the outcome if it stays paused. */
async function resumeAfterPlan(
  { terminal, flags }: Session,
  access: GroupAccess,
): Promise<CommandOutcome | undefined> {
  const look = asResumed(await completeLook(access));
  const situation = { ...look.situation, spec: { ...look.situation.spec, paused: false } };
  terminal.out(`\n${planText({ ...look, situation }, terminal)}\n`);
  const stayPaused = (why: string): CommandOutcome => {
    const message = `The group is installed but stays paused, because ${why}. Repeat the setup, or carry out the plan as it is: ${operatorCommand(access, 'resume')}`;
    return { code: ExitCode.refused, text: message, document: { outcome: 'paused', message } };
  };
  const unreachable = unreachableIn(look);
  if (unreachable.length > 0)
    return stayPaused(`the plan is incomplete: Redis or SSH is unreachable on ${unreachable.join(', ')}`);
  if (look.decision.actions.some((action) => hasTrait(action, 'disruptive')))
    return stayPaused('this plan stops a program or moves the primary');
  if (
    flags.yes !== true &&
    !(await confirmed(terminal, 'The controller will carry out this plan.', 'resume the group'))
  )
    return stayPaused('the plan was not confirmed');
  await access.editSpec({ paused: false });
  return undefined;
}

/** Waits until a failover would succeed. */
async function awaitProtection({ terminal }: Session, access: GroupAccess): Promise<CommandOutcome> {
  const { metadata, spec } = await access.read();
  if (spec.paused) {
    const text = `${metadata.name} is up to date, and stays paused. To resume it, run: ${operatorCommand(access, 'resume')}`;
    return { code: ExitCode.done, text, document: { outcome: 'paused' } };
  }
  terminal.err(
    `Waiting up to ${readySeconds} s until a failover would succeed. Ctrl-C ends only the wait.\n`,
  );
  const shown = new Set<string>();
  const isDone = await untilTrue(access, readySeconds, (status) => {
    const open = status.conditions?.find(
      (one) => ['Ready', 'FailoverReady'].includes(one.type) && one.status !== 'True',
    );
    if (open !== undefined && !isTrue(status, 'Paused') && !shown.has(open.reason)) {
      shown.add(open.reason);
      terminal.err(`      ${open.message}\n`);
    }
    return !isTrue(status, 'Paused') && isTrue(status, 'Ready') && isStandbyReady(spec, status);
  });
  if (!isDone) {
    const message = `${metadata.name} is installed, but not protected yet. To follow it, run: ${operatorCommand(access, 'status', '--watch')}`;
    return timedOut(message, { message });
  }
  const { status } = await access.record();
  const { currentPrimary: primary } = status;
  const scope = isTrue(status, 'FailoverReady') ? '' : ' against a crash of Redis only';
  const standby = spec.nodes.find(({ name }) => name !== primary)?.name;
  const text = `${metadata.name} is protected${scope}, and ${primary} is primary. To try it, run: ${operatorCommand(access, 'switchover', standby ?? 'NODE')}`;
  return done(text, { primary });
}
