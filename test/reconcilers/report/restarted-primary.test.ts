// What is reported after a primary has restarted from its AOF while its standby was cut off.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import type { ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { currentStatus } from '../../../reconcilers/findings/current.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { describeOutage } from '../../../reconcilers/report/change-lines.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { ago, groupOf, now, primaryView, replicaOf } from '../group-of.ts';

function statusWith(standby: Partial<ReplicaView>, admitted: readonly string[] = []): Status {
  const guard = { isOn: true, admitted };
  const restartedFrom = { replicationId: 'id-0', offset: 9_000, keys: 500, aofBytes: 900, time: ago(9) };
  const group = groupOf({
    nodes: {
      ct100: { redis: primaryView({ keys: 500, aofBytes: 900, guard }), restartedFrom },
      ct101: { redis: replicaOf('ct100', { replicationId: 'id-0', keys: 5, guard, ...standby }) },
    },
  });
  const verdict = decidePrimary(group);
  const { conditions, findings } = conditionsOf(group, verdict, planFor(group, verdict));
  return { conditions, findings };
}

const ofStandby = ({ findings = [] }: Status) => findings.filter(({ subject }) => subject === 'ct101');
const reasonsIn = (status: Status): string[] => [...new Set(ofStandby(status).map(({ reason }) => reason))];

test('a link to the previous process is reported as the fault, and no snapshot is announced', () => {
  const status = statusWith({ lastIoSeconds: 9 });
  assert.deepEqual(reasonsIn(status), ['CandidateLinkDown']);
  assert.match(ofStandby(status)[0]?.message ?? '', /receives nothing from ct100.*network/);
});

test('a standby that cannot reconnect is not said to have unrelated data', () => {
  assert.deepEqual(reasonsIn(statusWith({ link: 'down', linkDownSeconds: 9 }, ['ct101'])), [
    'CandidateLinkDown',
  ]);
});

test("a command's own probe announces no snapshot, since it has compared no keys", () => {
  const probed = { ...statusWith({ link: 'down', linkDownSeconds: 9 }), observedGeneration: 2 };
  assert.ok(reasonsIn(probed).includes('PreservingData'));
  assert.ok(!reasonsIn(currentStatus({ conditions: [] }, probed, now)).includes('PreservingData'));
});

test('a crash of the primary is reported however brief its outage was', () => {
  const [startTime, endTime] = [ago(0.9), ago(0)];
  const times = {
    startTime,
    detectionTime: startTime,
    writesStopTime: startTime,
    writesResumeTime: endTime,
    endTime,
  };
  const textFor = (cause: string) => describeOutage({ outage: { cause, node: 'ct100', ...times } })?.text;
  assert.match(textFor('PrimaryProcessDead') ?? '', /Redis on ct100 had exited. No writes for 900 ms/);
  assert.equal(textFor('WritesPaused'), undefined);
});
