import assert from 'node:assert/strict';
import { utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { fileLiveness } from '../../../../controller/adapters/hosts/local/local-liveness.ts';
import { HeartbeatPoller } from '../../../../controller/loop/pass/pollers/program-poller.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { type HeartbeatMemory, heartbeatAfter } from '../../../../reconcilers/facts/programs/heartbeat.ts';
import { endless } from '../../../support/fakes/lifetime.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wrongWallClock, yearMs } from '../../../support/wall-clock.ts';

for (const [way, stepMs] of Object.entries({ forwards: yearMs, backwards: -yearMs }))
  test(`a step of the clock ${way} is no heartbeat, and the next real one counts`, async (t) => {
    const [path, setError] = [join(temporaryFolder(t), 'alive'), wrongWallClock(t)];
    const spec = { file: { path }, staleAfterSeconds: 60, startupSeconds: 120 };
    const group = { spec: { units: [{ name: 'bot', heartbeat: spec }] } } as FailoverGroup;
    let [now, errorMs] = [0, 0];
    let known: HeartbeatMemory | undefined;
    const poller = new HeartbeatPoller(
      endless({ now: () => now, sleep: () => assert.fail('nothing waits') }),
      async () => fileLiveness(path),
    );
    const readLater = async () => {
      now += 10_000;
      setError(now + errorMs);
      poller.take(group, {} as GroupNode);
      await settled();
      const [view = assert.fail('nothing was read')] = poller.take(group, undefined);
      known = heartbeatAfter(known, view, { spec, primary: 'a', nodes: ['a'] });
      return [known.movedAt, known.isProven === true];
    };
    await writeFile(path, '');
    await utimes(path, 1_000, 1_000);
    assert.deepEqual(await readLater(), [10_000, false]);
    errorMs = stepMs;
    assert.deepEqual(await readLater(), [10_000, false]);
    await utimes(path, new Date(Date.now()), new Date(Date.now()));
    assert.deepEqual(await readLater(), [30_000, true]);
    assert.deepEqual(await readLater(), [30_000, true]);
  });
