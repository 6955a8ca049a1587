/** Reports backups that may contain writes which a change of primary has lost, so that an operator can restore them. */

import type { Status, TransitionRecord } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { optionsOf } from '../facts/shell-word.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { isShortOf, type Position } from '../lineage/compare.ts';
import { Reason } from '../reasons.ts';
import { failedRestore } from '../restore/undo.ts';
import { earlierFindings } from './current.ts';
import { type Found, isSameFinding } from './reported.ts';

/** How long (ms) after the loss the finding stays in status. */
const listedMs = 86_400_000;

interface KnownBackup {
  readonly id: string | undefined;
  readonly upTo: Position | undefined;
  readonly directory?: string | undefined;
}

/** Returns a failed restore's backup of the live data, and the latest backup. `upTo` is a replication position. */
function knownBackups({ restores, backups }: Status): KnownBackup[] {
  const { before, ahead = before, upTo, directory } = failedRestore(restores) ?? {};
  return [
    { id: ahead, upTo, directory },
    { id: backups?.last?.id, upTo: backups?.last?.upTo },
  ];
}

/**
 * True if a backup that reaches `upTo` goes beyond what survived: the old primary's last offset less the lost bytes.
 */
const hasLostPartOf = ({ lastSeen, lostBytes = 0 }: TransitionRecord, upTo: Position): boolean =>
  lastSeen !== undefined &&
  lostBytes > 0 &&
  isShortOf({ ...lastSeen, offset: lastSeen.offset - lostBytes }, upTo);

export function backedUpWrites(group: GroupFacts): Found[] {
  const { status, now, wall } = group;
  const reason = Reason.DataPreserved;
  const newFindings = knownBackups(status).flatMap(({ id, upTo, directory }): Found[] => {
    const loss = upTo && status.history?.find((record) => hasLostPartOf(record, upTo));
    if (id === undefined || loss === undefined) return [];
    const until = instantOf(wall, loss.completionTime) + listedMs;
    if (until <= now) return [];
    const advice = worded({
      fact: `The backup ${id} may have writes that the primary has lost.`,
      step: say`To list the keys that differ, run: ${understudy(group, 'diff', id, ...optionsOf({ to: directory }))}`,
      more: say`To copy missing keys back, also those deleted since, run: ${understudy(group, 'restore', id, '--keys', 'PATTERN', ...optionsOf({ to: directory }))}`,
    });
    return [
      {
        reason,
        severity: 'warning',
        subject: `${loss.to}/${id}`,
        backup: id,
        until: stampSecond(wall, until),
        ...advice,
      },
    ];
  });
  // Carry earlier findings over, because status names only the newest backups.
  const recorded = earlierFindings(group, reason).filter(({ backup }) => backup !== undefined);
  return [...recorded, ...newFindings.filter((one) => !recorded.some((known) => isSameFinding(known, one)))];
}

/** Returns the IDs of the backups that status offers for recovery. Retention must not delete them. */
export function neededBackups({ findings = [], internal: { onlyCopy } = {} }: Status): string[] {
  const listed = findings.flatMap(({ backup }) => backup ?? []);
  return onlyCopy === undefined ? listed : [...listed, onlyCopy.backup, onlyCopy.before];
}
