import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { implicitSettings } from '../../../../reconcilers/plan/settings/imposed-settings.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usesDatabase } from '../../access/database/choose-database.ts';
import { deleteState } from '../../access/file/file-access.ts';
import { usingGroup } from '../../access/open-group.ts';
import { type CommandOutcome, done } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { usingSession } from './admin-logins.ts';
import {
  type Change,
  type ChangeFlags,
  changeDocuments,
  makeChanges,
  thisMachine,
  withAdvice,
} from './changes.ts';
import { type Machines, machinesOf } from './database/machines.ts';
import { forgetDatabaseHere, moveOut } from './database/move-group.ts';
import { checkGoneFromGit } from './git/git-plan.ts';
import { sourceRemoval } from './git/service-source.ts';
import { secretsFolder } from './local-files.ts';
import { inspectNodes } from './node-changes.ts';
import { heldPrograms, localRemovals, nodeRemoval, primaryFirst, withSshOnly } from './node-removal.ts';
import {
  checkReleasable,
  checkRotation,
  noRotation,
  type RotationPlan,
  releaseRedis,
} from './release-redis.ts';
import { nodeRemovals } from './removed-nodes.ts';
import { restoreRedis } from './restore-redis.ts';
import { checkRootAndSystemd, service, serviceRemoval, stopService, systemctl } from './service.ts';
import {
  checkSettled,
  choiceOf,
  chosenGroup,
  logInToNodes,
  primaryOrBlocker,
  removingSuffix,
  type ServiceGroup,
  secretFile,
  serviceGroups,
  unfinishedTeardown,
} from './service-group.ts';
import {
  emptyRecord,
  joinedRecord,
  readRecord,
  recordFile,
  type SetupRecord,
  writeRecord,
} from './setup-record.ts';
import { isStandalone, standaloneTeardown } from './standalone-teardown.ts';

interface Teardown extends ServiceGroup {
  readonly record: SetupRecord;
  readonly primary: string;
  readonly others: readonly ServiceGroup[];
}

/** Undoes setup, or an installation made by hand. Every node must be reachable. */
export async function teardownCommand(terminal: Terminal, flags: ChangeFlags): Promise<CommandOutcome> {
  if (isStandalone(flags)) return standaloneTeardown(terminal, flags);
  checkRootAndSystemd();
  const found = await findTeardown(flags);
  if (found === undefined) return done('The service has no group: nothing to undo.', { changes: [] });
  const { group, primary, others } = found;
  return usingSession(terminal, flags, async (session) => {
    const sshGroup = withSshOnly(group);
    const logins = await logInToNodes(session, { ...found, group: sshGroup }, []);
    // If a node has another group on this Redis unit, and the service does not run it, it is this group's old name.
    const isPreviousName = (name: string): boolean => others.every((one) => one.group.metadata.name !== name);
    const nodes = (await inspectNodes(sshGroup, logins)).map((node) => ({
      ...node,
      otherGroups: node.otherGroups.filter(isPreviousName),
    }));
    const names = [group.metadata.name, ...new Set(nodes.flatMap(({ otherGroups }) => otherGroups))];
    const record = joinedRecord(await Promise.all(names.map((name) => readRecord(name))));
    // An interrupted teardown has deleted the requests, so only its record still has the holds.
    const held = unfinishedTeardown() === undefined ? await heldNow(choiceOf(found)) : record.held;
    const removal = { ...found, record: { ...record, held } };
    const resets = async () => ((await readRecord(group.metadata.name)) ?? removal.record).settings;
    // Clean up nodes that have left the spec, unless an interrupted teardown has done so (its file ends in .removing).
    const removed = await nodeRemovals(
      session,
      removal,
      nodes,
      unfinishedTeardown() === undefined ? removal.record : undefined,
    );
    const [needed] = removed.needed;
    if (needed !== undefined)
      throw new UnderstudyError(
        'EditFailed',
        `Nothing was removed, because ${needed.name} has left the spec but is still in the group. Wait for its handover, or put it back into spec.nodes.`,
      );
    const advice = removed.pending.map(
      ({ name }) => `${name} has left the spec and is unreachable, so it keeps its installation.`,
    );
    const machines = await machinesOf(sshGroup, logins);
    const rotation =
      unfinishedTeardown() === undefined
        ? await usingGroup(choiceOf(removal), (access) => checkRotation(access, flags))
        : noRotation;
    const changes = [
      ...removed.changes,
      ...(await leaveGit(removal, machines)),
      ...(await leaveDatabase(removal, machines)),
      releaseGroup(removal, rotation),
      ...primaryFirst(nodes, primary).flatMap((node) => nodeRemoval({ ...removal, resets }, node)),
      ...localRemovals(group, primary),
      ...(others.length === 0 ? [serviceRemoval()] : []),
      await fileRemoval(removal, names, rotation.revokesPassword || removal.record.keepsPassword === true),
    ];
    const text = `${group.metadata.name} is no longer managed. ${primary} stays primary and keeps its programs; there is no failover. Backups and preserved snapshots were kept.`;
    return withAdvice(
      (await makeChanges(session, changes)) ??
        done(text, { group: group.metadata.name, primary, changes: changeDocuments(changes) }),
      advice.join('\n'),
    );
  });
}

const heldNow = (choice: GroupChoice): Promise<string[]> =>
  usingGroup(choice, async (access) => heldPrograms(access.group, (await access.record()).status));

/**
 * Plans to stop following Git if this is the last group. Otherwise checks that the repository no longer has the group.
 */
async function leaveGit(removal: Teardown, { own, nodes }: Machines): Promise<Change[]> {
  const { database, others } = removal;
  if (others.length === 0) return sourceRemoval(database === undefined ? [own] : nodes);
  if (unfinishedTeardown() === undefined) await checkGoneFromGit(choiceOf(removal));
  return [];
}

/** Plans to move a group from the database to a file on this machine, since the later steps work on that file. */
async function leaveDatabase(removal: Teardown, machines: Machines): Promise<Change[]> {
  const { database, others } = removal;
  if (database === undefined)
    return others.length === 0 && usesDatabase() ? [forgetDatabaseHere(machines.own)] : [];
  if (machines.nodes.includes(machines.own))
    return moveOut({ ...removal, database, hasOthers: others.length > 0 }, machines);
  throw new UnderstudyError(
    'BadUsage',
    "The group's controllers run on its nodes. Run this command on one of them.",
  );
}

async function findTeardown(given: ChangeFlags): Promise<Omit<Teardown, 'record'> | undefined> {
  const flags = { ...given, fileMode: true };
  const all = await serviceGroups(flags);
  const removingFile = unfinishedTeardown();
  if (removingFile === undefined && all.length === 0 && flags.file === undefined) return undefined;
  const found = await chosenGroup({ ...flags, file: removingFile ?? flags.file });
  const file = removingFile?.slice(0, -removingSuffix.length) ?? found.file;
  const record = (await readRecord(found.group.metadata.name)) ?? emptyRecord;
  const primary =
    removingFile === undefined
      ? await checkSettled(choiceOf(found))
      : (record.lastPrimary ?? found.group.spec.primary);
  return { ...found, file, primary, others: all.filter((one) => one.file !== file) };
}

/** Plans to stop the controller so that it cannot interfere, restore Redis's settings, and hide the group's file. */
function releaseGroup(removal: Teardown, { notes, revokesPassword }: RotationPlan): Change {
  const { file, group, stateDir, record, primary, others } = removal;
  const apply: Change['apply'] = async (report) => {
    await stopService();
    try {
      if (existsSync(file)) {
        if ((await primaryOrBlocker({ file, stateDir })) !== primary)
          throw new UnderstudyError('EditFailed', 'The primary is changing. Nothing was removed.');
        const newlyHeld = (await heldNow({ file, stateDir })).find((unit) => !record.held?.includes(unit));
        if (newlyHeld !== undefined)
          throw new UnderstudyError(
            'EditFailed',
            `${newlyHeld} has been held since the plan was made. Nothing was removed.`,
          );
        const { originals, warnings } = await restoreRedis({ file, stateDir }, record.settings);
        for (const message of warnings) report(message);
        // Where there is SSH, the uninstaller turns the resync guard off.
        if (group.spec.nodes.some(({ ssh }) => ssh === undefined))
          await usingGroup({ file, stateDir }, async (access) => {
            const { status } = await checkReleasable(access, (await access.record()).status);
            await releaseRedis(access, status, { hasController: false, warn: report });
          });
        const progress = { settings: originals, lastPrimary: primary, keepsPassword: revokesPassword };
        await writeRecord(group.metadata.name, { ...record, ...progress });
        await rename(file, file + removingSuffix);
      }
      await deleteState(file, group.metadata.name, stateDir);
    } finally {
      if (others.length > 0 || existsSync(file)) await systemctl('start', service);
    }
  };
  return {
    on: thisMachine,
    summary: others.length === 0 ? `Stop ${service}` : `Restart ${service} without this group`,
    details: [
      'clients of its Sentinel port, proxy checks or virtual IP lose the primary',
      `Redis gets its earlier ${implicitSettings.join(', ')}, and loses any temporary setting`,
      'its status and requests are deleted',
      ...notes,
    ],
    apply,
  };
}

/** Deletes the secrets that setup creates, unless the operator keeps them elsewhere or another group uses them. */
async function fileRemoval(
  { file, group: { spec }, others }: Teardown,
  names: readonly string[],
  keepsPassword: boolean,
): Promise<Change> {
  const password = keepsPassword ? undefined : spec.redis.auth?.passwordFrom;
  const sources = [spec.ssh?.privateKeyFrom, spec.ssh?.knownHostsFrom, password];
  const inUse = JSON.stringify(others);
  const secrets = (await Promise.all(sources.map((source) => secretFile(source))))
    .flatMap((secret) => secret ?? [])
    .filter((secret) => dirname(secret) === secretsFolder && !inUse.includes(`/${basename(secret)}"`))
    .flatMap((secret) => [secret, `${secret}.pub`])
    .filter((secret) => existsSync(secret));
  const files = [...secrets, ...names.map(recordFile)];
  const apply = async (): Promise<void> => {
    for (const one of files) await rm(one, { force: true });
    await rename(file + removingSuffix, `${file}.removed`);
  };
  return {
    on: thisMachine,
    summary: `Delete the group's credentials, and keep its spec as ${file}.removed`,
    details: files,
    apply,
  };
}
