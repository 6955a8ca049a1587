import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { ProgramPoller } from '../../../../controller/loop/pass/pollers/program-poller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { endless } from '../../../support/fakes/lifetime.ts';

const heartbeat = { file: { path: '/run/beat' }, staleAfterSeconds: 60, startupSeconds: 120 };
const group = { spec: { units: [{ name: 'bot', heartbeat }] } } as FailoverGroup;
const nodes = new Map(['a', 'b'].map((name) => [name, { name } as GroupNode]));
const outage = { cause: 'Requested', startTime: '2026-01-01T00:00:00.000Z' };
const moving = { currentPrimary: 'a', transition: { to: 'b' }, outage } as Status;
const [beganAt, worksAt, nextPassAt] = [10_000, 10_700, 14_000];

/** The program on b beats all the time from `worksAt` on. Returns the heartbeat that the next pass gets. */
async function beatAfter(begin: (poller: ProgramPoller) => void): Promise<number | undefined> {
  let now = beganAt;
  const sleep = async (ms: number): Promise<void> => {
    now += ms;
  };
  const poller = new ProgramPoller(endless({ now: () => now, sleep }), async (_group, _unit, { name }) => ({
    kind: 'done',
    value: name === 'b' && now >= worksAt ? { ageSeconds: 0.1 } : {},
  }));
  begin(poller);
  await settled();
  now = nextPassAt;
  return poller.take({ group, nodes, status: moving }).heartbeats?.[0]?.beatAt;
}

test('in an outage, the first heartbeat on the new primary is found however late the next pass comes', async () => {
  assert.equal(await beatAfter((poller) => poller.take({ group, nodes, status: moving })), worksAt);
});

test('the search for it begins with the start of the program, without waiting for a pass', async () => {
  const action = { kind: 'startUnits', node: 'b', units: ['bot'], proofs: [] } as const;
  const started = { kind: 'acted', action, epoch: 1, outcome: { kind: 'done' }, milliseconds: 0 } as const;
  assert.equal(await beatAfter((poller) => poller.noteAction(started, { group, nodes })), worksAt);
});

/** Counts the readings in 30 s of an outage, if each takes 3 s. */
async function slowReadings(status: Status): Promise<number> {
  let [now, count] = [0, 0];
  const poller = new ProgramPoller(endless({ now: () => now }), async () => {
    count += 1;
    now += 3_000;
    return { kind: 'done', value: {} };
  });
  for (; now < 30_000; now += 1_000) {
    poller.take({ group, nodes, status });
    await settled();
  }
  return count;
}

test('a source that hangs is read no more often in an outage, so that the probes of its host get through', async () => {
  assert.equal(await slowReadings({ currentPrimary: 'a', outage } as Status), 3);
});

test('once the programs have started again, every pass reads such a source', async () => {
  const started = { ...outage, unitsStartTime: outage.startTime };
  assert.equal(await slowReadings({ currentPrimary: 'a', outage: started } as Status), 8);
});
