import { basename, join, relative } from 'node:path';
import * as ast from 'typescript/ast';
import { API, type Checker } from 'typescript/sync';
import { callsMethod, descendants, JsonShape, propertyOf, stringValues } from './json-shape.ts';

/** A document is listed under the name of its file, without `-command`. These files, or FILE#FUNCTION, print for another name. */
const printsFor: Readonly<Record<string, string | readonly string[]>> = {
  program: 'any',
  outcome: [],
  'outcome#printOutcome': 'any',
  'fence-drills': 'activation',
  'move-primary': 'switchover',
  'standalone-teardown': 'teardown',
  'whole-restore': 'restore',
  'submit-request': ['drill', 'rollout'],
  'restore-keys': 'restore',
  'apply#exportCommand': 'export',
  'setup#resumeAfterPlan': 'activation',
  'setup#awaitProtection': 'activation',
  'switchover#failbackCommand': 'failback',
  'spec-edit': 'cluster-request',
};

/** Unions of public names, by type alias. */
const namedUnions: Readonly<Record<string, string>> = {
  ConditionType: 'condition',
  UnderstudyErrorCode: 'error',
};

/** The part of the surface that only the compiler knows: `--json` documents, conditions and error codes. */
export function typedSurface(root: string): string[] {
  const api = new API({ cwd: root });
  try {
    const [project] = api.createSnapshot({ openProjects: [join(root, 'tsconfig.json')] }).getProjects();
    if (project === undefined) throw new Error(`${root} has no TypeScript project`);
    const { program, checker, parsedCommandLine } = project;
    const shape = new JsonShape(checker);
    const sources = (pattern: RegExp): ast.SourceFile[] =>
      parsedCommandLine.fileNames
        .filter((file) => pattern.test(relative(root, file)))
        .flatMap((file) => program.getSourceFile(file) ?? []);
    return [
      ...sources(/^controller\/(?:commands\/)?(?:cli|daemon|operations)\//).flatMap((file) =>
        documentEntries(file, shape),
      ),
      ...sources(/^(crd|reconcilers|controller)\//).flatMap((file) => unionEntries(file, checker)),
    ];
  } finally {
    api.close();
  }
}

function documentEntries(file: ast.SourceFile, shape: JsonShape): string[] {
  const name = basename(file.fileName).replace(/(-command)?\.ts$/, '');
  return [...file.statements].flatMap((statement) => {
    const owner = ast.isFunctionDeclaration(statement) ? `${name}#${statement.name?.text}` : name;
    const commands = [printsFor[owner] ?? printsFor[name] ?? name].flat();
    return descendants(statement)
      .flatMap((node) => [...printedBy(node).flatMap((one) => shape.of(one)), ...shape.ofOutcome(node)])
      .filter((entry) => !entry.includes('.conditions[].type = ')) // Conditions are listed once, by themselves.
      .flatMap((entry) => commands.map((command) => `json ${command} ${entry}`));
  });
}

/** The document of a CommandOutcome, or what `terminal.out` gets from JSON.stringify. */
function printedBy(node: ast.Node): ast.Node[] {
  if (ast.isObjectLiteralExpression(node) && propertyOf(node, 'code') !== undefined) {
    const document = propertyOf(node, 'document');
    return document === undefined ? [] : [document];
  }
  if (!callsMethod(node, 'out')) return [];
  return descendants(node).flatMap((inner) =>
    callsMethod(inner, 'stringify') ? (inner.arguments[0] ?? []) : [],
  );
}

function unionEntries(file: ast.SourceFile, checker: Checker): string[] {
  return [...file.statements].filter(ast.isTypeAliasDeclaration).flatMap(({ name, type }) => {
    const label = namedUnions[name.text];
    if (label === undefined) return [];
    return stringValues(checker.getTypeFromTypeNode(type)).map((value) => `${label} ${value}`);
  });
}
