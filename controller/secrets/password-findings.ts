import type { FailoverGroup } from '../../crd/failover-group.ts';
import { type Finding, Reason } from '../../reconcilers/reasons.ts';
import type { SecretsPort } from '../ports/secrets.ts';

const field = 'spec.redis.auth.passwordFrom';

/** Warns of an edit of the password that was not taken as a new one. */
export function passwordFindings(
  { spec, metadata }: FailoverGroup,
  secrets: Pick<SecretsPort, 'differsInWhitespace'>,
): readonly Finding[] {
  const source = spec.redis.auth?.passwordFrom;
  if (source === undefined || secrets.differsInWhitespace?.(source, metadata.namespace) !== true) return [];
  const message = `${field} differs from the password in use only in leading or trailing white space, so the password was not changed. Undo that edit, or save a different password.`;
  return [{ reason: Reason.PasswordWhitespace, subject: field, message }];
}
