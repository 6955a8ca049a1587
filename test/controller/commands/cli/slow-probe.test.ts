import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import { Prober, probeBeforeChange, probeOnce } from '../../../../controller/commands/operations/probe.ts';
import { Observer } from '../../../../controller/loop/pass/observe.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { GroupStage } from './group-stage.ts';

let stage: GroupStage;

before(async () => {
  stage = await GroupStage.start();
  await stage.runController();
  // Its record keeps both nodes reachable: only the command sees a timeout.
  await stage.endController();
});
after(() => stage.stop());

/** The replica's state as `probe` reports it, when the replica is frozen for the first `timeouts` probes. */
async function replicaState(
  t: TestContext,
  probe: typeof probeOnce,
  timeouts: number,
): Promise<string | undefined> {
  const { pid } = stage.pair.replica;
  assert.ok(pid);
  const { probe: original } = Prober.prototype;
  let probes = 0;
  t.after(() => process.kill(pid, 'SIGCONT'));
  t.mock.method(
    Prober.prototype,
    'probe',
    async function (this: Prober, ...options: Parameters<typeof original>) {
      probes += 1;
      process.kill(pid, probes <= timeouts ? 'SIGSTOP' : 'SIGCONT');
      return original.apply(this, options);
    },
  );
  const { situation } = await usingGroup({ file: stage.file }, (access) =>
    probe({ ...access, isControllerRunning: async () => true }),
  );
  return situation.observation.nodes[1]?.redis.state;
}

test('a switchover or failback keeps probing a Redis that the controller reaches', async (t) => {
  assert.equal(await replicaState(t, probeBeforeChange, 2), 'answers');
});

test('status probes again while the controller reports a healthy group', async (t) => {
  assert.equal(await replicaState(t, probeOnce, 2), 'answers');
});

test('status reports a Redis that keeps timing out', async (t) => {
  assert.equal(await replicaState(t, probeOnce, Number.POSITIVE_INFINITY), 'silent');
});

test('a probe that a move has overtaken is repeated, and programs that stay misplaced are reported', async (t) => {
  const withUnit = await GroupStage.start({ unit: true });
  t.after(() => withUnit.stop());
  await withUnit.runController();
  await withUnit.untilStatus('the unit to run', (status) => isTrue(status, 'UnitsPlaced'));
  await withUnit.endController();
  const { observe } = Observer.prototype;
  let tornProbes = 0;
  t.mock.method(
    Observer.prototype,
    'observe',
    async function (this: Observer, ...options: Parameters<typeof observe>) {
      const observation = await observe.apply(this, options);
      const hosts = observation.nodes.map(({ host }) => host);
      if (tornProbes-- > 0) hosts.reverse();
      return { ...observation, nodes: observation.nodes.map((node, at) => ({ ...node, host: hosts[at] })) };
    },
  );
  const arePlacedAfter = async (probes: number): Promise<boolean> => {
    tornProbes = probes;
    const { decision } = await usingGroup({ file: withUnit.file }, (access) =>
      probeOnce({ ...access, isControllerRunning: async () => true }),
    );
    return isTrue(decision.status, 'UnitsPlaced');
  };
  assert.deepEqual([await arePlacedAfter(1), await arePlacedAfter(2)], [true, false]);
});
