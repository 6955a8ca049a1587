import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { redisUnitOf } from '../../../../crd/spec/node-spec.ts';
import { isTimer } from '../../../../crd/spec/unit-spec.ts';
import { fenceOff } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import {
  type Installation,
  type Installed,
  installNode,
  installTried,
} from '../../../adapters/hosts/ssh/node-installation.ts';
import { sshLogins } from '../../../adapters/hosts/ssh/transport/connect-ssh.ts';
import type { SshTarget } from '../../../adapters/hosts/ssh/transport/ssh-login.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingGroup } from '../../access/open-group.ts';
import { installationOf } from '../node/installation.ts';
import { type AdminLogin, asRoot } from './admin-logins.ts';
import type { Change } from './changes.ts';
import { choiceOf, type ServiceGroup } from './service-group.ts';
import type { RecordedNode, SetupRecord } from './setup-record.ts';

/** What is installed and enabled on a node. Setup and teardown plan their changes from this. */
export interface NodeState {
  readonly name: string;
  readonly ssh: SshTarget;
  readonly redis: RecordedNode['redis'];
  readonly login: AdminLogin;
  /** Equal for two logins only if they lead to the same machine. */
  readonly identity: string;
  /** True if no setup has been completed on the node: it is new to the group, or was rebuilt. */
  readonly isNew: boolean;
  readonly isInstalled: boolean;
  /** Other groups that are installed on its Redis unit, as after a change of `metadata.name`. */
  readonly otherGroups: readonly string[];
  /** The restricted user that the installer has created or would create. */
  readonly user: string;
  readonly restartsRedis: boolean;
  /** The units with the drop-in for Restart=no: that of Redis, or the one that the node was last set up with. */
  readonly unitsWithDropIn: readonly string[];
  readonly enabledUnits: readonly string[];
  /** Programs that are running, or trying to, but are not enabled at boot. */
  readonly startedUnits: readonly string[];
  readonly missingUnits: readonly string[];
}

const dropInFolder = (unit: string): string => `/etc/systemd/system/${unit}.d`;
const restartDropIn = (unit: string): string => `${dropInFolder(unit)}/understudy-restart.conf`;
/**
 * The drop-in that turns off systemd's restarts of Redis. Without retries, Redis has to wait for the network at boot.
 */
const restartSettings = [
  '[Unit]',
  'Wants=network-online.target',
  'After=network-online.target',
  '[Service]',
  'Restart=no',
];

const disabling = 'Disable the programs at boot, since the controller starts them';

/** False for the unit of the virtual IP, which the installer itself writes and removes. */
export const isProgram = (unit: string): boolean => !unit.startsWith('understudy-address-');
export const programsOf = ({ spec }: FailoverGroup): string[] =>
  spec.units.map(({ name }) => name).filter(isProgram);

/** Identifies a machine by boot ID and PID namespace: clones share a machine ID, and containers may share a boot ID. */
export const printIdentity =
  'echo identity $(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/pid)';

/** Reads each node's state over SSH, and changes nothing. `logins` are in the order of the spec. */
export async function inspectNodes(
  group: FailoverGroup,
  logins: readonly AdminLogin[],
  record?: SetupRecord,
): Promise<NodeState[]> {
  const states = group.spec.nodes.map(({ name, ssh, redis: { host, port } }, index) => {
    const login = logins[index];
    return login && ssh ? inspectNode(group, { name, ssh, redis: { host, port }, login }, record) : [];
  });
  return (await Promise.all(states)).flat();
}

export async function inspectNode(
  group: FailoverGroup,
  node: Pick<NodeState, 'name' | 'ssh' | 'redis' | 'login'>,
  record?: SetupRecord,
): Promise<NodeState> {
  const [{ metadata, spec }, { name, ssh, login }] = [group, node];
  const programs = programsOf(group);
  const redisUnit = redisUnitOf(spec, name);
  const units = [redisUnit, ...programs];
  const script = `${printIdentity}
    [ ! -e /etc/understudy/${metadata.name}.conf ] || echo installed
    for unit in ${shellWord(redisUnit)} $(sed -n 's/^redis-unit //p' /etc/understudy/${metadata.name}.conf 2>/dev/null); do
      [ ! -e "${restartDropIn('$unit')}" ] || printf 'drop-in %s\\n' "$unit"
    done
    sed -n 's/^\\([^ ]*\\) ALL=.*/user \\1/p' /etc/sudoers.d/understudy 2>/dev/null || :
    redis=$(systemctl show -P Id -- ${shellWord(redisUnit)})
    for file in $(grep -ls '^redis-unit ' /etc/understudy/*.conf); do
      [ "$(systemctl show -P Id -- "$(sed -n 's/^redis-unit //p' "$file")")" != "$redis" ] || echo group "$(basename "$file" .conf)"
    done
    for unit in ${units.map(shellWord).join(' ')}; do
      for fact in $(systemctl show -p LoadState,ActiveState,UnitFileState,Restart -- "$unit"); do printf '%s %s\\n' "$unit" "$fact"; done
    done`;
  const facts = new Set((await asRoot(login, script)).split('\n'));
  const user = facts.has(`user ${ssh.user}`) ? ssh.user : 'understudy';
  const isAdded = record !== undefined && record.logins[name] === undefined;
  return {
    ...node,
    identity: [...facts].find((fact) => fact.startsWith('identity ')) ?? '',
    isNew: needsInstallation({ ssh, user })
      ? !facts.has('installed')
      : isAdded || login.hostKeys.isReplacement === true,
    isInstalled: facts.has('installed'),
    otherGroups: [...facts]
      .flatMap((fact) => /^group ([a-z0-9][a-z0-9.-]*)$/.exec(fact)?.[1] ?? [])
      .filter((other) => other !== metadata.name),
    user,
    restartsRedis: !facts.has(`${redisUnit} Restart=no`),
    unitsWithDropIn: [...facts].flatMap((fact) => /^drop-in ([\w:.@\\-]+)$/.exec(fact)?.[1] ?? []),
    enabledUnits: programs.filter((unit) => facts.has(`${unit} UnitFileState=enabled`)),
    startedUnits: programs.filter(
      (unit) => facts.has(`${unit} UnitFileState=disabled`) && !facts.has(`${unit} ActiveState=inactive`),
    ),
    missingUnits: units.filter((unit) => facts.has(`${unit} LoadState=not-found`)),
  };
}

/** True if the controller logs in as the restricted user. With an ordinary login, the node script is piped over SSH. */
const needsInstallation = ({ ssh, user }: Pick<NodeState, 'ssh' | 'user'>): boolean => ssh.user === user;

export function installedParts(group: FailoverGroup, { name: node, user }: NodeState): string[] {
  const [{ name }, spec] = [group.metadata, group.spec];
  const helpers = [
    ...(spec.switchover.shutdownHoldSeconds > 0 ? ['handover'] : []),
    ...(spec.units.some(({ standby }) => standby === 'Warm') ? ['keepalive'] : []),
    'reset',
  ];
  return [
    `the user ${user}, which can run only the node script, and /etc/sudoers.d/understudy`,
    '/usr/local/lib/understudy and /usr/local/bin/understudy-gate',
    `/etc/understudy/${name}.conf`,
    `/etc/systemd/system-generators/understudy-${name}, the start hook of ${redisUnitOf(spec, node)}`,
    `/var/lib/understudy/${name}/start, with a copy of the Redis password and any client certificate`,
    ...spec.units.map((unit) => `/etc/systemd/system/${unit.name}.d/understudy.conf`),
    ...spec.units
      .filter((unit) => isTimer(unit.name))
      .map((unit) => `the same drop-in for the job of ${unit.name}`),
    ...helpers.map((kind) => `/etc/systemd/system/understudy-${kind}-${name}.service`),
    ...(programsOf(group).length === 0
      ? []
      : [`/etc/systemd/system/understudy-policies-${name}.service, if the node has a container engine`]),
    `/etc/systemd/system/soft-reboot.target.d/understudy-${name}.conf`,
    ...(spec.address === undefined ? [] : [`the unit of the virtual IP ${spec.address.ip}`]),
  ];
}

/** A removal keeps these, since Redis may still listen on the virtual IP. */
const partsKeptOnRemoval = ({ metadata: { name }, spec }: FailoverGroup): string[] =>
  spec.address === undefined ? [] : [`/etc/sysctl.d/60-understudy-${name}.conf`];

/** Runs `node install`, or `node uninstall` if `removal` gives that command's extra arguments. Returns what changed. */
export function runInstaller(
  choice: GroupChoice,
  node: NodeState,
  removal?: readonly string[],
): Promise<string[]> {
  const { name, ssh, redis, user, login } = node;
  return usingGroup(choice, async (access) => {
    const controller = sshLogins(access.group, access.secrets)(ssh);
    const installation = await installationOf(access, removal === undefined ? 'install' : 'remove', {
      node: name,
      user,
      redisPort: redis.port,
    });
    if (removal === undefined) {
      return changesOf(await installTried(login, controller, installation));
    }
    const changes: string[] = [];
    for (const one of removalsOn(node, { ...installation, more: removal }))
      changes.push(...changesOf(await installNode(login, controller, one, 'remove')));
    return changes;
  });
}

function changesOf(result: Installed): string[] {
  if (result.kind !== 'done') throw new UnderstudyError('EditFailed', result.message);
  return result.lines.filter((line) => !line.startsWith('unchanged: '));
}

/** The installer begins each line with a verb. Any line that is not known to be routine may need the operator. */
const isRoutine = (line: string): boolean => /^(wrote|removed|reloaded|created|allowed) /.test(line);

/** Lists the groups to uninstall: the active one first, before its lease expires. */
export function removalsOn({ isInstalled, otherGroups }: NodeState, own: Installation): Installation[] {
  // Uninstall the other groups without access to Redis, so that their outdated settings cannot reach redis.conf.
  const { redis: _access, ...filesOnly } = own;
  return isInstalled
    ? [own, ...otherGroups.map((group) => ({ ...filesOnly, group }))]
    : [...otherGroups.map((group) => ({ ...own, group })), own];
}

/** Returns the uninstaller's arguments that reset Redis settings to their values from before the setup. */
export const resetArguments = ({ settings }: SetupRecord, node: string): string[] =>
  Object.entries({ ...fenceOff, ...settings[node] }).map(([name, value]) => `reset=${name}:${value}`);

export function restartDropInRemoval({ name: on, login, unitsWithDropIn }: NodeState): Change[] {
  return unitsWithDropIn.map((unit) => {
    const file = restartDropIn(unit);
    const script = `rm ${shellWord(file)}; rmdir ${shellWord(dropInFolder(unit))} || :; systemctl daemon-reload`;
    return { on, summary: `Delete ${file}`, apply: () => asRoot(login, script) };
  });
}

function refuseSecondGroup({ metadata, spec }: FailoverGroup, node: NodeState): void {
  const [other] = node.otherGroups;
  if (other === undefined) return;
  const remedy = node.isInstalled
    ? `Remove both before you set one up again: ${operatorCommand({}, 'teardown', '--group', metadata.name)}`
    : `Set metadata.name or --name to ${other}: under another name, the controller cannot use this host. To rename the group after that, first run: ${operatorCommand({}, 'teardown', '--group', other)}`;
  throw new UnderstudyError(
    'BadUsage',
    `Nothing was changed: ${redisUnitOf(spec, node.name)} on ${node.name} belongs to the group ${other}, so it cannot belong to ${metadata.name} too. ${remedy}`,
  );
}

/**
 * Lists the changes that setup makes on a node. Restart=no is optional, so only the node's first setup adds it.
 * It follows Redis to another unit.
 */
export function nodeChanges(serviceGroup: ServiceGroup, node: NodeState, isFirstSetup: boolean): Change[] {
  const { file, group, database } = serviceGroup;
  const { name: on, login, enabledUnits, missingUnits } = node;
  refuseSecondGroup(group, node);
  if (missingUnits.length > 0)
    throw new UnderstudyError(
      'BadUsage',
      `${on} has no ${missingUnits.join(', ')}. Install it there, or correct its name in --unit or ${database === undefined ? file : 'the spec'}. Nothing was changed.`,
    );
  const changes: Change[] = [];
  const redisUnit = redisUnitOf(group.spec, on);
  const previousUnits = node.unitsWithDropIn.filter((unit) => unit !== redisUnit);
  // Before the installation: if setup is interrupted after that, the next run no longer treats the node as new.
  if ((isFirstSetup || node.isNew || previousUnits.length > 0) && node.restartsRedis)
    changes.push({
      on,
      summary: `Set Restart=no for ${redisUnit}, so that it cannot come back with old data`,
      details: [restartDropIn(redisUnit)],
      brief: [`Set Restart=no for ${redisUnit}, since the controller restarts it`],
      undo: 'A teardown deletes the file',
      apply: () =>
        asRoot(
          login,
          `umask 022
          file=${shellWord(restartDropIn(redisUnit))} folder=${shellWord(dropInFolder(redisUnit))}
          mkdir -p "$folder"
          printf '%s\\n' ${restartSettings.map(shellWord).join(' ')} >"$file.new"
          sync -d "$file.new"
          mv "$file.new" "$file"
          sync -d "$folder" /etc/systemd/system
          systemctl daemon-reload`,
        ),
    });
  changes.push(...restartDropInRemoval({ ...node, unitsWithDropIn: previousUnits }));
  const summary = node.isInstalled
    ? 'Update the node script and guards where they differ'
    : 'Install the node script and guards';
  if (needsInstallation(node))
    changes.push({
      on,
      summary,
      brief: [node.isInstalled ? summary : `${summary}, and the restricted user ${node.user}`],
      details: [...installedParts(group, node), ...partsKeptOnRemoval(group)],
      undo: 'A teardown removes them. It keeps the sysctl file, since Redis may listen on the virtual IP, and /var/lib/understudy with the epoch and the preserved snapshots',
      apply: async (report) => {
        const lines = await runInstaller(choiceOf(serviceGroup), node);
        for (const line of lines) report(line, isRoutine(line));
        if (lines.length === 0) report('up to date');
      },
    });
  if (enabledUnits.length > 0)
    changes.push({
      on,
      summary: disabling,
      details: enabledUnits,
      brief: [disabling],
      undo: 'A teardown enables them on the primary only, so that they cannot run twice',
      apply: () => asRoot(login, `systemctl disable -- ${enabledUnits.map(shellWord).join(' ')}`),
    });
  return changes;
}
