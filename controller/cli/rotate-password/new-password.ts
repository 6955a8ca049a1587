import { createHash, randomBytes } from 'node:crypto';
import { newPasswordAnnotation } from '../../../crd/annotations.ts';
import { formatPasswordRequest } from '../../../crd/requests/password-request.ts';
import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import { followStatus, untilTrue } from '../../operations/follow-status.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { GroupAccess, WritableSecret } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Terminal } from '../terminal.ts';

/** The controller needs less than this to add the password or to give up. */
const requestSeconds = 65;

export async function passwordSecret(access: GroupAccess): Promise<WritableSecret> {
  const source = access.group.spec.redis.auth?.passwordFrom;
  if (source !== undefined) return access.writableSecret(source);
  throw new UnderstudyError('NotSupported', 'Redis has no password in this group (spec.redis.auth).');
}

/**
 * The controller adds the new password to every node, and only then does the secret change. The controller cannot write
 * its secrets, so this command does. Throws UnderstudyError.
 */
export async function renewPassword(terminal: Terminal, access: GroupAccess, seconds: number): Promise<void> {
  const secret = await passwordSecret(access);
  await secret.check?.();
  const password = randomBytes(32).toString('hex');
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
    throw new UnderstudyError('EditFailed', `${result.message} Nothing was changed. See docs/redis-acl.md.`);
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
