import { isDeepStrictEqual } from 'node:util';
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import { leaseSecondsOf } from '../../../../crd/spec/policy-spec.ts';
import { firstFew } from '../../../../reconcilers/facts/outside-text.ts';
import { implicitSettings, imposedSettings } from '../../../../reconcilers/plan/settings/imposed-settings.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { type SurveyOptions, settingsAt } from '../../operations/survey/survey.ts';
import type { CommandOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { activate } from './activation.ts';
import { type AdminLogin, destinationOf, logIn, type Session, usingSession } from './admin-logins.ts';
import { aofProposal, surveyedPersistence } from './aof-proposal.ts';
import {
  type Change,
  changeDocuments,
  type Listed,
  makeChanges,
  type SetupFlags,
  thisMachine,
  withAdvice,
} from './changes.ts';
import { containerAdvice } from './container-advice.ts';
import { storePlan } from './database/store-plan.ts';
import { droppedProgramChanges } from './dropped-programs.ts';
import { type GitPlan, gitPlan } from './git/git-plan.ts';
import { withoutGitFlags } from './git/requested-source.ts';
import { secretsFolder } from './local-files.ts';
import { type DraftedGroup, newGroup, surveyOptions } from './new-group.ts';
import { inspectNodes, type NodeState, nodeChanges, programsOf } from './node-changes.ts';
import { type NodeRemovals, nodeRemovals } from './removed-nodes.ts';
import { hostKeyChanges, keyChanges, passwordChanges } from './secret-changes.ts';
import { checkRootAndSystemd } from './service.ts';
import {
  choiceOf,
  chosenGroup,
  groupOfHosts,
  logInToNodes,
  primaryOrBlocker,
  unfinishedTeardown,
} from './service-group.ts';
import { emptyRecord, readRecord, recordFile, type SetupRecord, writeRecord } from './setup-record.ts';
import { programAdditions } from './unlisted-programs.ts';

/** Runs `setup`: compares the machines with what the group needs, lists the changes, asks, and applies them. */
export async function setupCommand(
  terminal: Terminal,
  places: readonly string[],
  flags: SetupFlags,
): Promise<CommandOutcome> {
  const destinations = await Promise.all([...new Set(places)].map((place) => destinationOf(place)));
  checkRootAndSystemd();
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
  return usingSession(terminal, flags, async (session) => {
    if (existing !== undefined)
      return setUp(session, existing, await logInToNodes(session, existing, destinations));
    const logins = await logIn(session, destinations, `${secretsFolder}/known-hosts`);
    const drafted = await newGroup(session, logins);
    return 'group' in drafted ? setUp(session, drafted, logins) : drafted;
  });
}

async function setUp(
  session: Session,
  found: DraftedGroup,
  logins: readonly AdminLogin[],
): Promise<CommandOutcome> {
  const git = await gitPlan(session, { found, logins });
  if ('code' in git) return git;
  return withAdvice(await install(session, git, found.leftOut ?? []), git.advice);
}

async function install(session: Session, git: GitPlan, leftOut: readonly string[]): Promise<CommandOutcome> {
  const [{ flags }, { logins }] = [session, git];
  const options = await surveyOptions(logins, flags);
  const additions = await programAdditions(session, git, options);
  const { found } = additions;
  const { metadata, spec } = found.group;
  const store = await storePlan({ ...git, found }, flags);
  // `store.fetched` has the files that setup will copy from the nodes.
  const fetchedText = (file = ''): string | undefined => {
    const content = store.fetched.get(file);
    return content && Buffer.from(content, 'base64').toString();
  };
  const previous = await readRecord(metadata.name, fetchedText(recordFile(metadata.name)));
  const nodes = await inspectNodes(found.group, logins, previous);
  const containers = await containerAdvice(found.group, nodes);
  const programAdvice = [...leftOut, ...additions.advice, ...containers.warnings];
  const earlier = found.draft === undefined ? previous : undefined;
  const removals = await nodeRemovals(session, found, nodes, earlier);
  const record = await nextRecord(found, nodes, options, previous, removals);
  const secrets = [
    ...(await keyChanges(session, spec, store.fetched)),
    ...(await hostKeyChanges(session, spec, logins, fetchedText)),
    ...(await passwordChanges(spec, options, store.fetched)),
  ];
  const save: Change = {
    on: thisMachine,
    summary: `Record what teardown restores in ${recordFile(metadata.name)}`,
    brief: [],
    apply: () => writeRecord(metadata.name, record),
  };
  const recordChanges = isDeepStrictEqual(record, await readRecord(metadata.name)) ? [] : [save];
  const installations = nodes.flatMap((node) => nodeChanges(store.during, node, record.isUnfinished));
  // The service comes last: logins that fail before its user exists could get this machine banned.
  const changes = [
    ...store.fetch,
    ...secrets,
    // Clean up removed nodes and programs before the record drops them, and before a program's successor may start.
    ...removals.changes,
    ...(await droppedProgramChanges(found.group, nodes, previous)),
    ...recordChanges,
    ...store.draft,
    ...additions.changes,
    ...(await primaryLast(found, installations)),
    ...git.configure,
    ...(await store.services({
      hasNewSecrets: secrets.length + store.fetch.length > 0,
      hasNewRecord: recordChanges.length > 0,
    })),
    ...git.retire,
  ];
  const origin = { followsGit: git.isFollowed, isNew: found.draft !== undefined };
  const aof = await aofProposal(spec, origin, surveyedPersistence(spec, options));
  const effects = [
    ...git.effects,
    ...aof.effects,
    ...containers.effects,
    ...(record.isUnfinished && flags.paused !== true ? [resumeStep(spec)] : []),
  ];
  const listed = [...changes, ...effects];
  // Each step returns undefined to go on. `activate` does so only if the group has changed and needs another setup.
  const outcome =
    (await makeChanges(session, changes, effects)) ??
    (await activate(session, store, record, removals, { coversPrograms: programAdvice.length === 0, aof })) ??
    (await setUpAgain(session, metadata.name, listed));
  return withAdvice(
    {
      ...outcome,
      document: {
        group: metadata.name,
        ...(store.after.database === undefined ? { file: found.file } : {}),
        changes: changeDocuments(listed),
        ...outcome.document,
      },
    },
    [removals.advice, ...programAdvice].filter(Boolean).join('\n'),
  );
}

/** Sorts the primary's changes last, since a new program or virtual IP starts as soon as the primary knows it. */
async function primaryLast(found: DraftedGroup, changes: readonly Change[]): Promise<Change[]> {
  const primary = found.draft === undefined && (await primaryOrBlocker(choiceOf(found)));
  return changes.toSorted((one, other) => Number(one.on === primary) - Number(other.on === primary));
}

/** Runs the setup again, because a commit, an edit or a handover has changed the group during the first run. */
async function setUpAgain(first: Session, group: string, made: readonly Listed[]): Promise<CommandOutcome> {
  first.terminal.err('The group has changed. Inspecting the hosts again.\n');
  const session = {
    ...first,
    flags: { ...withoutGitFlags(first.flags), group, file: undefined, forget: [], unit: [] },
  };
  const found = await chosenGroup(session.flags);
  const outcome = await setUp(session, found, await logInToNodes(session, found, []));
  const changes = [changeDocuments(made), outcome.document.changes ?? []].flat();
  return { ...outcome, document: { ...outcome.document, changes } };
}

function resumeStep(spec: FailoverGroupSpec): Listed {
  const seconds = leaseSecondsOf(spec);
  // The AOF has an entry of its own.
  const settings = Object.keys(spec.redis.config).filter((name) => name !== 'appendonly');
  const cost = `Writes stop if the primary loses both standby and controller for ${seconds} s.`;
  return {
    on: 'every node',
    summary: "Check the controller's plan for Redis, and resume the group",
    details: imposedSettings.map(({ name, when, lasting }) => `${name}: ${when ?? lasting}`),
    brief: [
      "Manage Redis's replication settings, and add ACL users for the replicas",
      ...(settings.length > 0 ? [`Apply spec.redis.config: ${firstFew(settings)}`] : []),
      ...(seconds > 0 ? [cost] : []),
    ],
  };
}

/** Builds the record for a later setup or teardown. Original settings in the previous record are never overwritten. */
async function nextRecord(
  { group, draft }: DraftedGroup,
  nodes: readonly NodeState[],
  options: SurveyOptions,
  previous: SetupRecord | undefined,
  { pending, needed }: NodeRemovals,
): Promise<SetupRecord> {
  const { enabled, disabled, settings } = previous ?? emptyRecord;
  const found: SetupRecord['settings'] = {};
  for (const [index, { name, redis }] of group.spec.nodes.entries())
    if (group.spec.paused && nodes[index]?.isNew)
      found[name] = await settingsAt({ ...options, port: redis.port }, index, implicitSettings);
  const isFirstSetup = previous === undefined && nodes.every(({ isNew }) => isNew);
  const programs = programsOf(group);
  return {
    // A new group starts paused. Setup resumes a group only while this is true, so it leaves an operator's pause alone.
    isUnfinished: group.spec.paused && (draft !== undefined || (previous?.isUnfinished ?? isFirstSetup)),
    logins: Object.fromEntries(nodes.map(({ name, login }) => [name, login.place])),
    settings: { ...found, ...settings },
    enabled: [...new Set([...enabled, ...nodes.flatMap(({ enabledUnits }) => enabledUnits)])],
    disabled: isFirstSetup
      ? programs.filter((unit) => nodes.every(({ enabledUnits }) => !enabledUnits.includes(unit)))
      : disabled,
    programs,
    nodes: [
      ...nodes.map(({ name, login, ssh, redis }) => ({ name, place: login.place, ssh, redis })),
      ...pending,
      ...needed,
    ],
  };
}
