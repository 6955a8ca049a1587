import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { serialQueue } from '../../../../controller/adapters/backup/load-queue.ts';
import {
  openFileGroup,
  readRecordedStatus,
} from '../../../../controller/commands/access/file/file-access.ts';
import { withFreezeCheck } from '../../../../controller/commands/access/frozen-controller.ts';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import { drainCommand } from '../../../../controller/commands/cli/drain/drain-command.ts';
import { followGroup } from '../../../../controller/commands/cli/sync/sync-command.ts';
import { processTerminal } from '../../../../controller/commands/cli/terminal.ts';
import { closeNodes, connectNodes } from '../../../../controller/commands/operations/connect-nodes.ts';
import { examineGroup } from '../../../../controller/commands/operations/doctor/examine-group.ts';
import { untilTrue } from '../../../../controller/commands/operations/follow-status.ts';
import { Prober } from '../../../../controller/commands/operations/probe.ts';
import type { GroupAccess } from '../../../../controller/ports/group-access.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { clusterAdvice } from '../../../../controller/serve/render/controller-advice.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from './group-stage.ts';
import { verdictOf } from './view-fixture.ts';

let stage: GroupStage;

before(async () => {
  stage = await GroupStage.start();
  await stage.runController();
});
after(() => stage.stop());

/** It is live, and must not count for this group. */
const ofOtherGroup = { group: 'other', address: '10.0.0.3:1', idleSeconds: 0, rank: 'older' } as const;

/** Runs `work` with nodes on which the controller's connections have been idle for that long. */
const idleFor = <T>(idleSeconds: number, work: (access: GroupAccess, nodes: GroupNode[]) => Promise<T>) =>
  usingGroup({ file: stage.file }, async (access) => {
    const nodes = await connectNodes(access, { status: await stage.status(), commandTimeoutMs: 5_000 });
    const aged = nodes.map(({ presence, ...node }) => {
      assert.ok(presence);
      const list = async () => [
        ...((await presence.list()) ?? []).map((one) => ({ ...one, idleSeconds })),
        ofOtherGroup,
      ];
      return { ...node, presence: { ...presence, list } };
    });
    return work(access, aged).finally(() => closeNodes(nodes));
  });

const viewAfter = (idleSeconds: number) =>
  idleFor(idleSeconds, (access, nodes) => new Prober(access, nodes).probeWithRetry());

test('status fails while the controller holds its lock but has stopped probing', async () => {
  const view = await viewAfter(48);
  assert.deepEqual([view.controllerRunning, verdictOf(view).ready], [false, false]);
  assert.match(verdictOf(view).headline, /^The controller is stuck.*48 s.*systemctl restart understudy/);
});

test('a controller that is a few seconds late is not called stuck', async () => {
  assert.equal((await viewAfter(8)).controllerRunning, true);
});

test('doctor advises a restart of a stuck controller', async () => {
  const found = await idleFor(48, async (access, nodes) => {
    const { group, secrets, commandOptions, controllerAdvice } = access;
    const context = {
      group,
      secrets,
      commandOptions,
      status: await stage.status(),
      runBy: 'command',
      loads: serialQueue(),
    } as const;
    return examineGroup({ ...context, connect: async () => nodes }, true, controllerAdvice);
  });
  assert.match(JSON.stringify(found), /no-controller.*The controller is stuck.*systemctl restart understudy/);
});

test('an edit of the file is known to be missing from the record until the controller has read it', async () => {
  await usingGroup({ file: stage.file }, async ({ group }) => {
    const edited = { ...group, spec: { ...group.spec, paused: true } };
    const { observedGeneration = 0 } = await stage.status();
    assert.equal((await readRecordedStatus(stage.file, undefined, group)).generation, observedGeneration);
    assert.equal(
      (await readRecordedStatus(stage.file, undefined, edited)).generation,
      observedGeneration + 1,
    );
  });
});

test('no command trusts a stopped controller or waits for it, even while no Redis answers', async (t) => {
  stage.signalController('SIGSTOP');
  t.after(() => stage.signalController('SIGCONT'));
  // These would find the answer that they wait for in the stale record.
  const lines = [
    'status',
    'plan',
    'doctor',
    'rehearse',
    'resume',
    'undrain b',
    'switchover b',
    'rotate-password',
    'restore latest --yes',
  ];
  const ended = Promise.all(lines.map((line) => stage.command(...line.split(' '))));
  await usingGroup({ file: stage.file }, async (access) => {
    const wait = assert.rejects(
      untilTrue(access, 600, () => false),
      { code: 'ControllerStuck' },
    );
    const sync = usingGroup({ file: stage.file }, (syncing) => {
      // As after a commit that moves the primary.
      const read = async () => ({ ...access.group, spec: { ...access.group.spec, primary: 'c' } });
      return assert.rejects(
        followGroup(Object.assign(syncing, { read }), { timeout: 40 }, () => undefined),
        { code: 'ControllerStuck' },
      );
    });
    const { headline } = verdictOf(await new Prober(access, []).probe());
    assert.match(
      headline,
      /^Writes may be down\. a and its standby are both unreachable\. The controller is stuck.*systemctl restart understudy/,
    );
    await Promise.all([wait, sync]);
  });
  for (const [at, { out, err }] of (await ended).entries())
    assert.match(out + err, /The controller is stuck.*systemctl restart understudy/s, lines[at]);
  assert.deepEqual(
    (await ended).map(({ code }) => code),
    [1, 0, 3, 3, 0, 0, 3, 3, 3],
  );

  await t.test('nor one that holds a lease, whose only sign is its idle connections', async () => {
    const { isUnresponsive: _lock, ...file } = await openFileGroup({ file: stage.file });
    t.after(() => file.close());
    const access = withFreezeCheck({ ...file, controllerAdvice: clusterAdvice() });
    await until('the freeze to show', async () => !(await access.isControllerRunning()), {
      timeoutMs: 60_000,
    });
    assert.match(access.controllerAdvice.absent, /^The controller is stuck \(no contact with Redis/);
  });
});

test('drain says so when no controller in the cluster has taken its request', async () => {
  await stage.endController();
  const { code, text } = await usingGroup({ file: stage.file }, async (access) => {
    const remote = { ...access, isRemote: true, controllerAdvice: clusterAdvice() };
    return drainCommand(processTerminal(), remote, { node: 'a', wait: true, timeout: 0.1 });
  });
  assert.equal(code, 4);
  assert.match(text, /^Do not shut a down yet\. No controller in this cluster manages this group/);
});
