import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { drainAnnotation, drillAnnotation, rolloutAnnotation } from '../../crd/annotations.ts';
import { formatDrillRequest } from '../../crd/requests/drill-request.ts';
import { formatRolloutRequest } from '../../crd/requests/rollout-request.ts';
import type { Status } from '../../crd/status.ts';
import { conditionOf, isTrue } from '../../reconcilers/facts/condition-of.ts';
import { fenceOf } from '../reconcilers/group-of.ts';
import { endProcess, takesWrites } from '../support/node/server.ts';
import { anything, happen, healEverything } from '../support/world/events.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { propertyRuns } from './property-runs.ts';

const mostly = <T>(usual: T, ...others: T[]) => fc.constantFrom(usual, usual, usual, usual, ...others);

const shapes = fc.record({
  names: fc.constantFrom(['a', 'b'], ['a', 'b', 'c']),
  hosts: fc.constantFrom('ssh', 'ssh', 'none', 'local'),
  programs: fc.constantFrom('Cold', 'Warm', 'none'),
  hasFence: fc.boolean(),
  controllerOn: mostly<string | undefined>(undefined, 'a', 'b'),
  failover: fc.record({
    mode: mostly<'Automatic' | 'Manual'>('Automatic', 'Automatic', 'Manual'),
    fencing: fc.constantFrom('Required', 'Required', 'BestEffort'),
    lease: fc.constantFrom('Always', 'WithUnits'),
    leaseSeconds: fc.constantFrom(5, 5, 0),
    cooldownSeconds: fc.constantFrom(0, 600),
    waitForReplicaSeconds: fc.constantFrom(0, 10),
  }),
});
type Shape = typeof shapes extends fc.Arbitrary<infer Value> ? Value : never;

const histories = fc.record({
  events: fc.array(anything, { maxLength: 10 }),
  isHealed: fc.boolean(),
  request: fc.constantFrom('none', 'none', 'drain a', 'drain b', 'switchover', 'kill-redis', 'rollout'),
  /** Counted from the request, so that the primary dies at any step of it. */
  passes: fc.integer({ min: 1, max: 12 }),
});
type History = typeof histories extends fc.Arbitrary<infer Value> ? Value : never;

function groupOf({ names, hosts, programs, hasFence, controllerOn, failover }: Shape): SimGroup {
  const group = new SimGroup(names, hosts === 'local' ? 0 : 5);
  const { spec } = group;
  group.world.hasHypervisor = hasFence;
  group.controllerOn = controllerOn;
  group.edit({
    nodes: spec.nodes.map(({ ssh, ...node }) => ({
      ...node,
      ...(hosts === 'ssh' && ssh !== undefined && { ssh }),
      ...(hasFence && { fence: fenceOf(node.name) }),
    })),
    units:
      hosts === 'none' || programs === 'none'
        ? []
        : spec.units.map((unit) => ({ ...unit, standby: programs })),
    failover: { ...spec.failover, ...failover },
  });
  return group;
}

function annotationsFor(request: History['request'], at: number): Record<string, string> {
  if (request === 'none') return {};
  if (request === 'rollout') return { [rolloutAnnotation]: formatRolloutRequest(at) };
  if (request === 'drain a' || request === 'drain b') return { [drainAnnotation]: request.slice(-1) };
  return { [drillAnnotation]: formatDrillRequest({ kind: request, at }) };
}

/** One pass in the loop's rhythm. Returns the status that it computed, whose write may be put off for a moment. */
async function step(group: SimGroup): Promise<Status> {
  const result = await group.pass();
  const decided = group.events.findLast((event) => event.kind === 'decided');
  group.world.advance(result === 'idle' || result === 'failed' ? 1_000 : 10);
  if (decided !== undefined) assertOneAccount(decided.decision.status);
  return decided?.decision.status ?? group.status;
}

function assertOneAccount(status: Status): void {
  const { conditions = [], findings = [] } = status;
  const shown = (): string => JSON.stringify({ conditions, findings }, undefined, 1);
  for (const { type, status: is, reason, message } of conditions) {
    if (is !== 'False' || type === 'Paused') continue;
    // The message of NoEligibleCandidate quotes the findings of the standbys.
    const isExplained = findings.some((one) =>
      reason === 'NoEligibleCandidate' ? one.reason === reason : message.includes(one.message),
    );
    if (!isExplained) assert.fail(`no finding explains ${type}: ${shown()}`);
  }
  for (const { condition, severity } of findings) {
    if (conditions.some(({ type, status: is }) => type === condition && is === 'True'))
      assert.fail(`${condition} is True despite its finding: ${shown()}`);
    if (severity === 'critical' && isTrue(status, 'Ready')) assert.fail(`Ready hides a fault: ${shown()}`);
  }
  if (new Set(findings.map(({ reason, message }) => `${reason} ${message}`)).size < findings.length)
    assert.fail(`a fault is listed twice: ${shown()}`);
}

async function live(group: SimGroup, { events, isHealed, request, passes }: History): Promise<Status> {
  for (let pass = 0; pass < 8; pass += 1) await step(group);
  for (const event of events) await happen(group, event);
  if (isHealed) healEverything(group);
  // A fault counts once a probe can see it.
  group.meddling.unknowns.length = 0;
  group.meddling.killAfter = undefined;
  for (const end = group.world.now + (events.length === 0 ? 0 : 7_000); group.world.now < end;)
    await step(group);
  group.annotations = annotationsFor(request, group.world.now);
  for (let pass = 1; pass < passes; pass += 1) await step(group);
  return step(group);
}

/** Whether another node accepts writes, and its programs wait for no proof. */
function hasFailedOver({ status, world }: SimGroup, from: string): boolean {
  const { currentPrimary: to = from } = status;
  const waits = ['UnitsNotProvedStopped', 'WaitingForLease', 'UnitsWaitForPrimary'];
  const isWaiting = waits.includes(conditionOf(status, 'UnitsPlaced')?.reason ?? '');
  return to !== from && takesWrites(world.get(to), world.now) && !isWaiting;
}

test('whenever FailoverReady is True, the death of the primary or of its machine ends in a failover', async () => {
  const tried = new Set<string>();
  await fc.assert(
    fc.property(shapes, histories, fc.constantFrom('Redis', 'machine'), async (shape, history, victim) => {
      const group = groupOf(shape);
      const status = await live(group, history);
      const { currentPrimary: from } = group.status;
      // Local hosts share one machine with the controller, so nothing outlives it.
      const isLastMachine = victim === 'machine' && shape.hosts === 'local';
      if (!isTrue(status, 'FailoverReady') || from === undefined || isLastMachine) return;
      tried.add(`${victim} ${shape.hosts}`).add(`${shape.names.length} nodes`).add(history.request);
      if (status.transition !== undefined) tried.add('during a change');
      if ((status.history ?? []).some(({ kind }) => kind === 'Failover')) tried.add('after a failover');
      if (victim === 'Redis') endProcess(group.world.get(from), 'crashed', group.world.now);
      else {
        assert.notEqual(from, shape.controllerOn, 'the controller dies with the primary');
        group.world.power(from, false);
      }
      for (let pass = 0; pass < 120 && !hasFailedOver(group, from); pass += 1) await step(group);
      assert.ok(hasFailedOver(group, from), JSON.stringify(group.status.findings));
    }),
    propertyRuns(),
  );
  const wanted = [
    ...['Redis ssh', 'Redis local', 'Redis none', 'machine ssh', 'machine none', '2 nodes', '3 nodes'],
    ...['drain a', 'drain b', 'switchover', 'kill-redis', 'rollout', 'during a change', 'after a failover'],
  ];
  assert.deepEqual(
    wanted.filter((kind) => !tried.has(kind)),
    [],
    'FailoverReady was never True in these cases',
  );
});
