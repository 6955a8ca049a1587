import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Commit, commitText, type Origin } from '../../../../../crd/git-source.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { type CommittedGroup, groupsOfCommit } from '../../../git/commit-groups.ts';
import type { GitSource } from '../../../git/git-options.ts';
import { Repository } from '../../../git/repository.ts';
import { type CommandOutcome, refused } from '../../outcome.ts';
import type { Session } from '../admin-logins.ts';
import { type Change, changeDocuments, makeChanges, thisMachine } from '../changes.ts';
import { putFile, textOf } from '../local-files.ts';
import { generateKey, publicKeyOf } from '../secret-changes.ts';
import { fileKeys, type ServiceSource } from './service-source.ts';

export interface FetchedCommit {
  readonly head: Commit;
  readonly groups: readonly CommittedGroup[];
}

/**
 * Creates a deploy key and ends this run of the setup, since nothing can be fetched before the server knows the key.
 */
export async function createDeployKey(session: Session, file: string): Promise<CommandOutcome> {
  const create: Change = {
    on: thisMachine,
    summary: `Create a deploy key, ${file}`,
    details: ['the other changes are listed once the Git server accepts it'],
    apply: async () => putFile(file, await textOf(await generateKey(session)), 0o600),
  };
  const stop = await makeChanges(session, [create]);
  if (stop !== undefined) return stop;
  const deployKey = await publicKeyOf(file);
  const message = `Give this deploy key read access to the repository, then run the same command again:\n${deployKey}`;
  return refused(message, { message, deployKey, changes: changeDocuments([create]) });
}

/**
 * Fetches and validates the branch with the service's future credentials, and installs nothing. Throws UnderstudyError.
 */
export async function trialFetch(
  stateDir: string,
  source: GitSource,
  files: ServiceSource['files'],
  inForce: readonly Origin[],
): Promise<FetchedCommit> {
  const trial = { ...source };
  for (const key of fileKeys) {
    const text = files.get(source[key] ?? '');
    if (text === undefined) continue;
    trial[key] = join(stateDir, key);
    await writeFile(trial[key], text, { mode: 0o600 });
  }
  const repository = new Repository(trial, { stateDir });
  const head = await repository.fetch(inForce).catch(async (cause: Error) => {
    const key = trial.gitSshKeyFrom && (await publicKeyOf(trial.gitSshKeyFrom).catch(() => undefined));
    const message = `${source.place.url} cannot be fetched, so nothing was changed. ${cause.message}`;
    throw new UnderstudyError('BadUsage', key ? `${message}\nThe deploy key is: ${key}` : message, { cause });
  });
  const groups = await groupsOfCommit(repository, head).catch((cause: Error) => {
    const message = `Commit ${commitText(head)} would be rejected, so nothing was changed. ${cause.message}`;
    throw new UnderstudyError('GroupInvalid', message, { cause });
  });
  return { head, groups };
}
