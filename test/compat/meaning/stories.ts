// Each story is played by a release for its recording, and by this checkout in the test.
import type { Deployment } from '../deployment.ts';
import { GitDeployment } from '../stored/record-git.ts';
import { busyWork, Scene, untilLoaded, type Witness } from './scene.ts';

type Story = (root: string, witness: Witness) => Promise<void>;

const scheduleIn = (group: Deployment, timeZone: string): string =>
  `  backup: { schedule: "0 6 29 2 *", timeZone: ${timeZone}, to: { directory: ${group.path('backups')} } }\n`;

export const stories: Readonly<Record<string, Story>> = {
  'a switchover': async (root, witness) => {
    await using scene = await Scene.start(root, witness);
    await scene.moment('at rest');
    await scene.run('afterwards', 'switchover b');
    await scene.group.untilPrimary('b');
    await scene.moment('afterwards');
  },

  'a broken link': async (root, witness) => {
    await using scene = await Scene.start(root, witness, { hasGate: true });
    const { a } = scene.group.servers;
    scene.gate.isOpen = false;
    await a.call('CLIENT', 'KILL', 'TYPE', 'replica');
    await scene.moment('down');
  },

  'a dead primary': async (root, witness) => {
    await using scene = await Scene.start(root, witness, { mode: 'Manual' });
    await scene.group.servers.a.kill();
    await scene.moment('no failover is decided');
  },

  'a failover with a lost write': async (root, witness) => {
    await using scene = await Scene.start(root, witness);
    const { group } = scene;
    const { a } = group.servers;
    await group.untilPrimary('a', 'FailoverReady');
    await a.fill(10);
    // Frozen, so that it does not admit the standby again before the crash.
    const [controller] = group.stage.controllers;
    controller?.signal('SIGSTOP');
    await a.call('ACL', 'SETUSER', 'understudy-replica-b', 'off');
    await a.call('CLIENT', 'KILL', 'TYPE', 'replica');
    await a.call('CONFIG', 'SET', 'min-replicas-to-write', '0');
    await a.call('SET', 'order', 'filled');
    await a.call('SAVE');
    await a.kill();
    controller?.signal('SIGCONT');
    await group.untilPrimary('b', 'UnitsPlaced');
    await scene.moment('the old primary is away');
    await a.start();
    await group.until('the comparison', ({ preserved }) => preserved?.[0]?.comparison !== undefined);
    await scene.moment('it has returned');
  },

  'an abbreviated time zone': async (root, witness) => {
    await using git = await GitDeployment.start(root);
    const { group } = git;
    await git.commit('Add the group');
    await git.publish();
    await busyWork.add(
      async () => {
        await untilLoaded(git.startController());
        return git.untilReady(({ currentPrimary }) => currentPrimary === 'a');
      },
      { priority: -1 },
    );
    for (const timeZone of ['EST', 'PST']) {
      await group.editSpec(/( {2}backup: .*\n)?$/, scheduleIn(group, timeZone));
      witness.note(timeZone, { 'exit code of validate': String((await group.run('validate')).code) });
    }
    await group.editSpec('primary: a', 'primary: b');
    const commit = await git.commit('Add backups, and switch over');
    const { code } = await git.run('sync');
    const { currentPrimary = '', source } = await git.untilReady(
      (status) => code !== 0 || (status.currentPrimary === 'b' && status.source?.commit === commit),
    );
    witness.note('committed with a switchover', {
      'exit code of sync': String(code),
      'commit in force': source?.commit === commit ? 'the newest' : 'an earlier one',
      currentPrimary,
    });
  },
};
