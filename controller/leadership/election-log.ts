import type { Log } from '../telemetry/log.ts';
import type { ElectionEvent } from './election.ts';

/** Faults are left to the store, which knows their remedy. */
export function logElection(log: Log, event: ElectionEvent<unknown>, fields: { group?: string } = {}): void {
  if (event.kind === 'leading') log.write('info', 'leading', fields);
  if (event.kind === 'lost') log.write('warn', 'no longer leading', { ...fields, detail: event.why });
  if (event.kind === 'following') log.write('info', 'following', { ...fields, detail: event.leader });
}
