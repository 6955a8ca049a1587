import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Log } from '../../../../controller/adapters/log/log.ts';
import { type Database, DatabaseFault } from '../../../../controller/adapters/stores/postgres/database.ts';
import { DatabaseMonitor } from '../../../../controller/commands/daemon/database/database-monitor.ts';
import { LeaseProbe } from '../../../../controller/commands/daemon/store-alarm.ts';

test('a lease that is lost again and again is one outage, until a term lasts', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const probe = new LeaseProbe<string>((fault) => fault);
  const flap = (): string | undefined => {
    now += 5_000;
    probe.note({ kind: 'fault', fault: 'No answer.' });
    probe.note({ kind: 'lost', why: 'it could not be renewed' });
    probe.note({ kind: 'leading' });
    return probe.problem;
  };
  const reported = 'The leader keeps losing its lease. No answer.';
  assert.deepEqual([flap(), flap(), flap()], [undefined, reported, reported]);
  now += 30_000;
  assert.deepEqual([probe.problem, flap()], [undefined, undefined]);
});

test('the log says once why the lease cannot be written in a database that can be read', () => {
  const lines: unknown[] = [];
  const log = { write: (...line: unknown[]) => void lines.push(line) } as unknown as Log;
  const poller = new DatabaseMonitor({ host: '/', run: async () => [] } as unknown as Database, log);
  poller.notePoll(undefined);
  const fault = new DatabaseFault('permission denied for table understudy_state');
  poller.noteElection({ kind: 'fault', fault });
  poller.noteElection({ kind: 'fault', fault });
  assert.deepEqual(lines.slice(1), [['warn', 'leader lease not written', { detail: fault.message }]]);
});
