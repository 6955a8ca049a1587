import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatus } from '../../crd/read-status.ts';

test("a check's output in stored status is removed when that is read, and the advice around it stays", () => {
  const statusWith = (output: string) => {
    const why = `Its last words: ${output}`;
    const message = `check.service failed there. ${why} To run it again, run: understudy rehearse`;
    const [reason, severity, time] = ['CheckFailed', 'warning', '2026-12-23T03:11:07.250Z'];
    return {
      findings: [{ reason, severity, subject: 'b', message, why }],
      events: [{ id: 1, time, kind: 'observed', severity, reason, message: `${why}\nNext line. ${message}` }],
    };
  };
  const stored = statusWith("401, headers: {'X-KEY': 'made-up'} / exit 1");
  assert.deepEqual(readStatus(stored), { status: statusWith('[redacted]'), leftOut: [] });
});
