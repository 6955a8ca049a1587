import { nodeNames, nodeSpec } from '../group-document.ts';
import { botNames } from './bots.ts';
import { databaseUrl, webhookUrl } from './services.ts';
import type { Features, Target } from './target.ts';
import type { Timings } from './timings.ts';

export const virtualIp = '10.92.3.30';

/** A daily schedule, due at the first full minute that is at least this far away. */
export function dailyIn(seconds: number): string {
  const due = new Date(Date.now() + (seconds + 60) * 1_000);
  return `${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
}

/** Later than any run lasts. The events about schedules move them forward. */
const later = 12 * 3_600;

export const backupSpec = (target: Target, everyMinute: boolean): object => ({
  schedule: everyMinute ? '* * * * *' : dailyIn(later),
  to: target.backupStore,
});

export function allFeatures(target: Target, timings: Timings): Features {
  const connectionFrom = target.secretSource('database-url');
  const units = botNames.map((bot) => ({
    name: `quantshift-${bot}.service`,
    standby: 'Warm',
    check: `quantshift-${bot}-check.service`,
    sameFiles: ['/opt/quantshift/version'],
    heartbeat: {
      postgres: {
        connectionFrom,
        query: `SELECT extract(epoch FROM (now() AT TIME ZONE 'utc') - last_heartbeat) FROM bot_status WHERE bot_name = 'quantshift-${bot}'`,
      },
      // systemd's watchdog is the first to notice that kraken hangs.
      staleAfterSeconds: bot === 'kraken' ? 3 * timings.watchdog : timings.staleAfter,
      startupSeconds: timings.startup,
    },
  }));
  const statement = 'UPDATE bot_status SET status = $role, updated_at = now() WHERE bot_name = $unit';
  return {
    secrets: { 'database-url': databaseUrl, 'webhook-url': webhookUrl },
    spec: {
      nodes: nodeNames.map((name) => nodeSpec(name, { user: 'understudy', isFencedOutOfBand: true })),
      units,
      address: { ip: `${virtualIp}/32`, interface: 'eth0' },
      failover: { cooldownSeconds: 0 },
      switchover: { trialSeconds: timings.trial },
      notify: [
        { webhook: { urlFrom: target.secretSource('webhook-url') }, afterSeconds: 30 },
        { ntfy: { urlFrom: target.secretSource('webhook-url') }, afterSeconds: 30 },
        { postgres: { connectionFrom, statement } },
      ],
      backup: backupSpec(target, false),
      drill: { schedule: dailyIn(later) },
    },
  };
}
