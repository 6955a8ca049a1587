import { createHash, randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { endFormerAnnotation, newPasswordAnnotation } from '../../../../crd/annotations.ts';
import { formatPasswordRequest } from '../../../../crd/requests/password-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { groupUser } from '../../../../reconcilers/facts/redis-command.ts';
import { formatTime } from '../../../../reconcilers/report/quantities.ts';
import { blocker } from '../../../../reconcilers/requests/exclusions.ts';
import { codeOf } from '../../../ports/error-code.ts';
import type { GroupAccess, WritableSecret } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import { followStatus, untilTrue } from '../../operations/follow-status.ts';
import { connectedClients, type RedisClient, refusedClients } from '../../operations/redis-clients.ts';
import { whyCannotStart } from '../../operations/who-acts.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';
import { recordedAfterBackup, recordedNow } from '../submit-request.ts';
import type { Terminal } from '../terminal.ts';
import { clientLines } from './client-lines.ts';
import { setFirstPassword } from './first-password.ts';

interface RotateOptions {
  /** Only show the progress of the rotation. */
  readonly show?: boolean | undefined;
  /** Revoke the previous password now. */
  readonly finish?: boolean | undefined;
  /** Revoke it even if programs still use it, or set a first password even if programs are connected. */
  readonly yes?: boolean | undefined;
  readonly timeout: number;
}

type Rotation = NonNullable<Status['passwordRotation']>;

/** How long (s) to wait for programs with the previous password to be refused, so that they can be listed. */
const refusalSeconds = 3;

/**
 * Rotates the Redis password and lists the programs that still use the previous one. Never starts a second rotation.
 */
export async function rotatePasswordCommand(
  terminal: Terminal,
  target: GroupAccess,
  options: RotateOptions,
): Promise<CommandOutcome> {
  const problem = await whyCannotStart(target);
  if (problem !== undefined) throw new UnderstudyError('AlreadyRunning', problem);
  const { passwordRotation: open } = (await target.record()).status;
  if (options.finish === true && open !== undefined) return revokePrevious(terminal, options, target, open);
  const hasPassword = target.group.spec.redis.auth !== undefined;
  if (open !== undefined || options.finish === true || options.show === true)
    return hasPassword ? reportProgress(target) : done(noPassword(target), { former: [] });
  await checkMayChange(terminal, target);
  if (!hasPassword) return setFirstPassword(target, randomPassword(), options);
  await renewPassword(terminal, target, options.timeout);
  return reportProgress(target);
}

const randomPassword = (): string => randomBytes(32).toString('hex');

const noPassword = (target: GroupAccess): string =>
  `Redis has no password in this group. To set one, run: ${operatorCommand(target, 'rotate-password')}`;

const unreachableNodes = async (target: GroupAccess): Promise<readonly string[]> =>
  ((await target.record()).status.nodes ?? []).filter(({ reachable }) => !reachable).map(({ name }) => name);

async function whyNotRevoked(target: GroupAccess): Promise<string | undefined> {
  const { status } = await target.record();
  return blocker(recordedNow(target, status), 'revokePassword')?.message;
}

async function checkMayChange(terminal: Terminal, target: GroupAccess): Promise<void> {
  const conflict = blocker(await recordedAfterBackup(terminal, target), 'password')?.message;
  if (conflict !== undefined) throw new UnderstudyError('AlreadyRunning', `Nothing was changed. ${conflict}`);
  const [unreachable] = await unreachableNodes(target);
  if (unreachable !== undefined)
    throw new UnderstudyError(
      'AlreadyRunning',
      `Redis on ${unreachable} does not answer, so it could not be given a new password. Nothing was changed.`,
    );
}

const userOf = ({ group }: GroupAccess): string => groupUser(group.spec);

/**
 * Lists clients that connected before the rotation. They used the previous password, whatever their settings say now.
 */
async function outdatedClients(
  target: GroupAccess,
  { startTime }: Rotation,
): Promise<readonly RedisClient[]> {
  const rotationAgeSeconds = (Date.now() - Date.parse(startTime)) / 1000;
  const user = userOf(target);
  return (await usingNodes(target, connectedClients)).filter(
    (client) => client.user === user && client.age > rotationAgeSeconds,
  );
}

async function reportProgress(target: GroupAccess): Promise<CommandOutcome> {
  const { passwordRotation: open } = (await target.record()).status;
  if (open === undefined)
    return done('No change of the password is under way: every node takes the present one only.', {
      former: [],
    });
  const former = await outdatedClients(target, open);
  const lines = [
    await progressText(open, target),
    await locationText(target),
    ...(former.length === 0
      ? []
      : [
          'These are connected since before the change, so with the former one. Restart each once it has the new one:',
          ...clientLines(former),
        ]),
    `To look again, run: ${operatorCommand(target, 'rotate-password', '--show')}`,
    `To end the former one now, run: ${operatorCommand(target, 'rotate-password', '--finish')}`,
  ];
  return done(lines.join('\n'), { outcome: 'requested', ...open, former });
}

async function progressText({ formerUntil }: Rotation, target: GroupAccess): Promise<string> {
  if (formerUntil !== undefined)
    return `Every node takes the new password, and the former one too until ${formatTime(formerUntil)}.`;
  const unreachable = await unreachableNodes(target);
  const who = unreachable.length === 0 ? '' : ` (${unreachable.join(', ')} does not answer)`;
  return `Not every node uses the new password yet${who}: all take the former one until then.`;
}

/** Says where the new password is. Programs on the standby need it too, since a failover may start them unattended. */
async function locationText(target: GroupAccess): Promise<string> {
  const secret = await passwordSecret(target).catch(() => undefined);
  const user = userOf(target);
  const advice =
    user === 'default'
      ? 'Put it into the settings of your programs on every node, the standby included.'
      : `It belongs to the controller's Redis user ${user}. Programs that authenticate as another user need no change.`;
  const variable = target.group.spec.redis.auth?.passwordFrom.env;
  const location = variable === undefined ? (secret?.location ?? "the controller's secret") : `$${variable}`;
  return `The new one is in ${location}. ${advice}`;
}

async function revokePrevious(
  terminal: Terminal,
  options: RotateOptions,
  target: GroupAccess,
  open: Rotation,
): Promise<CommandOutcome> {
  const former = await outdatedClients(target, open);
  if (former.length > 0 && options.yes !== true) {
    const lines = [
      'Refused: these are connected with the former password, and could not connect again:',
      ...clientLines(former),
      `Restart them with the new one first. To lock them out, run: ${operatorCommand(target, 'rotate-password', '--finish', '--yes')}`,
    ];
    return refused(lines.join('\n'), { reason: 'FormerInUse', former });
  }
  const conflict = await whyNotRevoked(target);
  if (conflict !== undefined) terminal.err(`${conflict}\n`);
  const requestedAt = performance.now();
  await target.request(endFormerAnnotation, () => open.startTime);
  if (await untilTrue(target, options.timeout, (status) => status.passwordRotation === undefined)) {
    await target.request(endFormerAnnotation, () => '');
    return reportRefused(target, requestedAt);
  }
  const unreachable = (await unreachableNodes(target)).join(', ') || 'a node';
  const text =
    (await whyNotRevoked(target)) ??
    `The former password ends as soon as every node answers. Missing: ${unreachable}.`;
  return timedOut(text, { message: text });
}

/**
 * Lists the clients that were refused after the revocation. All clients must reconnect, so an outdated or
 * stolen password fails now, while the operator is present, and not at the next failover.
 */
async function reportRefused(target: GroupAccess, requestedAt: number): Promise<CommandOutcome> {
  await delay(refusalSeconds * 1000);
  const lockedOut = (await usingNodes(target, refusedClients)).filter(
    ({ age }) => age * 1000 <= performance.now() - requestedAt,
  );
  const who =
    lockedOut.length === 0
      ? ['Every program had to connect again, and none was refused.']
      : ['These were refused. Give them the new one, and restart them:', ...clientLines(lockedOut)];
  const text = ['The former password is no longer accepted anywhere.', ...who].join('\n');
  return done(text, { former: [], refused: lockedOut });
}

/** How long to wait for the controller to add the new password. It succeeds or gives up sooner. */
const requestSeconds = 65;

async function passwordSecret(access: GroupAccess): Promise<WritableSecret> {
  const { passwordFrom: source, formerPasswordFrom } = access.group.spec.redis.auth ?? {};
  if (source === undefined) throw new UnderstudyError('NotSupported', noPassword(access));
  if (source.env === undefined) return access.writableSecret(source);
  // A restarted controller knows only its variables, and cannot log in without the current password.
  const former = formerPasswordFrom?.env ?? `FORMER_${source.env}`;
  const steps = [
    `Nothing was changed: the password comes from $${source.env}, which this command cannot write. To change it:`,
    `1. Set spec.redis.auth.formerPasswordFrom to {env: ${former}}.`,
    `2. Start the controller again, with the current password in $${former} and the new one in $${source.env}. The nodes then accept both.`,
    `3. Give your programs the new one, and run: ${operatorCommand(access, 'rotate-password', '--finish')}`,
    'Keep formerPasswordFrom and its variable as long as a Redis could restart with the previous password.',
  ];
  throw new UnderstudyError('NotSupported', steps.join('\n'));
}

/**
 * Generates a password, has the controller add it to every node, and only then writes it to the secret. The
 * controller cannot write its own secrets. Throws UnderstudyError.
 */
async function renewPassword(terminal: Terminal, access: GroupAccess, seconds: number): Promise<void> {
  const secret = await passwordSecret(access);
  await secret.check?.();
  const password = randomPassword();
  const hash = createHash('sha256').update(password).digest('hex');
  const at = Date.now();
  const submit = (isCancelled: boolean) =>
    access.request(newPasswordAnnotation, () => formatPasswordRequest({ hash, at, isCancelled }));
  const withdraw = () =>
    access.request(newPasswordAnnotation, (value) => (value.includes(hash) ? '' : value));
  await submit(false);
  const result = await followStatus(access, requestSeconds, ({ newPassword: known }) =>
    known?.hash === hash && (known.step === 'Added' || known.step === 'Removed') ? known : undefined,
  );
  if (typeof result === 'string') {
    await submit(true);
    throw result === 'interrupted'
      ? new UnderstudyError('Interrupted', 'You stopped this command. The group is as it was before.')
      : new UnderstudyError('EditFailed', 'The controller did not act on the request. Nothing was changed.');
  }
  if (result.step === 'Removed') {
    await withdraw();
    throw new UnderstudyError('EditFailed', `Nothing was changed (see docs/redis-acl.md). ${result.message}`);
  }
  await secret.write(password).catch(async (error: Error) => {
    // After any other error the secret may have changed, so the nodes must keep the new password.
    if (['EACCES', 'EROFS'].includes(codeOf(error.cause) ?? '')) await submit(true);
    throw error;
  });
  terminal.err(`A new password is in ${secret.location}, and every node takes it.\n`);
  const isInUse = await untilTrue(access, seconds, ({ passwordRotation: open, newPassword }) =>
    open === undefined ? newPassword?.step === 'InUse' : open.formerUntil !== undefined,
  );
  if (!isInUse)
    throw new UnderstudyError(
      'EditFailed',
      `The nodes take both passwords, but not every one logs in to its primary with the new one yet. The controller goes on trying. To see why, run: ${operatorCommand(access, 'status')}`,
    );
  await withdraw();
}
