import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openFindings } from '../../../../controller/serve/render/open-findings.ts';

const time = '2026-01-01T00:00:00Z';
const failedOver = {
  reason: 'FailedOver',
  subject: 'b',
  severity: 'info',
  message: 'b is primary.',
  since: time,
} as const;

for (const [what, status, reason, isShown] of [
  ['every standby is in sync', 'True', 'InSync', true],
  ['one of two standbys is in sync', 'False', 'CandidateUnreachable', true],
  ['no standby is in sync', 'False', 'NoReplica', false],
  ['the primary is down', 'Unknown', 'PrimaryNotAnswering', false],
] as const)
  test(`status ${isShown ? 'advises a' : 'advises no'} failback while ${what}`, () => {
    const conditions = [
      {
        type: 'ReplicaInSync',
        status,
        reason,
        message: '',
        observedGeneration: 1,
        lastTransitionTime: time,
      } as const,
    ];
    assert.equal(openFindings({ conditions, findings: [failedOver] }).length, Number(isShown));
  });
