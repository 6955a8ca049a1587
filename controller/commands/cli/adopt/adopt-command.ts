import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { dnsLabel, dnsSubdomain } from '../../../../crd/field-formats.ts';
import { plural } from '../../../../crd/plural.ts';
import { groupDraft } from '../../../../reconcilers/adopt/group-draft.ts';
import { blockingObstacles, configNotes, obstaclesOf } from '../../../../reconcilers/adopt/obstacles.ts';
import { foundPrograms, isSingleton } from '../../../../reconcilers/adopt/programs.ts';
import { isReplica, type SurveyedHost } from '../../../../reconcilers/adopt/surveyed-host.ts';
import { commandLine, optionsOf } from '../../../../reconcilers/facts/shell-word.ts';
import { writeDurably } from '../../../adapters/files/durable-write.ts';
import { resolveSecret } from '../../../adapters/secrets/resolve-secret.ts';
import { errorText, writeFailure } from '../../../ports/error-code.ts';
import { groupSchemaUrl } from '../../../ports/shipped-files.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { doctorLines } from '../../../serve/render/doctor-lines.ts';
import { listDocuments } from '../../access/open-group.ts';
import { passwordAt, type SurveyOptions, survey } from '../../operations/survey/survey.ts';
import { type CommandOutcome, done, refused } from '../outcome.ts';
import { putFile, secretsFolder } from '../setup/local-files.ts';
import type { Terminal } from '../terminal.ts';
import { adoptServers } from './adopt-servers.ts';
import { type Adoption, type AdoptOptions, rerunOf } from './adoption.ts';
import { isUrl } from './server-urls.ts';

/** Inspects running hosts, writes a group file for them and lists blockers. Changes nothing on the hosts. */
export async function adoptCommand(terminal: Terminal, options: AdoptOptions): Promise<CommandOutcome> {
  const { places, passwordFrom, namespace } = options;
  if (namespace !== undefined && !dnsLabel.safeParse(namespace).success)
    throw new UnderstudyError(
      'BadUsage',
      `--namespace ${namespace}: lower-case letters, digits and hyphens only.`,
    );
  if (new Set(places).size < 2)
    throw new UnderstudyError('BadUsage', 'Name two machines at least: the primary needs a standby.');
  const password = await givenPassword(passwordFrom);
  const file = outputPathFor(options.file);
  const adoption = await (places.some(isUrl) ? adoptServers : adoptHosts)(options, password);
  const { hosts, blocking, obstacles } = adoption;
  if (blocking.length > 0) {
    const lines = [
      'Nothing was written, and nothing changed. In the way:',
      ...doctorLines(blocking, terminal),
    ];
    return refused(lines.join('\n'), { obstacles: blocking });
  }
  const name = groupName(options.name, hosts);
  const outputFile = file(name);
  await checkUnmanaged(dirname(outputFile), hosts);
  const draft = adoption.draft(name, outputFile);
  checkNew(outputFile);
  await writeDurably(outputFile, draft).catch((cause) => Promise.reject(writeFailure(outputFile, cause)));
  // A manifest takes the password from a Secret.
  const saved = namespace === undefined ? await adoption.savePassword(outputFile) : undefined;
  const notes = configNotes(hosts);
  const wayOut = namespace === undefined ? 'Use teardown first.' : 'Delete the group first.';
  const text = [
    ...hosts.map(hostSummary),
    `Written to ${outputFile}. Nothing was changed on the machines.`,
    ...(saved === undefined ? [] : [saved]),
    ...(adoption.tradeOffs ?? []),
    ...(obstacles.length === 0 ? [] : ['', 'In the way:', ...doctorLines(obstacles, terminal)]),
    ...(notes.length === 0 ? [] : ['', 'Notes:', ...doctorLines(notes, terminal)]),
    '',
    `If the controller is later merely removed, the primary refuses writes whenever its standby is down. ${wayOut}`,
    namespace === undefined ? adoption.nextStep(outputFile) : nextStepInCluster(options, outputFile),
  ].join('\n');
  return done(text, { group: name, file: outputFile, obstacles, notes });
}

async function adoptHosts(options: AdoptOptions, password: string | undefined): Promise<Adoption> {
  const { namespace } = options;
  const inspection = { ...options, password };
  const hosts = await survey(inspection);
  return {
    hosts,
    blocking: blockingObstacles(hosts, rerunOf(options)),
    obstacles: obstaclesOf(hosts, rerunOf(options)),
    draft: (name) =>
      groupDraft(name, hosts, groupSchemaUrl(), { namespace, copiesSettings: true, tls: options }),
    savePassword: () => savePassword(hosts, inspection),
    nextStep: () =>
      'Next: review the file, put it into /var/lib/understudy-controller, and run: understudy setup',
  };
}

function nextStepInCluster({ kubeconfig, context }: AdoptOptions, file: string): string {
  const apply = commandLine(['kubectl', ...optionsOf({ kubeconfig, context }), 'apply', '-f', file]);
  return `Next: read the file and create its Secrets (step 3 of docs/kubernetes.md). Then run: ${apply}`;
}

export async function givenPassword(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined;
  const use = { field: '--password-from', isPassword: true };
  return (await resolveSecret({ file }, use, { env: process.env, folder: process.cwd() })).reveal();
}

/** The file from which the service reads the password (deploy/systemd/understudy.service). */
const passwordFile = `${secretsFolder}/redis-password`;

/** Saves the Redis password for the controller without printing it. By default it comes from a host's Redis config. */
async function savePassword(
  hosts: readonly SurveyedHost[],
  inspection: SurveyOptions,
): Promise<string | undefined> {
  const at = hosts.findIndex(({ redis }) => redis?.password !== undefined);
  if (at < 0 || existsSync(passwordFile)) return undefined;
  const password = inspection.password ?? (await passwordAt(inspection, at));
  try {
    await putFile(passwordFile, `${password}\n`, 0o600);
    return `The password of Redis is in ${passwordFile}, where the service looks for it.`;
  } catch (cause) {
    return `${errorText(cause)} The password of Redis must be put there.`;
  }
}

export function hostSummary(host: SurveyedHost, _at: number, hosts: readonly SurveyedHost[]): string {
  const { name, redis } = host;
  const info = redis?.info;
  if (info === undefined) return `${name}: no Redis that could be examined.`;
  const role = isReplica(host) ? `a replica of ${nameAt(info.follows, hosts)}` : 'a primary';
  const running = foundPrograms(hosts).filter((program) => isSingleton(program) && program.on.includes(host));
  const programs = running.length === 0 ? '' : `, with ${running.map(({ unit }) => unit).join(', ')}`;
  return `${name}: ${info.version ?? 'Redis'}, ${role}, ${plural(info.keys, 'key')}${programs}.`;
}

const nameAt = (address: string | undefined, hosts: readonly SurveyedHost[]): string =>
  hosts.find((host) => host.address === address)?.name ?? address ?? '?';

/** The given name, else the common prefix of the program names (such as quantshift), else "main". */
export function groupName(given: string | undefined, hosts: readonly SurveyedHost[]): string {
  if (given !== undefined) {
    if (dnsSubdomain.safeParse(given).success) return given;
    throw new UnderstudyError(
      'BadUsage',
      `--name ${given}: lower-case letters, digits, hyphens and dots only. To keep such a name for Sentinel clients, set spec.redis.masterName afterwards.`,
    );
  }
  const prefixes = foundPrograms(hosts)
    .filter(isSingleton)
    .map(({ unit }) => unit.split(/[-.]/)[0] ?? '');
  const [start = ''] = prefixes;
  const isCommon = prefixes.every((other) => other === start) && dnsSubdomain.safeParse(start).success;
  return isCommon ? start : 'main';
}

/** Returns a function from group name to output path. Throws early, before any SSH, if `place` is an existing file. */
function outputPathFor(place: string): (name: string) => string {
  const path = resolve(place);
  const isFolder = existsSync(path) && statSync(path).isDirectory();
  if (!isFolder) checkNew(path);
  return (name) => (isFolder ? join(path, `${name}.yaml`) : path);
}

function checkNew(file: string): void {
  if (existsSync(file))
    throw new UnderstudyError(
      'EditFailed',
      `${file} is there already, and was left as it is. Name another file (--file), or move this one away.`,
    );
}

/** Throws if a group in the folder already has one of these servers: two groups would undo each other's work. */
export async function checkUnmanaged(folder: string, hosts: readonly SurveyedHost[]): Promise<void> {
  const { documents } = await listDocuments({ file: folder }).catch(() => ({ documents: [] }));
  for (const { location: file, parsed } of documents) {
    const nodes = parsed.ok ? parsed.group.spec.nodes : [];
    const managedNode = nodes.find(({ redis }) =>
      hosts.some(
        ({ address, tlsName, redis: own }) =>
          [address, tlsName].includes(redis.host) && redis.port === own?.port,
      ),
    );
    if (managedNode !== undefined)
      throw new UnderstudyError(
        'EditFailed',
        `${file} has a group with ${managedNode.name} already. Nothing was written.`,
      );
  }
}
