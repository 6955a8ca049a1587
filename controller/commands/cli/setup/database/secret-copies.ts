import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { secretSourcesIn } from '../../../../../crd/spec/secret-source.ts';
import { reachOf } from '../../../../adapters/leadership/succession.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { usingGroup } from '../../../access/open-group.ts';
import { probeBeforeChange } from '../../../operations/probe.ts';
import type { Change } from '../changes.ts';
import { secretsFolder } from '../local-files.ts';
import { choiceOf, type ServiceGroup, secretFile } from '../service-group.ts';
import { recordFile } from '../setup-record.ts';
import { type Machine, type Machines, readFiles, writeFiles } from './machines.ts';

async function inSecretsFolder(sources: readonly Parameters<typeof secretFile>[0][]): Promise<string[]> {
  const files = await Promise.all(sources.map((source) => secretFile(source)));
  return files.flatMap((file) => (file?.startsWith(`${secretsFolder}/`) ? file : []));
}

/**
 * Lists the files that setup creates for a controller: SSH keys, known hosts, the Redis password and the setup record.
 */
export async function credentialFiles({ metadata, spec: { ssh, redis } }: FailoverGroup): Promise<string[]> {
  const publicKey = (await inSecretsFolder([ssh?.privateKeyFrom])).map((file) => `${file}.pub`);
  const secrets = await inSecretsFolder([ssh?.privateKeyFrom, ssh?.knownHostsFrom, redis.auth?.passwordFrom]);
  return [...secrets, ...publicKey, recordFile(metadata.name)];
}

async function sharedFiles(group: FailoverGroup): Promise<string[]> {
  const named = await inSecretsFolder(secretSourcesIn(group.spec).map(([, source]) => source));
  return [...new Set([...(await credentialFiles(group)), ...named])];
}

/** Reads the nodes' secret files that this machine lacks. If it is not a node, also those that differ from its own. */
export async function filesToFetch(
  group: FailoverGroup,
  { own, nodes }: Machines,
): Promise<ReadonlyMap<string, string>> {
  const files = await sharedFiles(group);
  const here = await readFiles(own, files);
  const there = await Promise.all(nodes.filter((node) => node !== own).map((node) => readFiles(node, files)));
  const isNeeded = ([file, content]: readonly [string, string]): boolean =>
    nodes.includes(own) ? !here.has(file) : here.get(file) !== content;
  return new Map([...new Map(there.toReversed().flatMap((found) => [...found]))].filter(isNeeded));
}

export function fetchChanges({ own }: Machines, files: ReadonlyMap<string, string>): Change[] {
  if (files.size === 0) return [];
  const summary = "Copy the group's secrets from the nodes";
  return [{ on: own.name, summary, details: [...files.keys()], apply: () => writeFiles(own, files) }];
}

/**
 * Plans to copy this machine's secret files to the other nodes. With a database, each node runs a controller.
 * `isChanging`: earlier steps of this setup change those files.
 */
export async function shareChanges(
  { own, nodes }: Machines,
  found: ServiceGroup,
  isChanging: boolean,
): Promise<Change[]> {
  const files = await sharedFiles(found.group);
  const differingFiles = async (node: Machine): Promise<Map<string, string>> => {
    const [here, there] = await Promise.all([readFiles(own, files), readFiles(node, files)]);
    return new Map([...here].filter(([file, content]) => there.get(file) !== content));
  };
  const changes = nodes.map(async (node): Promise<Change[]> => {
    if (node === own) return [];
    const details = isChanging ? files : [...(await differingFiles(node)).keys()];
    const apply = async (): Promise<void> => {
      const copies = await differingFiles(node);
      await checkOwnSecrets(found, copies, own.name);
      await writeFiles(node, copies);
    };
    return details.length === 0
      ? []
      : [{ on: node.name, summary: "Copy the group's secrets from this machine", details, apply }];
  });
  return (await Promise.all(changes)).flat();
}

/** Throws UnderstudyError if this machine's secrets may be outdated: they must not replace another controller's. */
function checkOwnSecrets(
  found: ServiceGroup,
  copies: ReadonlyMap<string, string>,
  own: string,
): Promise<void> {
  const { group } = found;
  return usingGroup(choiceOf(found), async (access) => {
    const { situation, recorded, leader } = await probeBeforeChange(access);
    const password = (await secretFile(group.spec.redis.auth?.passwordFrom)) ?? '';
    const isFollower = leader !== undefined && leader !== own;
    if (recorded.passwordRotation !== undefined && copies.has(password) && isFollower)
      throw new UnderstudyError(
        'EditFailed',
        `Redis accepts two passwords, and only the leader is sure to have the current one. Run the setup on ${leader}.`,
      );
    const { redis, hosts } = reachOf(situation.observation);
    const unreached = group.spec.nodes.filter(({ name }) => !redis.includes(name) || !hosts.includes(name));
    if (unreached.length > 0)
      throw new UnderstudyError(
        'EditFailed',
        `This machine's secrets were not copied, because they do not reach Redis or SSH on ${unreached.map(({ name }) => name).join(', ')}. If they are outdated, run the setup on the other node.`,
      );
  });
}
