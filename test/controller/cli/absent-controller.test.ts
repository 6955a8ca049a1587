import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { withGroup } from '../../../controller/access/open-group.ts';
import { drainCommand } from '../../../controller/cli/drain/drain-command.ts';
import { processTerminal } from '../../../controller/cli/terminal.ts';
import { closeNodes, connectNodes } from '../../../controller/operations/connect-nodes.ts';
import { examineGroup } from '../../../controller/operations/doctor/examine-group.ts';
import { Looker } from '../../../controller/operations/look.ts';
import type { GroupAccess } from '../../../controller/ports/group-access.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import { clusterAdvice } from '../../../controller/render/controller-advice.ts';
import { headlineText, isReady } from '../../../controller/render/headline.ts';
import { GroupStage } from './group-stage.ts';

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
  withGroup({ file: stage.file }, async (access) => {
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

const lookAfter = (idleSeconds: number) =>
  idleFor(idleSeconds, (access, nodes) => new Looker(access, nodes).patientLook());

test('status fails while the controller holds its lock but has stopped probing', async () => {
  const look = await lookAfter(48);
  assert.deepEqual([look.controllerRunning, isReady(look)], [false, false]);
  assert.match(headlineText(look), /^The controller is stuck.*48 s.*systemctl restart understudy/);
});

test('a controller that is a few seconds late is not called stuck', async () => {
  assert.equal((await lookAfter(8)).controllerRunning, true);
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
    } as const;
    return examineGroup({ ...context, connect: async () => nodes }, true, controllerAdvice);
  });
  assert.match(JSON.stringify(found), /No controller manages the group.*systemctl restart understudy/);
});

test('drain says so when no controller in the cluster has taken its request', async () => {
  await stage.endController();
  const said: string[] = [];
  const terminal = { ...(await processTerminal()), err: (text: string) => void said.push(text) };
  await withGroup({ file: stage.file }, (access) => {
    const remote = { ...access, isRemote: true, controllerAdvice: clusterAdvice() };
    return drainCommand(terminal, remote, { node: 'a', wait: true, timeout: 0.1 });
  });
  assert.match(said.join(''), /^Do not shut a down yet\. No controller in this cluster manages this group/);
});
