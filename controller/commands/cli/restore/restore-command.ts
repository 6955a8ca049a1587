import { resolve } from 'node:path';
import type { RestoreRequest } from '../../../../crd/requests/restore-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { conditionOf, isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { storeCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { isOriginal, transferSeconds } from '../../../../reconcilers/facts/replication/restoring.ts';
import { formatAge } from '../../../../reconcilers/report/quantities.ts';
import { blocker } from '../../../../reconcilers/requests/exclusions.ts';
import { type Copy, findCopy, NoOwnBackup } from '../../../adapters/backup/find-copy.ts';
import { timeOf } from '../../../adapters/backup/manifest.ts';
import { isClosedByRestore, undoBackupOf } from '../../../adapters/backup/undo.ts';
import { canSaveInParts } from '../../../adapters/restore/undo-backup.ts';
import type { GroupAccess, GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingGroup } from '../../access/open-group.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { whyCannotStart } from '../../operations/who-acts.ts';
import type { CopyOptions } from '../backup/keys-of-copy.ts';
import { agreed } from '../confirmed.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, done, failed, timedOut } from '../outcome.ts';
import { recordedAfterBackup } from '../submit-request.ts';
import type { Terminal } from '../terminal.ts';
import { type FollowedRestore, finishUndoBackup, followRestore } from './follow-restore.ts';
import { restoreKeysCommand } from './restore-keys-command.ts';

/** Runs `restore`: copies single keys back without downtime (--keys), or replaces all data with a backup. */
export async function restoreCommand(terminal: Terminal, options: RestoreOptions): Promise<CommandOutcome> {
  const { id, keys } = options;
  const mistake = mistakeIn(options);
  if (mistake !== undefined) throw new UnderstudyError('BadUsage', `${mistake} Nothing was changed.`);
  return usingGroup(options, (access) =>
    id === undefined || keys === undefined
      ? restoreWhole(terminal, access, options)
      : restoreKeysCommand(terminal, access, { ...options, id, keys }),
  );
}

/** Describes a misleading combination of flags, such as one that would replace all data instead of some keys. */
function mistakeIn({ id, keys, undo, replace }: RestoreOptions): string | undefined {
  if (undo === true && (id !== undefined || keys !== undefined))
    return '--undo brings all data back as it was before the last restore, so it takes no backup and no --keys.';
  if (keys !== undefined && id === undefined) return '--keys needs a backup, such as: latest';
  if (keys === undefined && replace === true)
    return '--replace is for single keys (--keys). Without it, all data is replaced anyway.';
  return undefined;
}

interface RestoreOptions extends GroupChoice, Omit<CopyOptions, 'id'> {
  readonly id?: string | undefined;
  readonly replace?: boolean | undefined;
  /** The standby that becomes primary with the data; absent: one that is in sync. */
  readonly node?: string | undefined;
  readonly undo?: boolean | undefined;
  readonly yes?: boolean | undefined;
}

const programsWaitSeconds = 120;

/** Asks the controller to replace all data by that of a backup, and waits for the result. */
async function restoreWhole(
  terminal: Terminal,
  access: GroupAccess,
  options: RestoreOptions,
): Promise<CommandOutcome> {
  const request = await confirmRequest(terminal, options, access);
  const progress = new LiveProgress(terminal);
  try {
    const result = await runRestore(access, request, (step) => progress.step(step));
    if (result === undefined) return noController(access);
    const outcome = await outcomeOf(access, result, progress);
    if (result.running !== undefined) await finishUndoBackup(terminal, access, result.running, progress);
    return outcome;
  } finally {
    progress.end();
  }
}

/**
 * Runs the restore. With --to, or if the controller cannot read the backup, this command serves it as the `supplier`.
 */
async function runRestore(
  access: GroupAccess,
  request: RestoreRequest,
  say: (step: string) => void,
): Promise<FollowedRestore | undefined> {
  const result = await followRestore(access, request, say);
  if (result?.failure?.inStore !== true) return result;
  const { preserved, ...status } = (await access.record()).status;
  const copy = await localCopy(access, status, { id: request.backup, to: request.directory });
  if (request.supplier !== undefined || (copy === undefined && preserved === undefined)) return result;
  say('the controller cannot use the backup, so this command supplies it: keep it running');
  const time = new Date().toISOString();
  return followRestore(access, { ...request, time, supplier: { time } }, say);
}

/**
 * Finds the backup, if this command can read the store. Throws NoOwnBackup, whose advice then has this command's
 * options.
 */
function localCopy(
  { group, secrets, commandOptions }: GroupAccess,
  status: Status,
  { id, to }: Pick<RestoreOptions, 'id' | 'to'>,
): Promise<Copy | undefined> {
  return findCopy({ group, secrets, commandOptions, nodes: [], to }, status, id).catch((cause: unknown) => {
    if (cause instanceof NoOwnBackup) throw cause;
    return undefined;
  });
}

const refusal = (obstacle: string): UnderstudyError =>
  new UnderstudyError('AlreadyRunning', `No data was restored. ${obstacle}`);

const loadRisk =
  'While a standby loads the backup, it cannot take over: with two nodes there is no failover, and the programs need the controller to keep running.';
const resyncRisk =
  'They start again before the other nodes have resynced. Until then the backup is the only second copy, and a crash of the new primary stops the group.';
const briefStopNeeds = [
  "A brief stop needs Redis 7 or later, and a redis-server of the same series on the controller's machine,",
  'with memory for the data. To give it one, see docs/backups.md#restore-all-data.',
];

/** Undefined if unknown: only a command on the controller's machine can check its redis-server. */
async function willStopBriefly(access: GroupAccess, status: Status): Promise<boolean | undefined> {
  if (access.isRemote === true || access.hasPeers === true) return undefined;
  return usingNodes(access, async (nodes) => {
    const primary = nodes.find(({ name }) => name === status.currentPrimary);
    return primary && canSaveInParts(primary);
  }).catch(() => undefined);
}

/**
 * Explains what a restore risks and keeps. A group that lost the only copy of the last restore already refuses writes.
 */
async function consequences(access: GroupAccess, status: Status, undo: string): Promise<string> {
  const lostCopy = isClosedByRestore(status) ? status.internal?.onlyCopy : undefined;
  if (lostCopy !== undefined)
    return `The group stays closed until the backup is loaded, and no new backup is taken. The writes ${isOriginal(lostCopy) ? `that ${lostCopy.backup} lacks` : 'since the last restore'} are lost, unless ${lostCopy.node} has them on its disk.`;
  const isBrief = await willStopBriefly(access, status);
  const length = isBrief ? 'briefly' : 'for as long as a whole backup takes';
  return [
    loadRisk,
    `Then writes and programs ${isBrief === undefined ? 'may stop' : 'stop'} ${length}.`,
    resyncRisk,
    ...(isBrief ? [] : briefStopNeeds),
    `Today's data will be backed up first. To bring it back afterwards, run: ${undo}`,
  ].join('\n');
}

/** Checks that a restore can start, asks for confirmation, and builds the request. Throws UnderstudyError. */
async function confirmRequest(
  terminal: Terminal,
  options: RestoreOptions,
  access: GroupAccess,
): Promise<RestoreRequest> {
  const { id, undo, node, to, yes } = options;
  const { status } = await access.record();
  const open = status.restores?.open;
  // Take over from a command that exited while it supplied a failed restore: the rollback may need the backup
  // for --undo.
  if (open?.supplied === true && open.failure !== undefined && open.directory === (to && resolve(to)))
    return { time: open.request, undo: true, supplier: { time: new Date().toISOString() } };
  const idleReason = await whyCannotStart(access);
  if (idleReason !== undefined) throw refusal(idleReason);
  const conflict = blocker(await recordedAfterBackup(terminal, access), 'restore');
  if (conflict !== undefined) throw refusal(conflict.message);
  if (undo !== true && !id)
    throw new UnderstudyError(
      'BadUsage',
      `Say which backup. To list them, run: ${storeCommand(access, to, 'backups')}`,
    );
  const age = undo === true ? await undoAgeText(access, status, to) : '';
  const warning = age + (await consequences(access, status, storeCommand(access, to, 'restore', '--undo')));
  if (yes === true) terminal.err(`${warning}\n`);
  const backup = yes === true ? id : await confirmedBackup(terminal, access, options, { status, warning });
  const time = new Date().toISOString();
  return {
    time,
    ...(backup === undefined ? { undo: true } : { backup }),
    node,
    ...(to === undefined ? {} : { directory: resolve(to), supplier: { time } }),
  };
}

/** Says how old the data is that --undo brings back. Throws UnderstudyError if there is nothing to undo. */
async function undoAgeText(access: GroupAccess, status: Status, to: string | undefined): Promise<string> {
  const { group, secrets } = access;
  const isStoreRemote =
    to === undefined &&
    group.spec.backup?.to.directory !== undefined &&
    (access.isRemote === true || access.hasPeers === true);
  const id =
    undoBackupOf(access, status)?.backup ??
    (await findCopy({ group, secrets, nodes: [], to }, status, undefined).then(
      (copy) => copy.id,
      (cause: unknown) => {
        if (cause instanceof UnderstudyError && cause.code === 'BadUsage' && !isStoreRemote) throw cause;
        // Only the controller can read the store, and may find a restore there.
        return undefined;
      },
    ));
  const time = id && timeOf(id);
  return time
    ? `The undo brings back the data of ${time}, which is ${formatAge(time, Date.now(), 'dated in the future', ' old')} (${id}). It replaces everything that was written since.\n`
    : 'The undo brings back data of unknown age, because status has no record of a restore.\n';
}

async function confirmedBackup(
  terminal: Terminal,
  access: GroupAccess,
  { id, to, node }: RestoreOptions,
  { status, warning }: { readonly status: Status; readonly warning: string },
): Promise<string | undefined> {
  // The store may be readable only for the controller, which then resolves the name.
  const copy = await localCopy(access, status, { id, to });
  const name =
    copy === undefined ? (id ?? 'the backup before the last restore') : `${copy.id} (${copy.about})`;
  const plan = `All data of ${access.group.metadata.name} will be replaced by that of ${name}. ${node ?? 'A standby'} will be primary afterwards.\n${warning}`;
  if (!(await agreed(terminal, plan, 'restore this data')))
    throw new UnderstudyError('BadUsage', 'Nothing was changed.');
  return copy?.id ?? id;
}

function noController({ controllerAdvice: { absent, start } }: GroupAccess): CommandOutcome {
  const message = `${absent}. The next one finishes the restore or rolls it back; until then the programs may stay stopped. ${start.message}`;
  return timedOut(message, { message });
}

/**
 * True if the group is Ready, or its programs run and a node is down, which prevents Ready. A loading node is not down.
 */
const isSettled = (status: Status): boolean =>
  isTrue(status, 'Ready') ||
  (isTrue(status, 'UnitsPlaced') &&
    (status.nodes ?? []).some(({ reachable, reason }) => !reachable && reason !== 'loading'));

/** Waits for the group to recover from the restore, and builds the command's result. Throws if the restore failed. */
async function outcomeOf(
  access: GroupAccess,
  result: FollowedRestore,
  progress: LiveProgress,
): Promise<CommandOutcome> {
  const { backup: id = '', before = '', failure } = result;
  if (failure?.kind === 'Refused' || failure?.kind === 'Unsupported')
    throw new UnderstudyError(failure.kind === 'Refused' ? 'BadUsage' : 'NotSupported', failure.message);
  if (failure !== undefined && (await access.record()).status.internal?.sidelined !== undefined)
    progress.step('resyncing the standby');
  const endedAt = performance.now();
  await untilTrue(
    access,
    // After a failure the standby resyncs first.
    programsWaitSeconds + (failure === undefined ? 0 : transferSeconds(result.running?.bytes ?? 0)),
    (status) =>
      isTrue(status, 'Paused') ||
      isClosedByRestore(status) ||
      (isSettled(status) && acceptsWrites(status, performance.now() - endedAt)),
  );
  const { status } = await access.record();
  const question = isClosedByRestore(status) ? conditionOf(status, 'PrimaryAvailable')?.message : undefined;
  if (failure?.kind === 'Cancelled')
    throw new UnderstudyError(
      'Interrupted',
      `You stopped this command. ${question ?? 'The group is as it was before.'}`,
    );
  if (failure !== undefined) {
    const copy = result.before ?? result.ahead;
    const backupNote =
      copy === undefined ? '' : ` The data from before the restore was backed up as ${copy}.`;
    const rest = question === undefined ? backupNote : `\n${question}`;
    throw new UnderstudyError('BackupFailed', `The backup was not restored. ${failure.message}${rest}`);
  }
  const { currentPrimary: primary = '' } = status;
  const replaced = result.isSecondAttempt ? 'The data from before the first attempt' : "Today's data";
  // A recovery has just loaded the data from before the restore.
  const savedNote = before === id ? undefined : `${replaced} is in ${before}.`;
  if (!isTrue(status, 'PrimaryAvailable')) {
    const message = `${id} was restored, but the group has no primary now: ${conditionOf(status, 'PrimaryAvailable')?.message}${savedNote === undefined ? '' : `\n${savedNote}`}`;
    return failed(message, { outcome: 'notSettled', id, before, message });
  }
  const undo = storeCommand(access, status.restores?.undo?.directory, 'restore', '--undo');
  const hint = savedNote === undefined ? '' : ` ${savedNote} To bring it back, run: ${undo}`;
  return done(`${primary} is primary with the data of ${id}.${hint}`, { id, primary, before });
}

/** A restore ends before writes resume. Takes a saved config as the sign that they have, or 3 s if none is saved. */
const acceptsWrites = ({ configNotSaved = [], currentPrimary = '' }: Status, waitedMs: number): boolean =>
  !configNotSaved.includes(currentPrimary) || waitedMs > 3_000;
