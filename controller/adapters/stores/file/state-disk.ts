import { statfsSync } from 'node:fs';
import type { Status } from '../../../../crd/status.ts';
import { runOn, say, theController } from '../../../../reconcilers/facts/advice.ts';
import { worded } from '../../../../reconcilers/facts/wording.ts';
import { type Found, toReportedFinding } from '../../../../reconcilers/findings/reported.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { attempt } from '../../../ports/error-code.ts';
import type { FindingSource } from '../../../ports/finding-source.ts';

const recheckMs = 1_000;

/** Worst first. A level is reached below `bytes` or `inodes`; `share` caps the bytes on a small disk. */
const levels = [
  {
    reason: Reason.ControllerDiskFull,
    severity: 'critical',
    is: 'full',
    bytes: 2 ** 18,
    share: 0.05,
    inodes: 4,
  },
  {
    reason: Reason.ControllerDiskLow,
    severity: 'warning',
    is: 'nearly full',
    bytes: 1e8,
    share: 0.1,
    inodes: 100,
  },
] as const;

/** Reports a (nearly) full state disk. To avoid flapping, `lastReason` stays until twice its limit is free. */
function stateDiskFinding(dir: string, lastReason?: string): Found | undefined {
  const disk = attempt(() => statfsSync(dir));
  // Report nothing here: the next failed write says what is wrong with the directory.
  if (disk === undefined) return undefined;
  const level = levels.find(({ reason, bytes, share, inodes }) => {
    const margin = reason === lastReason ? 2 : 1;
    const lacksBytes = disk.bavail < margin * Math.min(bytes / disk.bsize, share * disk.blocks);
    // Btrfs has no inode limit, and reports 0.
    return lacksBytes || (disk.files > 0 && disk.ffree < margin * inodes);
  });
  if (level === undefined) return undefined;
  const fact = `The controller's disk is ${level.is} (${dir}).`;
  const why = 'Once its small reserve is used up, status cannot be saved, and then there is no failover.';
  const step = 'Free space there.';
  const more = say`To see what is used, run: ${runOn(theController, 'df', '-h', '--output=target,avail,pcent,ipcent', dir)}`;
  const { reason, severity } = level;
  const affectedCondition = reason === Reason.ControllerDiskFull ? { condition: 'FailoverReady' } : {};
  return worded({ reason, severity, subject: 'controller', ...affectedCondition, fact, why, step, more });
}

export function stateDiskFindings(dir: string): FindingSource {
  let finding = stateDiskFinding(dir);
  setInterval(() => {
    finding = stateDiskFinding(dir, finding?.reason);
  }, recheckMs).unref();
  return () => (finding === undefined ? [] : [finding]);
}

/**
 * Adds the full-disk finding to the status that a command reads, since the controller may have been unable to save it.
 */
export function withFullDisk(status: Status, dir: string | undefined): Status {
  const finding = dir === undefined ? undefined : stateDiskFinding(dir);
  if (finding?.reason !== Reason.ControllerDiskFull) return status;
  const others = (status.findings ?? []).filter((one) => !levels.some(({ reason }) => reason === one.reason));
  return { ...status, findings: [toReportedFinding({}, finding), ...others] };
}
