import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Option } from 'commander';
import { commandsOf, type NamedCommand } from '../docs/reference/extract/commands.ts';
import { type Field, fieldsOf } from '../docs/reference/extract/fields.ts';
import { literalReasonsOf } from '../docs/reference/extract/literal-reasons.ts';
import { type Metric, metricsOf } from '../docs/reference/extract/metrics.ts';
import { annotationsOf, reasonsOf } from '../docs/reference/extract/names.ts';
import { importFrom, sourceIn } from '../docs/reference/extract/source-tree.ts';
import { boundsOf } from './bounds.ts';
import { leavesOf } from './json-leaves.ts';
import { typedSurface } from './typed-surface.ts';

/** Everything that a source tree declares to other programs, one fact per entry. An addition never changes an entry. */
export async function declaredSurface(root: string): Promise<string[]> {
  const typed = typedSurface(root);
  return [
    ...typed,
    ...(await exitCodeEntries(root, typed)),
    ...(await commandsOf(root)).flatMap(commandEntries),
    ...(await fieldsOf(root)).flatMap(fieldEntries),
    ...(await annotationsOf(root)).map((name) => `annotation ${name}`),
    ...[...(await reasonsOf(root)), ...literalReasonsOf(root)].map((name) => `reason ${name}`),
    ...(await metricsOf(root)).flatMap(metricEntries),
    ...(await webhookEntries(root)),
    ...chartEntries(root),
  ].filter((entry) => !isInternal(entry));
}

/** What `status.internal` holds is no interface. */
const isInternal = (entry: string): boolean => /status\.internal\./.test(entry);

interface ValueSchema {
  readonly properties?: Readonly<Record<string, ValueSchema | false>>;
}

const valuesOf = ({ properties = {} }: ValueSchema): string[] =>
  Object.entries(properties).flatMap(([name, schema]) =>
    schema === false ? [] : [name, ...valuesOf(schema).map((path) => `${name}.${path}`)],
  );

const chartEntries = (root: string): string[] =>
  globSync('deploy/helm/*/values.schema.json', { cwd: root }).flatMap((file) =>
    valuesOf(JSON.parse(readFileSync(join(root, file), 'utf8'))).map(
      (path) => `chart ${basename(dirname(file))} value ${path}`,
    ),
  );

async function exitCodeEntries(root: string, typed: readonly string[]): Promise<string[]> {
  const { ExitCode, exitCodeOf } = await importFrom<{ ExitCode: object; exitCodeOf(error: string): number }>(
    root,
    'controller/commands/cli/exit-code.ts',
  );
  const errors = typed.flatMap((entry) => /^error (\w+)$/.exec(entry)?.[1] ?? []);
  return [
    ...Object.entries(ExitCode).map(([name, code]) => `exit ${name} = ${code}`),
    ...errors.map((error) => `exit ${error} = ${exitCodeOf(error)}`),
  ];
}

function commandEntries({ name, command }: NamedCommand): string[] {
  const { registeredArguments, options } = command;
  const required = [
    `${registeredArguments.filter((argument) => argument.required).length} arguments`,
    ...options.filter((option) => option.mandatory).map((option) => option.long),
  ];
  return [
    `command ${name} requires ${required.join(', ')}`,
    ...registeredArguments.map(
      ({ variadic }, index) => `command ${name} accepts argument ${index + 1}${variadic ? '...' : ''}`,
    ),
    ...registeredArguments.flatMap(({ argChoices = [] }, index) =>
      argChoices.map((choice) => `command ${name} accepts argument ${index + 1} = ${choice}`),
    ),
    ...options.flatMap(flagEntries).map((entry) => `flag ${name} ${entry}`),
  ];
}

function flagEntries({ long, short, required, defaultValue, argChoices = [] }: Option): string[] {
  return [
    `${long}${required ? ' VALUE' : ''}`,
    ...(short === undefined ? [] : [`${long} alias ${short}`]),
    ...(defaultValue === undefined ? [] : [`${long} default ${defaultValue}`]),
    ...argChoices.map((choice) => `${long} = ${choice}`),
  ];
}

function fieldEntries({ path, schema }: Field): string[] {
  return [
    `: ${schema.type ?? 'int-or-string'}`,
    ...(path.startsWith('spec') ? boundsOf(schema) : []),
    // A new required field would invalidate what is stored.
    ...(schema.properties === undefined
      ? []
      : [` requires ${schema.required?.toSorted().join(', ') || 'nothing'}`]),
    ...(schema.default === undefined ? [] : [` default ${JSON.stringify(schema.default)}`]),
    // Conditions have entries of their own; the CRD accepts any.
    ...(path === 'status.conditions[].type' ? [] : (schema.enum ?? []).map((value) => ` = ${value}`)),
  ].map((fact) => `field ${path}${fact}`);
}

function metricEntries({ name, type, labelNames, buckets = [] }: Metric): string[] {
  return [
    `metric ${name}: ${type}`,
    ...labelNames.map((label) => `metric ${name} label ${label}`),
    ...buckets.map((bound) => `metric ${name} bucket ${bound}`),
  ];
}

async function webhookEntries(root: string): Promise<string[]> {
  const paths = ['controller/adapters/notify/sinks.ts', 'controller/adapters/notify/services/webhook.ts'];
  const path = paths.find((one) => existsSync(sourceIn(root, one)));
  if (path === undefined) return [];
  const { toWebhook } = await importFrom<typeof import('../../controller/adapters/notify/sinks.ts')>(
    root,
    path,
  );
  const { noticeKinds } = await importFrom<typeof import('../../crd/spec/notify-spec.ts')>(
    root,
    'crd/spec/notify-spec.ts',
  );
  const texts = { id: 'ID', group: 'GROUP', subject: 'SUBJECT', title: 'TITLE', text: 'TEXT', time: 'TIME' };
  return noticeKinds.flatMap((kind) => {
    const message = { ...texts, kind, state: 'firing', severity: 'warning' } as const;
    const { body = '', headers = {} } = toWebhook(message, new URL('http://localhost'), 'signing key');
    return [
      ...leavesOf(JSON.parse(body)).map((leaf) => `webhook ${kind} ${leaf}`),
      ...Object.keys(headers).map((header) => `webhook header ${header}`),
      `webhook header content-type = ${headers['content-type']}`,
    ];
  });
}
