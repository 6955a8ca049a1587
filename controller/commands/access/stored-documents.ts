import { resolve } from 'node:path';
import { GroupNames } from '../../adapters/stores/file/group-names.ts';
import { readGroupText, unreadablePath } from '../../adapters/stores/file/group-text.ts';
import { applyDocument, rowsIfAny, validGroup } from '../../adapters/stores/postgres/stored-groups.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { requiredDatabase } from './database/choose-database.ts';
import { chosenName } from './database/database-access.ts';
import { DatabaseView, usingTable } from './database/database-view.ts';
import {
  checkNotFromGit,
  checkPortable,
  checkServersFree,
  groupsInForce,
  storedGroups,
} from './database/document-checks.ts';
import { filesAt } from './file/group-document.ts';

interface Applied {
  readonly name: string;
  readonly change: 'created' | 'configured' | 'unchanged';
}

/** Stores the groups of a file or folder in the database, after checking all of them. Throws UnderstudyError. */
export async function applyDocuments(
  { file, databaseFrom, warn }: GroupChoice,
  isDryRun: boolean,
): Promise<Applied[]> {
  const database = requiredDatabase(databaseFrom);
  const documents = await documentsAt(resolve(file), warn);
  return usingTable(
    database,
    async (table) => {
      const stored = storedGroups(await rowsIfAny(table));
      for (const { group } of documents) checkNotFromGit(stored, group.metadata.name);
      checkServersFree(
        groupsInForce(stored),
        documents.map(({ group }) => group),
      );
      if (!isDryRun) await table.listOrCreate();
      const results: Applied[] = [];
      for (const { text, group } of documents) {
        const { name } = group.metadata;
        const before = stored.get(name)?.spec.document;
        const isChanged = isDryRun ? before !== text : await applyDocument(table, text, group);
        results.push({
          name,
          change: before === undefined ? 'created' : isChanged ? 'configured' : 'unchanged',
        });
      }
      return results;
    },
    warn,
  );
}

/** Returns a group's YAML from the database or, with a `problem`, from this machine's copy. Throws UnderstudyError. */
export async function storedDocument(
  choice: GroupChoice,
): Promise<{ group: string; yaml: string; problem: string | undefined }> {
  const view = await DatabaseView.open(requiredDatabase(choice.databaseFrom), choice);
  view.close();
  const group = chosenName(view, choice);
  return { group, yaml: view.group(group)?.spec.document ?? '', problem: view.fault?.message };
}

async function documentsAt(path: string, warn: GroupChoice['warn']) {
  const found = (await filesAt(path)).files.map(async (file) => {
    const text = await readGroupText(file).catch((cause: unknown) =>
      Promise.reject(unreadablePath(file, cause)),
    );
    const group = validGroup(text, file, warn);
    checkPortable(group, file);
    return { file, text, group };
  });
  const documents = await Promise.all(found);
  if (documents.length === 0)
    throw new UnderstudyError('GroupInvalid', `${path} has no YAML file with a group.`);
  const names = new GroupNames();
  for (const { file, group } of documents) names.add(file, group);
  return documents;
}
