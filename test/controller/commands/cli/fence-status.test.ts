import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { rehearsalOutcome } from '../../../../controller/commands/cli/rehearse/rehearse-command.ts';
import { validateCommand } from '../../../../controller/commands/cli/validate/validate-command.ts';
import { LagHistory } from '../../../../controller/serve/page/lag-history.ts';
import { pageView } from '../../../../controller/serve/page/page-view.ts';
import { healthOf } from '../../../../controller/serve/render/conditions.ts';
import type { GroupView } from '../../../../controller/serve/render/group-view.ts';
import { plainPaint } from '../../../../controller/serve/render/paint.ts';
import { recordText, statusText } from '../../../../controller/serve/render/status-text.ts';
import type { NodeSpec } from '../../../../crd/failover-group.ts';
import { validateFailoverGroup } from '../../../../crd/parse.ts';
import { drillKinds } from '../../../../crd/spec/drill-spec.ts';
import { agentFence, fencedNodes, fencedView, sshFence } from './fenced-view.ts';
import { ago, groupView, now, verdictOf } from './view-fixture.ts';

const page = { columns: 200, paint: plainPaint };
const textOf = (view: GroupView): string => statusText(view, page, { verbose: true });
const drilled = { drillTime: ago(3_600) };
const failing = { state: 'Failing', message: 'the key was refused' } as const;

test('status names the next command for each fence that has passed no drill', () => {
  const text = textOf(fencedView());
  assert.match(text, /ct100: works; no power-off drill passed.* run: understudy drill power-off\n/);
  assert.match(text, /ct101: works; no power-off drill passed.* run: understudy switchover ct101\n/);
});

test('a drill counts until the fence points elsewhere', () => {
  const view = fencedView({ ct100: drilled, ct101: drilled });
  assert.equal(textOf(view).match(/works; passed a power-off drill on 2026-11-22/g)?.length, 2);
  const nodes = fencedNodes((id) => agentFence(id.replace('101', '102')));
  const edited = textOf(groupView({ spec: { nodes }, status: view.recorded }));
  assert.match(edited, /ct100: works; passed.*\n +ct101: not checked yet; no power-off drill passed\n/);
});

test('a fence that cannot power its node on is not offered a drill', () => {
  const text = textOf(fencedView({}, { spec: { nodes: fencedNodes(sshFence) } }));
  assert.match(text, /ct100: works; .*add powerOn/);
  assert.doesNotMatch(text, /understudy drill/);
});

test('without a controller, status does not say that a fence works', () => {
  const text = textOf(fencedView({}, { controllerRunning: false }));
  assert.match(text, /ct100: worked when it was last checked; no power-off drill passed\n/);
});

test('status promises no time by a fence that fails, and gives its error once', () => {
  assert.match(textOf(fencedView()), /plus the time of its fence/);
  const text = textOf(fencedView({ ct100: failing }));
  assert.doesNotMatch(text, /plus the time of its fence|Healthy/);
  assert.match(text, /ct100: fails;/);
  assert.equal(text.match(/the key was refused/g)?.length, 1);
});

test('rehearse warns of a fence that fails', () => {
  const outcomeOf = (view: GroupView) =>
    rehearsalOutcome(view.document, healthOf(view), { results: [], model: undefined });
  assert.doesNotMatch(outcomeOf(fencedView()).text, /fence/);
  assert.match(
    outcomeOf(fencedView({ ct100: failing })).text,
    /Warning: The fence of ct100 .*key was refused/,
  );
});

test('a node that may still be powered off is not called healthy, even if that is acknowledged', () => {
  const order = { time: ago(20), up: ['ct100'], until: ago(-280) };
  for (const acknowledge of [[], [{ reason: 'PowerOffPending' }]]) {
    const view = fencedView({ ct101: { order } }, { spec: { acknowledge } });
    assert.doesNotMatch(verdictOf(view).headline, /Healthy/);
    assert.match(textOf(view), /\nct101 +replica .* power-off pending\n/);
  }
  assert.match(verdictOf(fencedView()).headline, /^Healthy/);
});

test('the web UI and the record alone show the fences too, and a group without any has no such section', () => {
  const view = fencedView({ ct100: drilled });
  const fences = pageView(view, 'quantshift', new LagHistory()).sections.find(
    ({ title }) => title === 'Fences',
  );
  assert.deepEqual(fences?.lines[1]?.at(-1), { text: 'understudy switchover ct101', isCommand: true });
  const record = { ...view.document, controllerRunning: true, status: view.recorded };
  assert.match(recordText(record, now, page, { verbose: true }), /Fences\n +ct100: works; passed/);
  assert.doesNotMatch(textOf(groupView()), /Fences/);
});

test('validate accepts a fence that was copied to both nodes, with a warning', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'fences-'));
  t.after(() => rm(folder, { recursive: true }));
  const file = join(folder, 'group.yaml');
  const validated = async (nodes: NodeSpec[]): Promise<string> => {
    await writeFile(file, JSON.stringify(groupView({ spec: { nodes } }).document.group));
    const { code, text } = await validateCommand({ file });
    assert.equal(code, 0, text);
    return text;
  };
  assert.doesNotMatch(await validated(fencedNodes()), /Warning/);
  assert.match(
    await validated(fencedNodes(() => agentFence('100'))),
    /^Warning: .*ct100 and ct101 are identical/,
  );
});

test('validate refuses a drill that no node can run, though a controller loads the group', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'drill-'));
  t.after(() => rm(folder, { recursive: true }));
  const file = join(folder, 'group.yaml');
  const { group } = groupView().document;
  const nodes = group.spec.nodes.map(({ name, redis }) => ({ name, redis }));
  for (const kind of drillKinds) {
    const document = {
      ...group,
      spec: { primary: 'ct100', nodes, drill: { schedule: '0 6 * * SAT', kind } },
    };
    assert.ok(validateFailoverGroup(document).ok);
    await writeFile(file, JSON.stringify(document));
    const { code, text } = await validateCommand({ file });
    assert.equal(code, kind === 'switchover' ? 0 : 2, text);
    if (code !== 0) assert.match(text, new RegExp(`group.yaml:1:.*spec.drill.kind.*cannot be ${kind}: `));
  }
});
