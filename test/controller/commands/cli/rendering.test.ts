import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthOf, isReady } from '../../../../controller/serve/render/conditions.ts';
import { plainPaint } from '../../../../controller/serve/render/paint.ts';
import { planText } from '../../../../controller/serve/render/plan-text.ts';
import { statusText } from '../../../../controller/serve/render/status-text.ts';
import type { TransitionRecord } from '../../../../crd/status.ts';
import type { NodeObservation, PrimaryView } from '../../../../reconcilers/facts/observation.ts';
import { assertGolden } from './golden.ts';
import { ago, groupView, machine, primary, replicaOf, settledStatus } from './view-fixture.ts';
import { views } from './views.ts';

const page = { columns: 80, paint: plainPaint };
const verbose = { verbose: true };

for (const [name, view] of Object.entries(views)) {
  test(`status of ${name} reads as in its golden file`, () => {
    assertGolden(`status-${name}`, statusText(view, page));
  });

  test(`plan of ${name} reads as in its golden file`, () => {
    assertGolden(`plan-${name}`, planText(view, page));
  });

  test(`${name} fits a terminal of 80 columns and leaves no colour in it`, () => {
    for (const line of [statusText(view, page, verbose), statusText(view, page), planText(view, page)]
      .join('\n')
      .split('\n')) {
      assert.ok(line.length <= 80, line);
      assert.ok(!line.includes('\u001b'), line);
    }
  });
}

for (const name of ['blocked', 'failed-over'])
  test(`verbose status of ${name} reads as in its golden file`, () => {
    assertGolden(`status-verbose-${name}`, statusText(views[name] ?? assert.fail(), page, verbose));
  });

const powerLoss: TransitionRecord = {
  kind: 'Failover',
  from: 'ct100',
  to: 'ct101',
  epoch: 8,
  cause: 'PrimaryHostDown',
  startTime: ago(135),
  completionTime: ago(130),
  unitsSeconds: 10.2,
  writeGapSeconds: 5.4,
  lostBytes: 0,
  lostBytesExact: false,
  lossWindow: { startTime: ago(140), endTime: ago(133) },
};

const oldPrimaries: Readonly<Record<string, NodeObservation>> = {
  back: { name: 'ct100', redis: replicaOf('10.92.3.28'), host: machine('stopped') },
  'still down': { name: 'ct100', redis: { state: 'silent' }, host: { state: 'silent' } },
};

for (const [state, old] of Object.entries(oldPrimaries))
  test(`after a clean failover, status fits into 12 lines when the old primary is ${state}`, () => {
    const view = groupView({
      status: { ...settledStatus, epoch: 8, currentPrimary: 'ct101', lastTransition: powerLoss },
      nodes: [old, { name: 'ct101', redis: primary, host: machine('running') }],
    });
    const text = statusText(view, page);
    assert.ok(text.trimEnd().split('\n').length <= 12, text);
    assert.match(
      text.replaceAll('\n', ' '),
      /Failover ct100 → ct101.* No writes for 5\.4 s\..* may be missing/,
    );
  });

test('only a group that is well and has one controller is ready', () => {
  const ready = Object.keys(views).filter((name) => {
    const view = views[name];
    return view !== undefined && isReady(healthOf(view));
  });
  assert.deepEqual(ready, ['healthy', 'paused', 'failed-over', 'put-back']);
});

test('plan says what a power cut of all nodes would cost where no append-only file is kept', () => {
  const { healthy } = views;
  assert.ok(healthy !== undefined);
  const nodes = healthy.situation.observation.nodes.map((node) => {
    const { aofBytes: _kept, ...redis } = node.redis as PrimaryView;
    return { ...node, redis };
  });
  const situation = { ...healthy.situation, observation: { ...healthy.situation.observation, nodes } };
  assert.match(
    planText({ ...healthy, situation }, page),
    /ct100 keeps no append-only file[\s\S]*appendonly: "yes"/,
  );
});

test('status says until when the former password is taken, and how to end that', () => {
  const { healthy } = views;
  assert.ok(healthy !== undefined);
  const passwordRotation = { startTime: '2026-01-01T00:00:00Z', formerUntil: '2026-01-02T03:04:05Z' };
  const text = statusText({ ...healthy, recorded: { ...healthy.recorded, passwordRotation } }, page);
  assert.match(
    text.replaceAll(/\s+/g, ' '),
    /old password works too, until \S*2026-01-02.03:04:05.* run: understudy rotate-password --finish/,
  );
});

test('status advises a failback once, whether or not the headline is about it', () => {
  for (const view of [views['failed-over'], views['split-brain']]) {
    assert.ok(view !== undefined);
    assert.equal(statusText(view, page, verbose).match(/understudy failback/g)?.length, 1);
  }
});

test('status shows a preserved snapshot in one place, with or without a finding', () => {
  const view = views['failed-over'];
  assert.ok(view !== undefined);
  const places = (text: string) => text.match(/DataPreserved|Preserved snapshots|is kept as/g);
  assert.deepEqual(places(statusText(view, page)), ['DataPreserved']);
  const recorded = { ...view.decision.status, findings: [] };
  assert.deepEqual(places(statusText({ ...view, recorded }, page)), ['Preserved snapshots']);
});
