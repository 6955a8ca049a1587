import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { rehearsalOutcome } from '../../controller/commands/cli/rehearse/rehearse-command.ts';
import { probeReport } from '../../controller/commands/cli/status/status-command.ts';
import { memoryFromStatus } from '../../controller/commands/operations/probe.ts';
import { Observer } from '../../controller/loop/pass/observe.ts';
import { GroupFeed } from '../../controller/serve/page/group-feed.ts';
import { LagHistory } from '../../controller/serve/page/lag-history.ts';
import { type PageView, pageView } from '../../controller/serve/page/page-view.ts';
import { type GroupHealth, healthOf } from '../../controller/serve/render/conditions.ts';
import { fileAdvice } from '../../controller/serve/render/controller-advice.ts';
import type { GroupDocument, GroupView } from '../../controller/serve/render/group-view.ts';
import { plainPaint } from '../../controller/serve/render/paint.ts';
import { Metrics } from '../../controller/serve/telemetry/metrics.ts';
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import { examination } from '../../reconcilers/doctor/examine.ts';
import { printed } from '../../reconcilers/facts/advice.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import type { Situation } from '../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../reconcilers/facts/time/wall-clock.ts';
import { paragraph, wordingOf } from '../../reconcilers/facts/wording.ts';
import { recordedFindings } from '../../reconcilers/findings/current.ts';
import { headlineOf } from '../../reconcilers/notices/headline.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import { reconcile } from '../../reconcilers/reconcile.ts';
import { assertHeadlineIsShort } from '../support/headline-bound.ts';
import { anything, happen } from '../support/world/events.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { calm, simClock, simNodes } from '../support/world/sim-ports.ts';
import { propertyRuns } from './property-runs.ts';

type Findings = readonly ReportedFinding[];

const keys = (findings: readonly Pick<ReportedFinding, 'reason' | 'subject'>[]): string[] =>
  findings.map(({ reason, subject }) => `${reason} ${subject}`).sort();

const documentOf = ({ spec }: SimGroup): GroupDocument => ({
  location: 'sim.yaml',
  commandOptions: undefined,
  controllerAdvice: fileAdvice('sim.yaml'),
  group: { apiVersion: 'understudy.dev/v1alpha1', kind: 'FailoverGroup', metadata: { name: 'sim' }, spec },
});

/** A command's probe: it has the record, but none of the controller's memory. */
async function probe(group: SimGroup, controllerRunning: boolean): Promise<GroupView> {
  const { world, spec, status, generation } = group;
  const observation = await new Observer(simClock(world)).observe(simNodes(world, calm()).values());
  const { now } = world;
  const memory = memoryFromStatus(status, { observation, now, wall: agreedWall });
  const situation: Situation = {
    spec,
    generation,
    overrides: {},
    status,
    observation,
    memory,
    now,
    wall: agreedWall,
  };
  const decision = reconcile(situation);
  const document = documentOf(group);
  return { document, controllerRunning, controllers: [], recorded: status, situation, decision };
}

const isCritical = (findings: Findings): boolean => findings.some(({ severity }) => severity === 'critical');
const needsAction = (findings: Findings): boolean =>
  findings.some(
    ({ severity, condition, acknowledged }) =>
      acknowledged !== true && (severity !== 'info' || condition === 'FailoverReady'),
  );

function assertBanner({ headlines, problems }: PageView, health: GroupHealth): void {
  const { findings } = health;
  const named = headlineOf(health)?.details ?? [];
  assert.deepEqual(keys([...problems, ...named]), keys(findings), 'the web UI lists other findings');
  assertHeadlineIsShort(health);
  const levels = headlines.map(({ level }) => level);
  assert.equal(levels.includes('bad'), isCritical(findings), 'red means a critical finding');
  if (needsAction(findings)) assert.ok(!levels.includes('good'), 'green despite a finding');
  if (findings.length === 0) assert.deepEqual(levels, ['good']);
  for (const { level, words } of headlines)
    assert.equal(words[0]?.text.startsWith('Healthy'), level === 'good');
}

/** The parts make up the whole message, and no text follows a command on its line. */
function assertWorded(finding: ReportedFinding): void {
  const { message, remedies = [] } = finding;
  const { fact, why, step, more } = wordingOf(finding);
  assert.equal(paragraph(fact, why, step, more)?.message, message, 'the parts are not the message');
  assert.doesNotMatch(fact?.message ?? '', /\. [A-Za-z]|\n/, 'the fact is more than one sentence');
  for (const command of remedies.map(printed))
    assert.ok(`${message}\n`.includes(`${command}\n`), `text follows a command: ${message}`);
}

/** Returns the list that all of them show. */
function assertCommandsAgree(groupView: GroupView): Findings {
  const account = healthOf(groupView);
  const { findings, conditions = [] } = account;
  for (const finding of findings) assertWorded(finding);
  const unmet = conditions.filter(({ type, status }) => type !== 'Paused' && status !== 'True');
  for (const { reason, condition } of findings)
    assert.ok(!condition || unmet.some(({ type }) => type === condition), `${condition} despite ${reason}`);
  assert.ok(unmet.length === 0 || findings.length > 0, 'an unmet condition has no finding');

  const view = pageView(groupView, 'sim', new LagHistory());
  assertBanner(view, account);
  const page = { columns: 10_000, paint: plainPaint };
  const { code, text, document } = probeReport(groupView, page, { verbose: true });
  const headline = view.headlines.map(({ words }) => words.map((part) => part.text).join('')).join('\n');
  assert.partialDeepStrictEqual(document, { findings, headline, ready: code === 0 });
  assert.equal(code === 0, isTrue(account, 'Ready') && !isCritical(findings), 'exit code of status');
  const assertShown = (output: string, shown: Findings): void => {
    const parts = shown.flatMap((one) =>
      Object.values(wordingOf(one)).flatMap((part) => part?.message ?? []),
    );
    for (const part of [headline, ...parts].flatMap((one) => one.split('\n')))
      assert.ok(output.includes(part.trim()), `status lacks: ${part}`);
  };
  assertShown(text, findings);
  const problems = findings.filter(({ severity, acknowledged }) => severity !== 'info' && !acknowledged);
  assertShown(probeReport(groupView, page).text, problems);

  const { ailments, notes, acknowledged } = examination(findings);
  const listed = [...ailments, ...notes, ...acknowledged].map(({ message }) => message);
  assert.deepEqual(listed.sort(), findings.map(({ message }) => message).sort());
  if (needsAction(findings)) assert.notDeepEqual(ailments, [], 'doctor finds nothing');

  const rehearsed = rehearsalOutcome(groupView.document, account, { results: [], model: undefined });
  assert.equal(rehearsed.code === 0, isTrue(account, 'FailoverReady'), 'verdict of rehearse');
  if (headline.startsWith('Healthy')) assert.equal(code, 0);
  return findings;
}

/** The controller's web UI and metrics after its last pass, if that has decided anything. */
async function assertControllerAgrees(group: SimGroup, metrics: Metrics): Promise<void> {
  const decided = group.events.find((event) => event.kind === 'decided');
  if (decided === undefined) return;
  const feed = new GroupFeed(() => documentOf(group));
  for (const sink of [feed, metrics]) sink.note({ ...decided, key: 'sim', pass: 1 });
  const { findings = [], conditions = [] } = decided.decision.status;
  assertBanner(feed.view('sim') ?? assert.fail('no view'), healthOf(feed.groupView('sim') ?? assert.fail()));
  const { text } = await metrics.page();
  const series = [...text.matchAll(/^understudy_finding\{.*reason="(\w+)",subject="([^"]+)"/gm)];
  assert.deepEqual(series.map(([, reason, subject]) => `${reason} ${subject}`).sort(), keys(findings));
  for (const { type, status } of conditions)
    assert.equal(text.includes(`{group="sim",condition="${type}"} 1\n`), status === 'True', type);
}

const history = fc.record({
  before: fc.array(anything, { maxLength: 8 }),
  seconds: fc.constantFrom(1, 4, 7),
  /** What the controller has not seen when the command runs. */
  after: fc.array(anything, { maxLength: 2 }),
  /** What only the controller can know. */
  known: fc.constantFrom(undefined, undefined, 'warning' as const, 'critical' as const),
  isBotBroken: fc.constantFrom(false, false, true),
  isAcknowledged: fc.boolean(),
});

test('every view shows the same findings, and a probe never makes the record more hopeful', async () => {
  const seen = { healthy: 0, critical: 0, hopefulProbe: 0, hopefulAboutFailover: 0, recordBehind: 0 };
  const metrics = new Metrics();
  await fc.assert(
    fc.property(history, async ({ before, seconds, after, known, isBotBroken, isAcknowledged }) => {
      const group = new SimGroup(['a', 'b'], 15);
      if (isAcknowledged) group.edit({ acknowledge: [{ reason: Reason.FileSkipped }] });
      assert.ok(await group.settle());
      if (known !== undefined)
        group.programs = () => ({
          findings: [{ reason: Reason.FileSkipped, severity: known, message: 'A file is invalid.' }],
        });
      if (isBotBroken) {
        group.edit({ units: group.spec.units.map((unit) => ({ ...unit, standby: 'Warm' })) });
        for (const unit of group.world.host('b').units.values()) unit.kind = 'crashes';
      }
      for (const event of before) await happen(group, event);
      for (let second = 0; second < (isBotBroken ? 14 : seconds); second += 1) {
        group.world.advance(isBotBroken ? 5_000 : 1_000);
        await group.pass();
      }
      await assertControllerAgrees(group, metrics);
      const decided = group.events.find((event) => event.kind === 'decided')?.decision;
      const roles = ({ nodes = [] }: SimGroup['status']) => nodes.map((node) => [node.role, node.linkStatus]);
      const isCurrent =
        after.length === 0 &&
        decided?.actions.length === 0 &&
        isDeepStrictEqual(roles(decided.status), roles(group.status));
      for (const event of after) await happen(group, event);

      const groupView = await probe(group, true);
      const shown = assertCommandsAgree(groupView);
      const recorded = recordedFindings(group.status, group.world.now, agreedWall);
      for (const key of keys(recorded)) assert.ok(keys(shown).includes(key), `${key} is hidden`);
      for (const { type, status } of group.status.conditions ?? [])
        if (type !== 'Paused' && status !== 'True')
          assert.ok(!isTrue(healthOf(groupView), type as 'Ready'), type);
      if (isCurrent) assert.deepEqual(shown, recorded, 'the probe has overruled a current record');
      const probed = groupView.decision.status;
      const primary = probed.nodes?.find(({ name }) => name === group.status.currentPrimary);
      if (primary?.reachable === false)
        assert.ok(!isTrue(healthOf(groupView), 'Ready'), 'Ready without a primary');

      const alone = assertCommandsAgree({ ...groupView, controllerRunning: false });
      assert.ok(keys(alone).includes('NoController group'));

      seen.healthy += Number(!needsAction(shown));
      seen.critical += Number(isCritical(shown));
      seen.hopefulProbe += Number(needsAction(recorded) && !needsAction(probed.findings ?? []));
      seen.hopefulAboutFailover += Number(
        isTrue(probed, 'FailoverReady') && !isTrue(group.status, 'FailoverReady'),
      );
      seen.recordBehind += Number(shown.length > recorded.length);
    }),
    // Each case renders every view three times.
    { ...propertyRuns(), numRuns: Math.ceil((propertyRuns().numRuns ?? 0) / 2) },
  );
  for (const [kind, count] of Object.entries(seen)) assert.ok(count >= 5, `only ${count} histories: ${kind}`);
});
