import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Status } from '../../../crd/status.ts';
import { runOn, say } from '../../../reconcilers/facts/advice.ts';
import { acceptDataOf, confirmOff, understudy } from '../../../reconcilers/facts/operator-command.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { sortedFindings, toReportedFinding } from '../../../reconcilers/findings/reported.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { type Advice, Reason } from '../../../reconcilers/reasons.ts';
import { assertHeadlineIsShort } from '../../support/headline-bound.ts';

const finding = (reason: Reason, advice: Advice, more: Partial<ReportedFinding> = {}): ReportedFinding => ({
  ...toReportedFinding({}, { reason, ...advice, condition: more.condition }),
  ...more,
});

const headline = (findings: readonly ReportedFinding[], more: Status = {}) =>
  headlineOf({ currentPrimary: 'b', findings: sortedFindings(findings), ...more });

const ofPrimary = { condition: 'PrimaryAvailable' };
const hostDown = finding(
  Reason.PrimaryHostDown,
  worded({ fact: 'b is gone.', why: 'No replica hears from it.' }),
  {
    ...ofPrimary,
    subject: 'b',
  },
);
const unfenced = finding(
  Reason.FencingMissing,
  worded({ fact: 'b may still run.', step: say`Power it off, then run: ${confirmOff({}, 'b')}` }),
  ofPrimary,
);
const paused = finding(
  Reason.Paused,
  worded({ fact: 'It is paused.', step: say`To resume it, run: ${understudy({}, 'resume')}` }),
  {
    condition: 'FailoverReady',
  },
);
const standbyDown = finding(Reason.CandidateUnreachable, worded({ fact: 'a is down.', step: 'Start it.' }), {
  condition: 'FailoverReady',
  subject: 'a',
});
const overlap = finding(Reason.ProgramsOverlapped, say`bot may have run on both.`, {
  until: '2026-01-01T00:00:00Z',
});
const noGate = finding(Reason.GateMissing, say`a has no gate.`, { condition: 'FailoverReady' });
const preserved = finding(Reason.DataPreserved, say`a had other data.`);
const moved = finding(Reason.FailedOver, say`b is primary after a failover.`, {
  condition: 'PrimaryAsRequested',
});

test('each problem hides those that are less bad, wherever it stands among the findings', () => {
  const order = [hostDown, paused, standbyDown, overlap, noGate, preserved, moved];
  for (const [at, worst] of order.entries())
    assert.equal(headline(order.slice(at).toReversed())?.details[0]?.reason, worst.reason);
});

test('notes and acknowledged warnings leave a group healthy, unless it is not ready', () => {
  const accepted = { ...standbyDown, acknowledged: true };
  assert.equal(headline([finding(Reason.CoolingDown, say`It cools down.`), accepted]), undefined);
  const conditions = [{ type: 'Ready', status: 'False' }] as Status['conditions'];
  assert.equal(headline([accepted], { conditions })?.short, 'CandidateUnreachable(a)');
});

test('an outage gives its cause, and the step that lifts its obstacle', () => {
  assert.partialDeepStrictEqual(headline([hostDown, unfenced]), {
    message:
      'Writes may be down. b is gone. b may still run. Power it off, then run: understudy confirm-off b',
    remedies: unfenced.remedies,
    short: 'PrimaryHostDown(b),FencingMissing',
  });
  assert.match(
    headline([hostDown, unfenced, paused])?.message ?? '',
    /^Writes may be down\. b is gone\. .*understudy resume$/,
  );
});

test('giving up data is not the next step while the message has a safer one', () => {
  const none = finding(Reason.NoEligibleCandidate, say`No node can take over from b.`, ofPrimary);
  const giveUp = say`To give those writes up, run: ${acceptDataOf({}, 'a')}`;
  const stale = finding(
    Reason.CandidateStalenessUnknown,
    worded({ fact: 'a may lack writes.', step: 'Start b.', more: giveUp }),
    {
      condition: 'FailoverReady',
      subject: 'a',
    },
  );
  const { message, details } = headline([hostDown, none, stale]) ?? assert.fail();
  assert.equal(message, 'Writes may be down. b is gone. a may lack writes. Start b.');
  assert.equal(details[1]?.message, giveUp.message);
});

test('one of two answers is never shown alone', () => {
  const [step, more] = ['a', 'b'].map((node) => say`To keep ${node}, run: ${acceptDataOf({}, node)}`);
  const advice = worded({ fact: 'Both have data.', step, more });
  const { message } = headline([finding(Reason.SplitBrainUndecided, advice, ofPrimary)]) ?? assert.fail();
  assert.equal(message, 'Both have data. More below.');
});

const long = `It is so ${'very '.repeat(30)}long.`;

test('an explanation is skipped to reach a safe command, but not to reach one that takes judgement', () => {
  const advice = worded({
    fact: 'b fails.',
    why: long,
    step: say`Fix that, then run: ${runOn('b', 'echo', 'One. Two.')}`,
  });
  const safe = headline([finding(Reason.PrimaryDiskFailing, advice, ofPrimary)]);
  assert.equal(safe?.message, "b fails. Fix that, then run: echo 'One. Two.'");
  assert.equal(safe?.details[0]?.message, long);
  assert.equal(
    headline([finding(Reason.PrimaryUnusable, advice, ofPrimary)])?.message,
    'Writes may be down. b fails. More below.',
  );
});

test('a fact that is too long gives way to its title, and stands whole below', () => {
  const failed = finding(Reason.BackupFailed, worded({ fact: long, step: 'Fix it.' }));
  assert.partialDeepStrictEqual(headline([failed]), {
    message: 'b is primary. The last backup failed. Fix it.',
    details: [{ message: long }],
  });
});

test('a message that gives only the fact gets the first step of its reason', () => {
  const bare = finding(Reason.PrimaryHostDown, say`b is gone.`, ofPrimary);
  assert.equal(headline([bare])?.message, 'Writes may be down. b is gone. Check power and network.');
});

test('a message of an earlier release has no parts, and is never cut', () => {
  const stored = finding(Reason.BackupFailed, say`It failed. ${long} Run: ${understudy({}, 'backup')}`);
  const { message, details } = headline([stored]) ?? assert.fail();
  assert.equal(message, 'b is primary. The last backup failed. More below.');
  assert.equal(details[0]?.message, stored.message);
});

test('an outage says that writes are down only if that is proved', () => {
  const lead = (reason: Reason, ...others: ReportedFinding[]) =>
    headline([finding(reason, say`b fails.`, ofPrimary), ...others])?.message.split('b fails.')[0];
  const isolated = finding(Reason.PrimaryIsolated, say`It runs.`, ofPrimary);
  assert.equal(lead(Reason.PrimaryProcessDead), 'Writes are down. ');
  assert.equal(lead(Reason.PrimaryUnreachable), 'Writes may be down. ');
  assert.equal(lead(Reason.PrimaryHung, isolated), 'Writes may be down. ');
  assert.equal(lead(Reason.PrimaryIsolatedFromController), '');
});

test('a past event is not shown as what a switchover waits for', () => {
  const transition = { kind: 'Switchover', from: 'b', to: 'a' } as Status['transition'];
  assert.match(headline([preserved], { transition })?.message ?? '', /in progress\. a had other data\.$/);
  assert.equal(headline([overlap], { transition })?.message, 'Switchover from b to a in progress.');
});

test('the headline is short for every reason, whatever its message, alone or as the obstacle in an outage', () => {
  const command = understudy({}, 'doctor');
  const messages = [
    say`It fails.`,
    worded({ fact: long, why: long, step: long }),
    worded({ fact: 'It fails.', why: say`See: ${command}`, step: say`Run: ${command}` }),
    say`${long}`,
    say`${long} ${long} Check ${long}`,
    say`It fails. Do this:\n${command}\nOr this: ${command}`,
    say`${long.slice(0, -1)} that you must run: ${command}`,
  ];
  for (const reason of [...Object.values(Reason), 'OfALaterVersion' as Reason])
    for (const advice of messages)
      for (const condition of [undefined, 'PrimaryAvailable', 'FailoverReady']) {
        const one = finding(reason, advice, { condition });
        for (const findings of [[one], [hostDown, one], [one, paused]])
          assertHeadlineIsShort({ currentPrimary: 'b', findings });
        if (one.severity !== 'info') assert.notEqual(headline([one]), undefined, reason);
      }
});

test('writes are said to be down, and not that they may be, if the primary is seen to refuse them', () => {
  const stale = finding(Reason.PrimaryRestartedStale, say`b has lost data.`, { ...ofPrimary, subject: 'b' });
  const refuses = finding(Reason.PrimaryRefusesWrites, say`b accepts no writes meanwhile.`, {
    subject: 'b',
    cause: 'PrimaryRestartedStale/b',
  });
  assert.match(headline([stale])?.message ?? '', /^Writes may be down/);
  assert.match(headline([stale, refuses])?.message ?? '', /^Writes are down/);
});

test('lost writes come before the standing note that a failover is manual', () => {
  const manual = finding(Reason.FailoverIsManual, worded({ fact: 'It is manual.' }), {
    condition: 'FailoverReady',
  });
  const lost = finding(Reason.DataPreserved, worded({ fact: 'Keys are missing.' }), { severity: 'warning' });
  assert.match(headline([manual, lost])?.message ?? '', /Keys are missing/);
  assert.match(headline([manual])?.message ?? '', /a failover is at risk\. It is manual/);
});
