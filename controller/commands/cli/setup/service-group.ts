import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { FailoverGroup, NodeSpec, SecretSource } from '../../../../crd/failover-group.ts';
import { formatProblem } from '../../../../crd/parse.ts';
import type { Finding } from '../../../../reconcilers/reasons.ts';
import { blocker } from '../../../../reconcilers/requests/exclusions.ts';
import { originOf, serviceOf, unitText } from '../../../adapters/secrets/secret-path.ts';
import { serviceFolder } from '../../../adapters/stores/file/options-for-file.ts';
import type { GroupChoice, ListedDocument } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { databaseFileOf } from '../../access/database/choose-database.ts';
import { listFiles } from '../../access/file/file-access.ts';
import { listDocuments, usingGroup } from '../../access/open-group.ts';
import { type SshConfig, sshConfigOf } from '../../operations/survey/ssh-program.ts';
import { recordedNow } from '../submit-request.ts';
import { type AdminLogin, type Destination, destinationOf, logIn, type Session } from './admin-logins.ts';
import type { ChangeFlags, SetupFlags } from './changes.ts';
import { secretsFolder } from './local-files.ts';
import { readRecord } from './setup-record.ts';

/** A group that understudy.service manages, and where it is stored. */
export interface ServiceGroup {
  /** The group's YAML file. For a group in a database, the path that it would have. */
  readonly file: string;
  readonly group: FailoverGroup;
  /** The file with the connection string, if the group is in a database. */
  readonly database?: string | undefined;
  /** From --state-dir. */
  readonly stateDir: string | undefined;
}

export const choiceOf = ({ file, group, database, stateDir }: ServiceGroup): GroupChoice =>
  database === undefined
    ? { file, stateDir }
    : { file, stateDir, databaseFrom: database, group: group.metadata.name };

/** The database that --database-from names, or that this machine's service uses. */
export const serviceDatabase = ({ databaseFrom }: ChangeFlags): string | undefined =>
  databaseFileOf({ databaseFrom, file: serviceFolder });

/** Teardown appends this to the name of the group's file, so that no controller picks it up. */
export const removingSuffix = '.removing';

export function unfinishedTeardown(folder: string = serviceFolder): string | undefined {
  const name = (existsSync(folder) ? readdirSync(folder) : []).find((one) => one.endsWith(removingSuffix));
  return name === undefined ? undefined : join(folder, name);
}

/** Lists the service's groups. Throws if one is invalid, since it may use the same hosts or secrets. */
export async function serviceGroups(flags: SetupFlags): Promise<ServiceGroup[]> {
  const valid = ({ parsed }: ListedDocument): FailoverGroup => {
    if (parsed.ok) return parsed.group;
    throw new UnderstudyError('GroupInvalid', parsed.problems.map(formatProblem).join('\n'));
  };
  const database = serviceDatabase(flags);
  const files = existsSync(serviceFolder) ? (await listFiles({ file: serviceFolder })).documents : [];
  const rows =
    database === undefined ? [] : (await listDocuments({ file: '', databaseFrom: database })).documents;
  const { stateDir } = flags;
  const inFiles = files.map((one) => ({ file: one.location, group: valid(one), stateDir }));
  const stored = rows
    .map(valid)
    .map((group) => ({ file: `${serviceFolder}/${group.metadata.name}.yaml`, group, database, stateDir }));
  // After an interrupted move a group is in both stores. The source of the move wins.
  const all = flags.fileMode === true ? [...stored, ...inFiles] : [...inFiles, ...stored];
  return all.filter(
    (one) => all.find(({ group }) => group.metadata.name === one.group.metadata.name) === one,
  );
}

/** The group that --file and --group select. */
export async function chosenGroup(flags: SetupFlags): Promise<ServiceGroup> {
  const { file = serviceFolder, group, stateDir } = flags;
  if (flags.file === undefined && serviceDatabase(flags) !== undefined) {
    const all = await serviceGroups(flags);
    const [only, second] = all.filter(
      (one) => one.group.metadata.name === (group ?? one.group.metadata.name),
    );
    if (only !== undefined && second === undefined) return only;
    const names = all.map((one) => one.group.metadata.name).join(', ');
    throw new UnderstudyError('GroupInvalid', `Choose one of the groups with --group: ${names}.`);
  }
  const found = await usingGroup({ file, group, stateDir }, async (access) => ({
    stateDir,
    file: access.location,
    group: access.group,
  }));
  if (existsSync(serviceFolder) && realpathSync(dirname(found.file)) === realpathSync(serviceFolder))
    return { ...found, file: join(serviceFolder, basename(found.file)) };
  throw new UnderstudyError(
    'BadUsage',
    `The service manages only the groups in ${serviceFolder}. Move ${found.file} there first.`,
  );
}

const leadsTo = ({ host, addresses, port }: SshConfig, { ssh }: Pick<NodeSpec, 'ssh'>): boolean =>
  ssh?.port === port && [host, ...addresses].includes(ssh.host);

/** Finds the existing group of these hosts. Returns undefined if they need a new one. */
export async function groupOfHosts(
  destinations: readonly Destination[],
  flags: SetupFlags,
): Promise<ServiceGroup | undefined> {
  const all = await serviceGroups(flags);
  const name = flags.group ?? flags.name;
  const hasHost = ({ group }: ServiceGroup, { config }: Destination): boolean =>
    group.spec.nodes.some(
      (node) => leadsTo(config, node) && (flags.port ?? node.redis.port) === node.redis.port,
    );
  const matching = all.filter((one) =>
    name === undefined
      ? destinations.length === 0 || destinations.some((host) => hasHost(one, host))
      : one.group.metadata.name === name,
  );
  const isAmbiguous = matching.length > 1 || (destinations.length === 0 && all.length > 0);
  const found =
    flags.file !== undefined || isAmbiguous ? await chosenGroup({ ...flags, group: name }) : matching[0];
  const unknownHost = found && destinations.find((host) => !hasHost(found, host));
  if (found === undefined || unknownHost === undefined) return found;
  throw new UnderstudyError(
    'BadUsage',
    `${unknownHost.place} is not a node of the group ${found.group.metadata.name}. Add it to spec.nodes in ${found.file}, then run this again.`,
  );
}

/**
 * Returns the SSH destination of a node: `place` if ssh_config resolves it to the node's address, else that address.
 */
export async function destinationAt(place: string, ssh: NonNullable<NodeSpec['ssh']>): Promise<Destination> {
  const config = await sshConfigOf(place);
  return leadsTo(config, { ssh }) ? { place, config } : destinationOf(ssh.host, [`-oPort=${ssh.port}`]);
}

/** Logs in to every node as the operator. Returns the logins in the order of `spec.nodes`. */
export async function logInToNodes(
  session: Session,
  { file, group }: ServiceGroup,
  given: readonly Destination[],
): Promise<AdminLogin[]> {
  const record = dirname(file) === serviceFolder ? await readRecord(group.metadata.name) : undefined;
  const destinations = group.spec.nodes.map(async (node) => {
    if (node.ssh === undefined)
      throw new UnderstudyError(
        'NotSupported',
        `The node ${node.name} has no ssh in the spec, which this command needs.`,
      );
    const named = given.find(({ config }) => leadsTo(config, node));
    return named ?? destinationAt(record?.logins[node.name] ?? node.name, node.ssh);
  });
  const knownHosts = await secretFile(group.spec.ssh?.knownHostsFrom, dirname(file));
  return logIn(session, await Promise.all(destinations), knownHosts);
}

/**
 * Returns a secret's path, with a systemd credential traced to its source file. Undefined if the secret is not a file.
 */
export async function secretFile(
  source: SecretSource | undefined,
  folder: string = serviceFolder,
): Promise<string | undefined> {
  if (source?.file === undefined) return undefined;
  const file = resolve(folder, source.file);
  if (serviceOf(file) === undefined) return file;
  return (await originOf(file, unitText)) ?? join(secretsFolder, basename(file));
}

/** The primary's name, or a finding about the operation in progress that blocks a setup. */
export const primaryOrBlocker = (choice: GroupChoice): Promise<string | Finding> =>
  usingGroup(choice, async (access) => {
    const { status } = await access.record();
    const running = blocker(recordedNow(access, status), 'setup');
    return running ?? status.currentPrimary ?? access.group.spec.primary;
  });

/** Returns the primary's name. Throws UnderstudyError if an operation in progress blocks a setup. */
export async function checkSettled(choice: GroupChoice): Promise<string> {
  const found = await primaryOrBlocker(choice);
  if (typeof found === 'string') return found;
  throw new UnderstudyError('EditFailed', `Nothing was changed. ${found.message}`);
}
