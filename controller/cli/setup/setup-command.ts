import { isDeepStrictEqual } from 'node:util';
import { implicitSettings } from '../../../reconcilers/plan/settings/redis-config.ts';
import { withGroup } from '../../access/open-group.ts';
import { type SurveyTerms, settingsAt } from '../../operations/survey/survey.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { doctorCommand } from '../doctor/doctor-command.ts';
import type { ExitCode } from '../exit-code.ts';
import { type CommandOutcome, printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { awaitController, awaitProtection, resumeAfterPlan } from './activation.ts';
import { type AdminLogin, destinationOf, logIn, type Session, withSession } from './admin-logins.ts';
import { applyChanges, type Change, changeDocuments, review, textTerminal, thisMachine } from './changes.ts';
import { putFile, secretsFolder } from './local-files.ts';
import { type DraftedGroup, newGroup, surveyTerms } from './new-group.ts';
import { inspectNodes, type NodeState, needsInstallation, nodeChanges } from './node-changes.ts';
import { hostKeyChanges, keyChanges, passwordChanges } from './secret-changes.ts';
import { checkMachine, serviceChanges } from './service.ts';
import { groupOfHosts, logInToNodes, unfinishedTeardown } from './service-group.ts';
import type { SetupFlags } from './setup-options.ts';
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
  const { terminal, flags } = session;
  const { metadata, spec } = found.group;
  const terms = await surveyTerms(logins, flags);
  const nodes = await inspectNodes(found.group, logins);
  const record = await nextRecord(found, nodes, terms);
  const secrets = [
    ...(await keyChanges(session, spec)),
    ...(await hostKeyChanges(spec, logins)),
    ...(await passwordChanges(spec, terms)),
  ];
  // The service comes last: logins that fail before its user exists could get this machine banned.
  const changes = [
    ...(await recordChanges(metadata.name, record)),
    ...secrets,
    ...draftChanges(found),
    ...nodes.flatMap((node) => nodeChanges(found, node, record.isUnfinished)),
    ...(await serviceChanges(secrets.length > 0)),
  ];
  const listed = record.isUnfinished && flags.paused !== true ? [...changes, resumption] : changes;
  const outcome =
    (await review(terminal, listed, flags)) ??
    (await applyChanges(terminal, changes)) ??
    (await activate(session, found, record));
  return {
    ...outcome,
    document: {
      group: metadata.name,
      file: found.file,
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
): Promise<SetupRecord> {
  const previous = await readRecord(group.metadata.name);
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

async function recordChanges(group: string, record: SetupRecord): Promise<Change[]> {
  if (isDeepStrictEqual(record, await readRecord(group))) return [];
  return [
    {
      on: thisMachine,
      summary: `Record what teardown restores in ${recordFile(group)}`,
      apply: () => writeRecord(group, record),
    },
  ];
}

function draftChanges({ file, draft }: DraftedGroup): Change[] {
  if (draft === undefined) return [];
  const details = draft.split('\n').filter((line) => /^ *[^ #]/.test(line));
  return [{ on: thisMachine, summary: `Write ${file}`, details, apply: () => putFile(file, draft, 0o644) }];
}

function activate(
  session: Session,
  { file, group }: DraftedGroup,
  record: SetupRecord,
): Promise<CommandOutcome> {
  const choice = { file, stateDir: session.flags.stateDir };
  return withGroup(choice, async (access) => {
    await awaitController(access);
    if (record.isUnfinished) {
      const paused = session.flags.paused === true ? undefined : await resumeAfterPlan(session, access);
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
