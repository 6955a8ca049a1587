/**
 * The teardown of a group whose controller is not understudy.service, such as one in a container. That
 * controller cannot be stopped from here, so the group is taken away from it instead.
 */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { fenceSetting, fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { implicitSettings } from '../../../../reconcilers/plan/settings/imposed-settings.ts';
import { findStateDir } from '../../../adapters/stores/file/find-state.ts';
import { folderLockName, isLocked, lockNameOf } from '../../../adapters/stores/file/lock-file.ts';
import { defaultFile, serviceFolder } from '../../../adapters/stores/file/options-for-file.ts';
import { deleteGroup } from '../../../adapters/stores/postgres/stored-groups.ts';
import { attempt, codeOf } from '../../../ports/error-code.ts';
import type { GroupAccess, GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usesDatabase } from '../../access/database/choose-database.ts';
import { usingTable } from '../../access/database/database-view.ts';
import { deleteState, readRecordedStatus } from '../../access/file/file-access.ts';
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
import { copyToFile } from './database/move-group.ts';
import { checkGoneFromGit } from './git/git-plan.ts';
import { inspectNodes } from './node-changes.ts';
import { heldPrograms, localRemovals, nodeRemoval, primaryFirst, withSshOnly } from './node-removal.ts';
import { checkReleasable, checkRotation, type Releasable, releaseRedis } from './release-redis.ts';
import { hasSystemd } from './service.ts';
import {
  checkSettled,
  logInToNodes,
  removingSuffix,
  type ServiceGroup,
  unfinishedTeardown,
} from './service-group.ts';
import { emptyRecord, type SetupRecord } from './setup-record.ts';

/** True if the flags select a group that is not the service's. Without --file, the service comes first. */
export function isStandalone({ file, databaseFrom, stateDir }: ChangeFlags): boolean {
  if (!hasSystemd()) return true;
  const serviceAt = attempt(() => realpathSync(serviceFolder)) ?? serviceFolder;
  if (file !== undefined)
    return [resolve(file), dirname(resolve(file))].every(
      (path) => path !== serviceFolder && attempt(() => realpathSync(path)) !== serviceAt,
    );
  if (existsSync(serviceFolder) || usesDatabase()) return false;
  const usual = defaultFile(process.env, stateDir);
  return databaseFrom !== undefined || existsSync(usual) || existsSync(usual + removingSuffix);
}

interface Leaving extends ServiceGroup, Releasable {
  readonly stateDir: string | undefined;
  /** False if an interrupted teardown has taken the group from the controller already. */
  readonly isStored: boolean;
  readonly hasController: boolean;
  /** Further consequences, for the plan. */
  readonly notes: readonly string[];
}

export async function standaloneTeardown(terminal: Terminal, flags: ChangeFlags): Promise<CommandOutcome> {
  const choice = { ...flags, file: resolve(flags.file ?? defaultFile(process.env, flags.stateDir)) };
  if (flags.databaseFrom === undefined && isRemoved(choice.file))
    return done('The group was removed already: nothing to undo.', { changes: [] });
  const leaving = await findLeaving(choice);
  const { file, group, status, primary, stateDir } = leaving;
  const { name } = group.metadata;
  return usingSession(terminal, flags, async (session) => {
    const sshGroup = withSshOnly(group);
    const nodes = await inspectNodes(
      sshGroup,
      await logInToNodes(session, { ...leaving, group: sshGroup }, []),
    );
    const advice: string[] = [];
    const settings: SetupRecord['settings'] = {};
    const record = { ...emptyRecord, held: heldPrograms(group, status) };
    const removal = { ...leaving, record, resets: async () => settings };
    const release = async (access: GroupAccess): Promise<void> => {
      const options = { hasController: leaving.hasController, warn: (one: string) => advice.push(one) };
      for (const { name, data } of await releaseRedis(access, status, options))
        settings[name] = { [fenceSetting]: data?.config[fenceSetting] ?? fenceValues.off };
    };
    const hidden = file + removingSuffix;
    const changes: Change[] = [
      ...(leaving.isStored ? [withdrawal(leaving)] : []),
      {
        on: thisMachine,
        summary: 'Return every Redis to ordinary replication, and save that for its next start',
        details: [`it gets its earlier ${implicitSettings.join(', ')}`, ...leaving.notes],
        apply: () => usingGroup({ file: existsSync(hidden) ? hidden : file }, release),
      },
      // Other groups on these hosts may belong to another controller.
      ...primaryFirst(nodes, primary).flatMap((node) => nodeRemoval(removal, { ...node, otherGroups: [] })),
      ...localRemovals(group, primary),
      {
        on: thisMachine,
        summary: `Delete the group's status, and keep its spec as ${file}.removed`,
        apply: async () => {
          if (!existsSync(hidden))
            return advice.push(`${file} is read-only. Delete it, or a controller would take it up again.`);
          await deleteState(file, name, stateDir);
          return rename(hidden, `${file}.removed`);
        },
      },
    ];
    const text = `${name} is no longer managed. ${primary} stays primary; there is no failover. Remove the controller unless it has other groups.`;
    const outcome = await makeChanges(session, changes);
    return withAdvice(
      outcome ?? done(text, { group: name, primary, changes: changeDocuments(changes) }),
      advice.join('\n'),
    );
  });
}

/** True if a teardown has ended at this file, or has removed the last group of this folder. */
function isRemoved(path: string): boolean {
  if (!existsSync(path)) return existsSync(`${path}.removed`) && !existsSync(path + removingSuffix);
  const names = attempt(() => readdirSync(path)) ?? [];
  return (
    names.some((name) => name.endsWith('.removed')) && !names.some((name) => /\.(ya?ml|removing)$/.test(name))
  );
}

/** Returns the hidden file of the chosen group, if its teardown was interrupted. `path`: a file or folder. */
async function interruptedAt(path: string, name: string | undefined): Promise<string | undefined> {
  const isFolder = attempt(() => statSync(path).isDirectory());
  const hidden = isFolder === true ? unfinishedTeardown(path) : path + removingSuffix;
  if (isFolder === false || hidden === undefined || !existsSync(hidden)) return undefined;
  const found = await usingGroup({ file: hidden }, async ({ group }) => group.metadata.name);
  return found === (name ?? found) ? hidden : undefined;
}

async function findLeaving(choice: GroupChoice & Pick<ChangeFlags, 'dryRun'>): Promise<Leaving> {
  const { stateDir, databaseFrom: database } = choice;
  const path = database === undefined ? choice.file : resolve(stateDir ?? '.');
  const hidden = await interruptedAt(path, choice.group);
  if (hidden !== undefined)
    return usingGroup({ file: hidden, stateDir }, async (access) => {
      const [{ group }, file] = [access, hidden.slice(0, -removingSuffix.length)];
      const found = await checkReleasable(access, (await readRecordedStatus(file, stateDir, group)).status);
      const isStored = database !== undefined;
      return { ...found, file, group, stateDir, database, isStored, hasController: false, notes: [] };
    });
  await checkSettled(choice);
  return usingGroup(choice, async (access) => {
    const { group, location } = access;
    const file = database === undefined ? location : join(path, `${group.metadata.name}.database.yaml`);
    const hasController = (await access.isControllerRunning()) || (await isClaimed(file, stateDir));
    const { notes } = await checkRotation(access, choice);
    if (hasController) await checkGoneFromGit(choice);
    const found = await checkReleasable(access, (await access.record()).status);
    return { ...found, file, group, stateDir, database, isStored: true, hasController, notes };
  });
}

/** True if a controller has locked the file. Unlike its socket, that shows in another container too. */
async function isClaimed(file: string, stateDir: string | undefined): Promise<boolean> {
  const dirs = [dirname(file), (await findStateDir(file, stateDir)) ?? dirname(file)];
  const locks = dirs.flatMap((dir) => [join(dir, folderLockName), join(dir, lockNameOf(file))]);
  for (const lock of locks) if (await isLocked(lock)) return true;
  return false;
}

/** Plans to take the group from its controllers. Its spec and status stay, so that a teardown can continue. */
function withdrawal(leaving: Leaving): Change {
  const { file, group, database, stateDir, status } = leaving;
  const apply = async (): Promise<void> => {
    const hidden = file + removingSuffix;
    if (!existsSync(hidden) || database === undefined) {
      // The question may have stood for long.
      const choice = { file, stateDir, databaseFrom: database, group: group.metadata.name };
      const recorded = await checkSettled(choice);
      if (leaving.hasController && recorded !== (status.currentPrimary ?? recorded))
        throw new UnderstudyError('EditFailed', 'The primary has changed. Nothing was removed.');
      if (database !== undefined) await copyToFile({ ...leaving, database });
      await rename(file, hidden).catch((cause: unknown) => {
        // Without a controller, the servers can be released from a file that stays. The uninstaller needs more.
        if (!leaving.hasController && withSshOnly(group).spec.nodes.length === 0) return;
        const message = `${file} cannot be renamed (${codeOf(cause)}), so nothing was changed. Run this as a user who may write to its folder, or stop the controller first.`;
        throw new UnderstudyError('EditFailed', message, { cause });
      });
    }
    if (database !== undefined)
      await usingTable(database, (table) => deleteGroup(table, group.metadata.name));
  };
  return {
    on: thisMachine,
    summary: `Take ${group.metadata.name} from the controller: ${database === undefined ? 'rename its file' : 'delete it from the database'}`,
    details: ['clients of its Sentinel port, proxy checks or virtual IP lose the primary'],
    apply,
  };
}
