/** Warns of TLS certificates that expire soon or have expired. In this file, `now` is the wall clock. */

import { wholeSecond } from '../facts/iso-time.ts';
import type { Validity } from '../facts/observation.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

const warnAheadMs = 14 * 86_400_000;

/** Warns in the last fifth of the lifetime, at most 14 days ahead. Renewal usually comes earlier, with a third left. */
const warnsAt = ({ from, to }: Validity): number => to - Math.min(warnAheadMs, (to - from) / 5);

export const isExpiring = (validity: Validity, now: number): boolean => now > warnsAt(validity);

/** The certificate of a chain that needs renewal first: of those that are expiring, the one that ends first. */
export function mostUrgent(chain: readonly Validity[], now: number): Validity | undefined {
  const [expiring] = chain.filter((one) => isExpiring(one, now)).sort((one, other) => one.to - other.to);
  return expiring ?? chain.toSorted((one, other) => warnsAt(one) - warnsAt(other))[0];
}

/** Reports the chain's most urgent certificate, if it is expiring. `owner` completes "The TLS certificate of". */
export function chainFindings(
  subject: string,
  owner: string,
  chain: readonly Validity[],
  now: number,
): Finding[] {
  const validity = mostUrgent(chain, now);
  if (validity === undefined || !isExpiring(validity, now)) return [];
  const { to, authority } = validity;
  const hasExpired = to <= now;
  const certificateText =
    authority === undefined
      ? `The TLS certificate of ${owner}`
      : `The certificate of the authority "${authority}", on which the TLS certificate of ${owner} depends,`;
  const severity = hasExpired ? 'critical' : 'warning';
  const fact = `${certificateText} ${hasExpired ? 'expired' : 'expires'} at ${wholeSecond(to)}.`;
  const why = 'From then on, new connections fail.';
  return [
    worded({
      reason: Reason.CertificateExpiring,
      severity,
      subject,
      fact,
      why,
      step: 'Renew and reload it.',
    }),
  ];
}
