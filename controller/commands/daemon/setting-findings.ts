import { hostname } from 'node:os';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { Log } from '../../adapters/log/log.ts';
import type { FindingSource } from '../../ports/finding-source.ts';

/** Logs the mistakes in the controller's own settings, by subject, and lists them in the status of every group. */
export function settingFindings(log: Log, mistakes: ReadonlyMap<string, string> = new Map()): FindingSource {
  const step = `After correcting it on ${hostname()}, restart the controller.`;
  const findings = [...mistakes].map(([subject, fact]) =>
    worded({ reason: Reason.SettingIgnored, subject, fact, step }),
  );
  for (const { reason, message } of findings)
    log.write('error', 'setting ignored', { reason, detail: message });
  return () => findings;
}
