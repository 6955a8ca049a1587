import { basename, dirname, join, relative } from 'node:path';
import * as ast from 'typescript/ast';
import { API } from 'typescript/sync';
import { callsMethod, descendants, JsonShape, propertyOf } from './json-shape.ts';

/** Stands for every command. */
export const anyCommand = 'any';
/** Stands for a command that edits the spec and does not wait for the result. */
export const notAwaited = 'not awaited';

/**
 * A file prints for the command that it is named after, or else for that of its folder. These files, or FILE#FUNCTION, print for
 * others.
 */
const printsFor: Readonly<Record<string, readonly string[]>> = {
  program: [anyCommand],
  outcome: [],
  'outcome#printOutcome': [anyCommand],
  answer: ['confirm-off', 'accept-data-of'],
  'apply#exportCommand': ['export'],
  changes: ['setup', 'teardown'],
  drain: ['drain', 'undrain'],
  hold: ['hold', 'release'],
  'move-primary': ['switchover', 'failback'],
  node: ['node install', 'node uninstall'],
  notify: ['notify test'],
  pause: ['pause', 'resume'],
  'spec-edit': [notAwaited],
  'standalone-teardown': ['teardown'],
  'submit-request': ['drill', 'rollout'],
  'switchover#failbackCommand': ['failback'],
};

/** From each command to what its `--json` can print, as `(outcome).path: type` and `.path = value`. */
export function jsonDocumentsOf(root: string, commands: readonly string[]): Map<string, string[]> {
  using api = new API({ cwd: root });
  const [project] = api.createSnapshot({ openProjects: [join(root, 'tsconfig.json')] }).getProjects();
  if (project === undefined) throw new Error(`${root} has no TypeScript project`);
  const { program, checker, parsedCommandLine } = project;
  const shape = new JsonShape(checker);
  const files = parsedCommandLine.fileNames
    .filter((file) => /^controller\/commands\/(?:cli|operations)\//.test(relative(root, file)))
    .flatMap((file) => program.getSourceFile(file) ?? []);
  const documents = new Map<string, string[]>();
  for (const statement of files.flatMap((file) => [...file.statements])) {
    const entries = descendants(statement).flatMap((node) => [
      ...printedBy(node).flatMap((one) => shape.of(one)),
      ...shape.ofOutcome(node),
    ]);
    if (entries.length === 0) continue;
    for (const command of commandsOf(statement, commands))
      documents.getOrInsert(command, []).push(...entries);
  }
  return documents;
}

function commandsOf(statement: ast.Statement, commands: readonly string[]): readonly string[] {
  const { fileName } = statement.getSourceFile();
  const name = basename(fileName).replace(/(-command)?\.ts$/, '');
  const owner = ast.isFunctionDeclaration(statement) ? `${name}#${statement.name?.text}` : name;
  const listed = printsFor[owner] ?? printsFor[name];
  if (listed !== undefined) return listed;
  const command = [name, ...dirname(fileName).split('/').toReversed()].find((one) => commands.includes(one));
  if (command === undefined) throw new Error(`Say in json-documents.ts for which command ${owner} prints`);
  return [command];
}

/** The document of a CommandOutcome, or what `terminal.out` or stdout gets from JSON.stringify. */
function printedBy(node: ast.Node): ast.Node[] {
  if (ast.isObjectLiteralExpression(node) && propertyOf(node, 'code') !== undefined) {
    const document = propertyOf(node, 'document');
    return document === undefined ? [] : [document];
  }
  if (!callsMethod(node, 'out') && !callsMethod(node, 'write')) return [];
  return descendants(node).flatMap((inner) =>
    callsMethod(inner, 'stringify') ? (inner.arguments[0] ?? []) : [],
  );
}
