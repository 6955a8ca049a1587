import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runOn, say } from '../../../reconcilers/facts/advice.ts';
import { withCauses } from '../../../reconcilers/findings/causes.ts';
import { type Found, findingsForStatus, underCauses } from '../../../reconcilers/findings/reported.ts';
import type { Reason } from '../../../reconcilers/reasons.ts';

const found = (reason: Reason, subject: string, more: Partial<Found> = {}): Found => ({
  reason,
  subject,
  ...say`Run: ${runOn(subject, 'mend')}`,
  ...more,
});
const shown = (...all: Found[]) =>
  underCauses(findingsForStatus({}, withCauses(all))).map(({ reason, cause, remedies, message }) => {
    assert.equal(message.includes('mend'), remedies !== undefined);
    return `${reason} ${remedies ? 'advises' : `follows ${cause}`}`;
  });

test('a consequence is shown under its cause, without advice', () => {
  assert.deepEqual(
    shown(
      found('CandidateDataIncomplete', 'b'),
      found('CandidateDataIncomplete', 'c'),
      found('ResyncFailing', 'b'),
    ),
    [
      'ResyncFailing advises',
      'CandidateDataIncomplete follows ResyncFailing/b',
      'CandidateDataIncomplete advises',
    ],
  );
});

test('nobody is advised to open a primary that the controller has not settled on', () => {
  assert.deepEqual(
    shown(found('PrimaryUnverified', 'a', { condition: 'PrimaryAvailable' }), found('WritesPaused', 'a')),
    ['PrimaryUnverified advises', 'WritesPaused follows PrimaryUnverified/a'],
  );
});

test('a setting that has left the spec gets one piece of advice', () => {
  assert.deepEqual(shown(found('SettingsDiffer', 'b/save'), found('SettingLeftOver', 'a/save')), [
    'SettingLeftOver advises',
    'SettingsDiffer follows SettingLeftOver/a/save',
  ]);
});
