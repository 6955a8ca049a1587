import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ControllerEvent } from '../../../../../controller/loop/pass/controller.ts';
import { UnderstudyError } from '../../../../../controller/ports/understudy-error.ts';
import { GroupEvents } from '../../../../../controller/serve/kubernetes/group-events.ts';
import type { GroupEvent } from '../../../../../reconcilers/report/timeline/timeline.ts';
import { endProcess } from '../../../../support/node/server.ts';
import { TimelineStage } from '../../../loop/pass/timeline-stage.ts';

const key = 'prod/sim';

function stage() {
  const lines: string[] = [];
  const groups = { uid: 'u-1' as string | undefined };
  const recorder = {
    record: (
      ref: { namespace: string; name: string; uid: string },
      news: { reason: string; message: string },
    ) => void lines.push(`${ref.namespace} ${ref.name} ${ref.uid} ${news.reason}: ${news.message}`),
  };
  const events = new GroupEvents(recorder, { uid: () => groups.uid });
  const take = (): string[] => lines.splice(0).map((line) => line.replace('prod sim u-1 ', ''));
  return { events, groups, take };
}

const entry = (severity: GroupEvent['severity'], reason: string, message: string): ControllerEvent => ({
  kind: 'event',
  key,
  event: { kind: 'observed', severity, reason, message },
});

test('a failover in the timeline becomes Events with the released reasons, and its details do not', async () => {
  const timeline = await TimelineStage.settled();
  const { world } = timeline.group;
  endProcess(world.get('a'), 'crashed', world.now);
  await timeline.run(10);
  const { events, take } = stage();
  for (const event of timeline.emitted) events.note({ kind: 'event', key, event });
  const reasons = take().map((line) => line.split(':')[0] ?? '');
  const released = [
    'PrimaryProcessDead',
    'FailoverStarted',
    'FailoverCompleted',
    'NoReplica',
    'Placed',
    'RepairStarted',
    'Converged',
    'InSync',
    'WouldSucceed',
  ];
  assert.deepEqual(
    reasons.filter((reason) => released.includes(reason)),
    released,
  );
  assert.ok(reasons.length < 20 && !reasons.includes('ActionDone'), reasons.join());
});

test('a document that is refused, and a secret that is not there, are told once each', () => {
  const { events, take } = stage();
  const message = 'spec.primary names no node';
  for (let times = 0; times < 3; times += 1) events.note({ kind: 'problem', key, message });
  events.note(entry('critical', 'SpecInvalid', message));
  assert.deepEqual(take(), ['SpecInvalid: spec.primary names no node']);
  const cause = new UnderstudyError('SecretUnavailable', 'there is no secret redis-auth');
  for (let times = 0; times < 3; times += 1) events.note({ kind: 'fault', key, cause });
  assert.deepEqual(take(), ['Unconnected: there is no secret redis-auth']);
  events.note({ kind: 'fault', key, cause: new Error('a mistake of ours, with a stack') });
  assert.deepEqual(take(), []);
});

test('a finalizer that the API server does not take is told once, as a fault of the store', () => {
  const { events, take } = stage();
  for (let times = 0; times < 3; times += 1) events.note({ kind: 'notClaimed', key, message: 'forbidden' });
  assert.deepEqual(take(), ['StoreUnavailable: forbidden']);
});

test('a deleted group is still known by its uid, and what was left on its nodes is told', () => {
  const { events, groups, take } = stage();
  events.note(entry('info', 'ActionDone', 'Promote b.'));
  groups.uid = undefined;
  events.note({ kind: 'retired', key, unreached: ['a'] });
  const [line] = take();
  assert.match(
    line ?? '',
    /^LeasesLeftBehind: Deleted, but a could not be reached.*run there as root: \S+understudy-node release [a-z]+$/,
  );
  events.note({ kind: 'retired', key, unreached: ['a'] });
  assert.deepEqual(take(), [], 'of what has no uid nothing can be told');
});
