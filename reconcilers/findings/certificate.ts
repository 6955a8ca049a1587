import { wholeSecond } from '../facts/iso-time.ts';
import type { Validity } from '../facts/observation.ts';
import { type Finding, Reason } from '../reasons.ts';

const noticeMs = 14 * 86_400_000;

/** Short-lived certificates are usually renewed with a third of their lifetime left, which must not warn. */
export const isExpiring = ({ from, to }: Validity, now: number): boolean =>
  to - now < Math.min(noticeMs, (to - from) / 5);

/** `owner` completes "The TLS certificate of". */
export function certificateFinding(
  subject: string,
  owner: string,
  validity: Validity,
  now: number,
): Finding | undefined {
  if (!isExpiring(validity, now)) return undefined;
  const hasExpired = validity.to <= now;
  return {
    reason: Reason.CertificateExpiring,
    severity: hasExpired ? 'critical' : 'warning',
    subject,
    message: `The TLS certificate of ${owner} ${hasExpired ? 'expired' : 'expires'} at ${wholeSecond(validity.to)}; from then on, new connections fail. Renew and reload it.`,
  };
}
