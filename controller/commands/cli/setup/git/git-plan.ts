import { posix } from 'node:path';
import { gitOriginOf } from '../../../../../crd/git-source.ts';
import { operatorCommand } from '../../../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../../../reconcilers/reasons.ts';
import type { GroupAccess, GroupChoice } from '../../../../ports/group-access.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { checkPortable } from '../../../access/database/document-checks.ts';
import { usingGroup } from '../../../access/open-group.ts';
import { checkGitOptions } from '../../../git/git-options.ts';
import { untilTrue } from '../../../operations/follow-status.ts';
import { ExitCode } from '../../exit-code.ts';
import { type CommandOutcome, timedOut } from '../../outcome.ts';
import { syncCommand } from '../../sync/sync-command.ts';
import type { Session } from '../admin-logins.ts';
import type { Change, Listed } from '../changes.ts';
import { machinesOf } from '../database/machines.ts';
import { textOf } from '../local-files.ts';
import { type ServiceGroup, serviceDatabase, serviceGroups } from '../service-group.ts';
import { confirmHostKey, givenGitFlags, requestedSource } from './requested-source.ts';
import {
  checkPackages,
  isInSecretsFolder,
  readSource,
  type ServiceSource,
  sourceChanges,
  sourceRemoval,
} from './service-source.ts';
import { commitEffects, type SetupTarget, withCommittedDraft } from './take-over.ts';
import { createDeployKey, type FetchedCommit, trialFetch } from './trial-fetch.ts';

/** The steps of a setup that make the service follow a Git repository (--git), or stop following it. */
export interface GitPlan extends SetupTarget {
  /** The service follows a repository after this setup. */
  readonly isFollowed: boolean;
  /** Writes the Git options and credentials, before the services start. */
  readonly configure: readonly Change[];
  /** Removes them from machines that no longer run the group's controller. */
  readonly retire: readonly Change[];
  /** What the controller will change when it applies the fetched commit. Setup only lists these. */
  readonly effects: readonly Listed[];
  /** Says what to commit, if the repository lacks the group. */
  readonly advice: string | undefined;
}

const syncSeconds = 120;

/**
 * Plans the Git steps, or returns an outcome to stop the setup. Fetches only with a Git flag, as the server
 * may be down.
 */
export async function gitPlan(session: Session, subject: SetupTarget): Promise<GitPlan | CommandOutcome> {
  const [{ flags }, { found, logins }] = [session, subject];
  const { own, nodes } = await machinesOf(found.group, logins);
  const inDatabase = flags.fileMode !== true && serviceDatabase(flags) !== undefined;
  const nextMachines = inDatabase ? nodes : [own];
  const controllerMachines = found.database === undefined ? [own] : nodes;
  const oldMachines = found.draft === undefined ? controllerMachines : nextMachines;
  const current = await readSource([
    ...new Set([...oldMachines.filter((one) => one === own), ...oldMachines, ...nextMachines]),
  ]);
  const requested = await requestedSource(current, flags);
  await Promise.all(nextMachines.map((machine) => checkPackages(machine, requested)));
  const trial = await trySource(session, requested);
  if ('code' in trial) return trial;
  const { source, fetched } = trial;
  if (inDatabase) for (const { group, origin } of fetched?.groups ?? []) checkPortable(group, origin.file);
  const isMissing = fetched?.groups.every(({ group }) => group.metadata.name !== found.group.metadata.name);
  return {
    ...(fetched === undefined ? subject : withCommittedDraft(subject, fetched)),
    isFollowed: source.options.git !== undefined,
    configure: (await Promise.all(nextMachines.map((machine) => sourceChanges(machine, source)))).flat(),
    retire: await sourceRemoval(oldMachines.filter((machine) => !nextMachines.includes(machine))),
    effects: fetched === undefined ? [] : await commitEffects(session, found, fetched),
    advice: isMissing ? commitAdvice(found, inDatabase, source.options.gitPath) : undefined,
  };
}

async function trySource(
  session: Session,
  requested: ServiceSource,
): Promise<{ source: ServiceSource; fetched?: FetchedCommit } | CommandOutcome> {
  const gitSource = givenGitFlags(session.flags).length > 0 && checkGitOptions(requested.options);
  if (!gitSource) return { source: requested };
  const [keyFile, files] = [gitSource.gitSshKeyFrom, new Map(requested.files)];
  if (isInSecretsFolder(keyFile) && !files.get(keyFile)) {
    // An earlier run has left the key here, even if this machine runs no controller.
    files.set(keyFile, await textOf(keyFile));
    if (files.get(keyFile) === '') return createDeployKey(session, keyFile);
  }
  const source = await confirmHostKey(session, { ...requested, files });
  session.terminal.err(`Fetching ${gitSource.place.url}.\n`);
  const inForce = (await serviceGroups(session.flags)).flatMap(({ group }) => gitOriginOf(group) ?? []);
  return { source, fetched: await trialFetch(session.temporaryFolder, gitSource, source.files, inForce) };
}

function commitAdvice({ file, group: { metadata } }: ServiceGroup, inDatabase: boolean, path = ''): string {
  const target = /\.ya?ml$/.test(path) ? path : posix.join(path, `${metadata.name}.yaml`);
  const content = inDatabase
    ? `the output of \`${operatorCommand({}, 'export', '--group', metadata.name)}\``
    : file;
  return `The repository has no group ${metadata.name} yet. After the setup, commit ${content} as ${target}.`;
}

/** Waits until the service has acted on the Git flags. Returns the outcome if it fails to. */
export async function awaitSource(
  { terminal, flags }: Session,
  access: GroupAccess,
  choice: GroupChoice,
): Promise<CommandOutcome | undefined> {
  if (givenGitFlags(flags).length === 0) return undefined;
  const follows = flags.git !== false;
  if (!(await untilTrue(access, syncSeconds, ({ source }) => (source !== undefined) === follows))) {
    const message =
      'The service has not taken the new Git options. A drop-in may override them. Check: systemctl cat understudy';
    return timedOut(message, { message });
  }
  if (!follows) return undefined;
  const outcome = await syncCommand(terminal, {
    ...choice,
    group: access.group.metadata.name,
    timeout: syncSeconds,
    ignoresPrograms: true,
  });
  if (outcome.code === ExitCode.done || outcome.document.reason === Reason.SourceMissing) return undefined;
  return {
    ...outcome,
    text: `The service is set up to follow the repository, but its first sync failed.\n${outcome.text}`,
  };
}

/** Throws UnderstudyError if the group is still in Git, since the next fetch would bring it back. */
export async function checkGoneFromGit(choice: GroupChoice): Promise<void> {
  const { source, findings = [] } = (await usingGroup(choice, (access) => access.record())).status;
  if (source?.file === undefined || findings.some(({ reason }) => reason === Reason.SourceMissing)) return;
  throw new UnderstudyError(
    'EditFailed',
    `Nothing was changed, because the next fetch would bring the group back. Delete ${source.file} from ${source.url} first, and run: understudy sync`,
  );
}
