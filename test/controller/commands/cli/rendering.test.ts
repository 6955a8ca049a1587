import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accountOf, isReady } from '../../../../controller/serve/render/conditions.ts';
import { plainPaint } from '../../../../controller/serve/render/paint.ts';
import { planText } from '../../../../controller/serve/render/plan-text.ts';
import { statusText } from '../../../../controller/serve/render/status-text.ts';
import type { PrimaryView } from '../../../../reconcilers/facts/observation.ts';
import { assertGolden } from './golden.ts';
import { looks } from './looks.ts';

const page = { columns: 80, paint: plainPaint };

for (const [name, look] of Object.entries(looks)) {
  test(`status of ${name} reads as in its golden file`, () => {
    assertGolden(`status-${name}`, statusText(look, page));
  });

  test(`plan of ${name} reads as in its golden file`, () => {
    assertGolden(`plan-${name}`, planText(look, page));
  });

  test(`${name} fits a terminal of 80 columns and leaves no colour in it`, () => {
    for (const line of [statusText(look, page), planText(look, page)].join('\n').split('\n')) {
      assert.ok(line.length <= 80, line);
      assert.ok(!line.includes('\u001b'), line);
    }
  });
}

test('only a group that is well and has one controller is ready', () => {
  const ready = Object.keys(looks).filter((name) => {
    const look = looks[name];
    return look !== undefined && isReady(accountOf(look));
  });
  assert.deepEqual(ready, ['healthy', 'paused', 'failed-over', 'put-back']);
});

test('plan says what a power cut of all nodes would cost where no append-only file is kept', () => {
  const { healthy } = looks;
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
  const { healthy } = looks;
  assert.ok(healthy !== undefined);
  const passwordRotation = { startTime: '2026-01-01T00:00:00Z', formerUntil: '2026-01-02T03:04:05Z' };
  const text = statusText({ ...healthy, recorded: { ...healthy.recorded, passwordRotation } }, page);
  assert.match(
    text.replaceAll(/\s+/g, ' '),
    /old password works too, until \S*2026-01-02.03:04:05.* run: understudy rotate-password --finish/,
  );
});

test('status advises a failback once, whether or not the headline is about it', () => {
  for (const look of [looks['failed-over'], looks['split-brain']]) {
    assert.ok(look !== undefined);
    assert.equal(statusText(look, page).match(/understudy failback/g)?.length, 1);
  }
});

test('status shows a preserved snapshot in one place, with or without a finding', () => {
  const look = looks['failed-over'];
  assert.ok(look !== undefined);
  const places = (text: string) => text.match(/DataPreserved|Preserved snapshots|is kept at/g);
  assert.deepEqual(places(statusText(look, page)), ['DataPreserved']);
  const recorded = { ...look.decision.status, findings: [] };
  assert.deepEqual(places(statusText({ ...look, recorded }, page)), ['Preserved snapshots']);
});
