import { othersThan } from '../facts/group-facts.ts';
import type { Found, Pass } from '../findings/reported.ts';
import { everyUnreadiness } from '../primary/standby-readiness.ts';
import { Reason } from '../reasons.ts';

/** Reports what a planned move would meet on each standby, unless an `earlier` finding has it. */
export function unreadyStandbys(
  { group, primary: from }: Pick<Pass, 'group' | 'primary'>,
  earlier: readonly Pick<Found, 'subject'>[],
): Found[] {
  if (from?.primary === undefined) return [];
  const isKnown = ({ reason, subject }: Found): boolean =>
    reason === Reason.FilesDiffer && earlier.some((one) => one.subject === subject);
  // A move that has begun does not wait for programs, and those of its old primary always load anew.
  const isMoot = ({ reason }: Found): boolean =>
    reason === Reason.WaitingForPrograms && group.status.transition !== undefined;
  return (
    othersThan(group.nodes, from)
      .filter(({ isDrained, isLeaving, data }) => !isDrained && !isLeaving && data !== undefined)
      .flatMap((to) => everyUnreadiness({ group, from, to }))
      .filter((one) => !isKnown(one) && !isMoot(one))
      // Files differ during every deployment, so they raise no alert until SettingsDiffer takes over.
      .map((one) => (one.reason === Reason.FilesDiffer ? { ...one, severity: 'info' } : one))
  );
}
