import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { maxLagSeconds } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { isRemoved, withMembers } from '../../../../reconcilers/facts/members.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import type { GroupAccess, GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingGroup } from '../../access/open-group.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { probeBeforeChange } from '../../operations/probe.ts';
import { sshConfigOf } from '../../operations/survey/ssh-program.ts';
import { type CommandOutcome, refused, timedOut } from '../outcome.ts';
import { asRoot, knownLogin, type Session } from './admin-logins.ts';
import type { Change } from './changes.ts';
import { machinesOf } from './database/machines.ts';
import { retireController } from './database/move-group.ts';
import { stopChange } from './database/node-services.ts';
import { credentialFiles } from './database/secret-copies.ts';
import { droppedProgramChanges } from './dropped-programs.ts';
import { sourceRemoval } from './git/service-source.ts';
import {
  inspectNode,
  type NodeState,
  printIdentity,
  programsOf,
  resetArguments,
  restartDropInRemoval,
  runInstaller,
} from './node-changes.ts';
import {
  checkSettled,
  choiceOf,
  destinationAt,
  type ServiceGroup,
  secretFile,
  serviceGroups,
} from './service-group.ts';
import { emptyRecord, type RecordedNode, type SetupRecord } from './setup-record.ts';

/** The plan for cleaning up machines that an earlier setup installed, and that are no longer in `spec.nodes`. */
export interface NodeRemovals {
  readonly changes: readonly Change[];
  /** Removed nodes that cannot be reached over SSH. The next setup tries again. */
  readonly pending: readonly RecordedNode[];
  /** Removed nodes that the controller keeps in the group until another node has taken over as primary. */
  readonly needed: readonly RecordedNode[];
  /** Tells the operator what to do about the `pending` nodes. */
  readonly advice: string;
}

type Endpoint = RecordedNode['redis'];
const isSameEndpoint = (one: Endpoint, other: Endpoint | undefined): boolean =>
  one.host === other?.host && one.port === other.port;

/**
 * Lists the nodes of the last setup that have left the spec. Compares addresses, since names may be changed or reused.
 */
async function removedFrom({ spec }: FailoverGroup, { nodes, logins }: SetupRecord): Promise<RecordedNode[]> {
  const fromLogin = async ([name, place]: [string, string]): Promise<RecordedNode> => {
    const {
      host: alias,
      addresses: [host = alias],
      port,
    } = await sshConfigOf(place);
    const [template] = spec.nodes;
    return {
      name,
      place,
      ssh: { host, port, user: template?.ssh?.user ?? 'understudy' },
      redis: { host, port: template?.redis.port ?? 6379 },
    };
  };
  const oldLogins = Object.entries(logins).filter(([name]) => !spec.nodes.some((node) => node.name === name));
  // An older record has no `nodes`, so the addresses are derived from its SSH logins.
  return (nodes ?? (await Promise.all(oldLogins.map(fromLogin)))).filter(
    ({ ssh, redis }) =>
      !spec.nodes.some((node) => isSameEndpoint(ssh, node.ssh) || isSameEndpoint(redis, node.redis)),
  );
}

/** Plans the cleanup of removed nodes. Throws UnderstudyError if the group still depends on one. */
export async function nodeRemovals(
  session: Session,
  found: ServiceGroup,
  members: readonly NodeState[],
  record: SetupRecord = emptyRecord,
): Promise<NodeRemovals> {
  const [{ group }, { forget = [] }] = [found, session.flags];
  const all = await removedFrom(group, record);
  const choice = choiceOf(found);
  const needed = all.length === 0 ? [] : await usingGroup(choice, (access) => stillInGroup(access, all));
  const member = members.find(({ name }) => forget.includes(name) && !all.some((node) => node.name === name));
  if (member !== undefined)
    throw new UnderstudyError(
      'BadUsage',
      `--forget is for a removed node, but ${member.name} is in spec.nodes. Nothing was changed.`,
    );
  const knownHostsFile = await secretFile(group.spec.ssh?.knownHostsFrom);
  const [reached, pending, advice]: [NodeState[], RecordedNode[], string[]] = [[], [], []];
  for (const node of all.filter((one) => !forget.includes(one.name) && !needed.includes(one))) {
    const login = await knownLogin(session, await destinationAt(node.place, node.ssh), knownHostsFile);
    if (typeof login === 'string') {
      pending.push(node);
      advice.push(
        `The machine of ${node.name} at ${node.ssh.host} is no longer in the spec, but cannot be cleaned up: ${login}. Repeat the setup when it is back. If it is gone for good or only has a new address, run: ${operatorCommand({}, 'setup', '--group', group.metadata.name, '--forget', node.name)}`,
      );
      continue;
    }
    const state = await inspectNode(group, { ...node, login });
    // Skip a machine that is still in the spec under another address.
    if (!members.some(({ identity }) => identity === state.identity)) reached.push(state);
  }
  if (reached.length > 0) await checkSafeToRemove(choice, reached);
  const changes = await Promise.all(
    reached.map(async (node) => [
      ...(await controllerRemoval(session, found, node)),
      ...(await droppedProgramChanges(group, [node], record)),
      uninstallChange(found, node, record, () => checkSafeToRemove(choice, [node])),
      ...restartDropInRemoval(node),
    ]),
  );
  return { changes: changes.flat(), pending, needed, advice: advice.join('\n') };
}

async function stillInGroup(access: GroupAccess, removed: readonly RecordedNode[]): Promise<RecordedNode[]> {
  const { status } = await access.record();
  const { nodes } = withMembers({ spec: access.group.spec, status }).spec;
  return removed.filter(({ redis }) => nodes.some((node) => isSameEndpoint(redis, node.redis)));
}

/** How long setup waits for a removed primary to hand over. That may take a full resync, plus `trialSeconds`. */
const handOverSeconds = 180;

/** Waits until the removed nodes have left the group. Returns the outcome if one of them stays. */
export async function awaitHandOver(
  { terminal }: Session,
  access: GroupAccess,
): Promise<CommandOutcome | undefined> {
  const { spec } = access.group;
  const remainingNames = (status: Status): string =>
    withMembers({ spec, status })
      .spec.nodes.filter(isRemoved)
      .map(({ name }) => name)
      .join(' and ');
  if (!spec.paused) {
    terminal.err(`Waiting up to ${handOverSeconds} s for the handover. Ctrl-C ends only the wait.\n`);
    await untilTrue(access, handOverSeconds, (status) => remainingNames(status) === '');
  }
  const names = remainingNames((await access.record()).status);
  if (names === '') return undefined;
  const fact = `${names} has left the spec, but stays in the group until another node has taken over.`;
  const message = spec.paused
    ? `${fact} The group is paused. Repeat the setup after: ${operatorCommand(access, 'resume')}`
    : `${fact} Repeat the setup then. To see what it waits for, run: ${operatorCommand(access, 'status')}`;
  return (spec.paused ? refused : timedOut)(message, { message });
}

/** Throws unless the primary is among the nodes that stay, and none of them replicates from a removed one. */
async function checkSafeToRemove(choice: GroupChoice, removed: readonly NodeState[]): Promise<void> {
  await checkSettled(choice);
  const { situation, recorded } = await usingGroup(choice, (access) => probeBeforeChange(access));
  const { nodes } = situation.observation;
  const servers = nodes.flatMap(({ redis }) => (redis.state === 'answers' ? redis : []));
  const hasPrimary = nodes.some(
    ({ name, redis }) =>
      name === recorded.currentPrimary && redis.state === 'answers' && redis.role === 'primary',
  );
  const replicationSource = removed.find(({ redis }) =>
    servers.some((one) => one.role === 'replica' && isSameEndpoint(redis, one.of)),
  );
  if (hasPrimary && replicationSource === undefined) return;
  const names = replicationSource?.name ?? removed.map(({ name }) => name).join(' or ');
  throw new UnderstudyError(
    'EditFailed',
    `Nothing was removed, because ${names} has left the spec but may still be the primary. Put it back into spec.nodes, switch over, and then remove it. If it is gone for good, follow the advice of: ${operatorCommand(situation, 'status')}`,
  );
}

/** Plans to uninstall Understudy from a removed node and to stop its Redis. `check` runs again just before that. */
function uninstallChange(
  found: ServiceGroup,
  node: NodeState,
  record: SetupRecord,
  check: () => Promise<void>,
): Change {
  const { unit } = found.group.spec.redis;
  return {
    on: node.name,
    summary: `Take ${node.ssh.host} out of the group, since it has left the spec`,
    details: [
      ...programsOf(found.group).map((name) => `stop ${name}, and leave a guard that never lets it start`),
      "remove the node script, the start hook and the controller's user",
      'edit redis.conf if Redis would start from it as a replica, or with an old password',
      `stop and disable ${unit}, so that no client uses its outdated data; the files stay`,
    ],
    isDisruptive: true,
    apply: async (report) => {
      await check();
      const removal = ['leaves=yes', ...resetArguments(record, node.name)];
      for (const line of await runInstaller(choiceOf(found), node, removal)) report(line);
      await asRoot(node.login, `systemctl disable --now -- "$(systemctl show -P Id -- ${shellWord(unit)})"`);
    },
  };
}

/** Plans to remove the controller that the node runs if the store is a database, unless another group uses the node. */
async function controllerRemoval(
  { flags }: Session,
  { group, database }: ServiceGroup,
  node: NodeState,
): Promise<Change[]> {
  if (database === undefined) return [];
  const groups = await serviceGroups(flags);
  if (groups.some((one) => one.group.spec.nodes.some(({ ssh }) => isSameEndpoint(node.ssh, ssh)))) return [];
  const { own } = await machinesOf(group, []);
  if ((await own.run(printIdentity)).trim() === node.identity)
    throw new UnderstudyError(
      'BadUsage',
      'This machine has left the spec. Nothing was changed. Run this command on a node that stays.',
    );
  const machine = { name: node.name, run: (script: string) => asRoot(node.login, script) };
  return [
    stopChange(machine),
    ...(await sourceRemoval([machine])),
    retireController(machine, await credentialFiles(group)),
  ];
}

/**
 * Returns a refusal while a removed node replicates: it would satisfy `min-replicas-to-write` on an isolated primary.
 */
export async function refuseIfReplicating(
  access: GroupAccess,
  record: SetupRecord,
): Promise<CommandOutcome | undefined> {
  const removed = await removedFrom(access.group, record);
  if (removed.length === 0) return undefined;
  const { nodes } = (await probeBeforeChange(access)).situation.observation;
  const replicas = nodes
    .flatMap(({ redis }) => (redis.state === 'answers' && redis.role === 'primary' ? redis.replicas : []))
    .filter(({ lagSeconds }) => lagSeconds <= maxLagSeconds);
  const attached = removed.find(({ redis }) => replicas.some((replica) => isSameEndpoint(redis, replica)));
  if (attached === undefined) return undefined;
  const message = `${access.group.metadata.name} is not protected yet: ${attached.name} has left the spec, but still replicates and counts for write fencing. Stop its Redis or repair its SSH, and repeat the setup.`;
  return refused(message, { message });
}
