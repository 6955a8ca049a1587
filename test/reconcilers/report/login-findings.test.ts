import assert from 'node:assert/strict';
import { test } from 'node:test';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import type { FailedLogins } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import { endProcess } from '../../support/node/server.ts';
import { runPasses, settledGroup } from '../../support/world/sim-steps.ts';
import { type Change, converged, onNode, Probes } from '../rest/probes.ts';

const withoutUnits: Change = (situation) => ({ ...situation, spec: { ...situation.spec, units: [] } });
const [pair, trio] = [await converged(), await converged(['a', 'b', 'c'])];
const groups: Readonly<Record<string, Situation>> = {
  'two nodes': pair,
  'three nodes': trio,
  'two nodes without programs': withoutUnits(pair),
  'three nodes without programs': withoutUnits(trio),
};

const faults: Readonly<Record<string, FailedLogins>> = {
  'a refused key': { host: { state: 'unusable', detail: 'it does not take the key.', refusesKey: true } },
  'a closed SSH port': { host: { state: 'silent' } },
  'a refused password': { redis: { state: 'unauthorised', detail: 'it refuses the password' } },
  'an expired certificate': { redis: { state: 'unusable', detail: 'its certificate has expired' } },
  'a closed Redis port': { redis: { state: 'refused' } },
  'a firewalled Redis': { redis: { state: 'silent' } },
};

const hiding =
  (failedLogins: Record<string, FailedLogins>): Change =>
  (situation) => ({ ...situation, observation: { ...situation.observation, failedLogins } });

/** The decisions of the minute after a change. */
function played(situation: Situation, change: Change): Decision[] {
  const probes = new Probes(situation);
  for (let pass = 0; pass < 10; pass += 1) probes.next();
  return Array.from({ length: 12 }, () => probes.next(5_000, change).decision);
}

const effectsOf = (decisions: readonly Decision[]): string[] =>
  decisions.flatMap(({ actions }) => actions.map(({ kind }) => kind)).filter((kind) => kind !== 'record');

const verdictOf = (decisions: readonly Decision[]): string | undefined =>
  conditionOf(decisions.at(-1)?.status ?? {}, 'FailoverReady')?.status;

for (const [group, situation] of Object.entries(groups))
  for (const [what, fault] of Object.entries(faults))
    for (const [name, role] of Object.entries({ a: 'the primary', b: 'a standby' }))
      test(`with ${group}, ${what} on ${role} gives the verdict of a new connection, and changes nothing`, () => {
        const hidden = played(situation, hiding({ [name]: fault }));
        const dropped = played(
          situation,
          onNode(name, (node) => ({ ...node, ...fault })),
        );
        assert.equal(verdictOf(hidden), verdictOf(dropped));
        assert.deepEqual(effectsOf(hidden), effectsOf(played(situation, (same) => same)));
        for (const { status } of hidden) {
          assert.equal(conditionOf(status, 'Ready')?.status, 'True');
          assert.deepEqual(
            status.findings?.filter(({ reason }) => reason === 'NewLoginFails').map(({ subject }) => subject),
            [`${name}/${fault.host ? 'ssh' : 'redis'}`],
          );
        }
      });

test('a login that fails on the standby does not keep the open connections from a failover', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const failedLogins = { b: { ...faults['a refused key'], ...faults['an expired certificate'] } };
  const { programs } = group;
  group.programs = () => ({ ...programs(), failedLogins });
  await runPasses(group, 3);
  assert.equal(conditionOf(group.status, 'FailoverReady')?.reason, 'NewLoginFails');
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await runPasses(group, 10);
  assert.equal(group.status.currentPrimary, 'b');
});
