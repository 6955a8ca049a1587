import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { secretSourcesIn } from '../../../crd/spec/secret-source.ts';
import type { Finding, Reason } from '../../../reconcilers/reasons.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { skipsVerification } from '../postgres/connect.ts';
import { connectionWarning } from '../postgres/connection-string.ts';
import { plainLoginWarning, smtpUrl } from './email.ts';

const connectMs = 5_000;
const unverifiedAdvice =
  "As in psql, this sslmode does not fully verify the server's certificate, although it is valid. Set sslmode=verify-full.";
/** A Compose installation keeps this password until its owner changes it, because its clients use it. */
const publishedPassword = 'only-for-a-trial';
const publishedAdvice =
  'The password of Redis is published, so whoever reaches its port can read and change the data. To replace it, see docs/docker.md#a-new-password.';

/** Reads every secret that the spec names, and reports those that are unreadable or unsafe. */
export async function checkSecrets(
  { spec, metadata: { namespace } }: FailoverGroup,
  secrets: Pick<SecretsPort, 'read'>,
): Promise<readonly Finding[]> {
  const checks = secretSourcesIn(spec).map(async ([field, source]): Promise<readonly Finding[]> => {
    const isPassword = field.startsWith('spec.redis.auth.');
    const finding = (reason: Reason, text: string | undefined): readonly Finding[] => {
      if (text === undefined) return [];
      const message = text.startsWith(field) ? text : `${field}: ${text}`;
      return [{ reason, subject: field, message }];
    };
    try {
      const value = await secrets.read(source, { field, isPassword, namespace });
      const text = value.current.reveal().trim();
      if (field === 'spec.redis.auth.passwordFrom' && text === publishedPassword)
        return finding('published-password', publishedAdvice);
      if (field.endsWith('.smtpFrom')) return finding('mail-without-tls', plainLoginWarning(smtpUrl(text)));
      if (!field.endsWith('.postgres.connectionFrom')) return [];
      const isLax = await skipsVerification(text, connectMs, source.secret !== undefined);
      return [
        ...finding('postgres-unverified', isLax ? unverifiedAdvice : undefined),
        ...finding('SettingIgnored', connectionWarning(text)),
      ];
    } catch (cause) {
      if (cause instanceof UnderstudyError) return finding('unreadable-secret', cause.message);
      throw cause;
    }
  });
  return (await Promise.all(checks)).flat();
}
