import { setTimeout as delay } from 'node:timers/promises';
import { fair, type Weather } from '../../../support/network/passage.ts';
import { allowances } from '../../excuses/allowances.ts';
import { controllerName } from '../chaos-stage.ts';
import type { Door } from '../door.ts';
import {
  type Annoyance,
  call,
  type During,
  demand,
  eventually,
  last,
  outlastLease,
  type Scene,
  untilManaged,
} from './annoyance.ts';
import { whileSavesFail } from './redis-annoyances.ts';
import { whileStandbyIsStopped } from './standby-annoyances.ts';
import { managed } from './twin-stage.ts';

/** Disturbs the controller's connections through these doors while the work runs. */
export async function disturbing(
  doors: readonly Door[],
  weather: Partial<Weather>,
  work: () => Promise<unknown>,
): Promise<void> {
  await eventually('the controller to use the link', async () =>
    doors.some(({ connections }) => connections > 0),
  );
  for (const door of doors) door.weather(controllerName, weather);
  await work();
  for (const door of doors) door.weather(controllerName, fair);
}

const onLink =
  (weather: Partial<Weather>): During =>
  (scene, work) =>
    disturbing(scene.stage.doors, weather, work);

/** A round trip of 150 ms, and 1 Mbit/s. */
const whileDistant = onLink({ delayMs: 75, bytesPerMs: 125 });

export async function restartController(
  scene: Scene,
  signal: 'SIGKILL' | 'SIGTERM',
  downMs: number,
): Promise<void> {
  const { controller } = scene;
  demand(controller.process?.isRunning === true, 'a controller ran');
  await controller.kill(signal);
  await delay(downMs);
  controller.start();
  await eventually('the new controller to log', async () => (controller.process?.lines.length ?? 0) > 0);
  await delay(3_000);
}

/** Ends after the new controller's first passes, which are over 2.5 s apart on a slow link. */
async function replaceController(scene: Scene): Promise<void> {
  await restartController(scene, 'SIGKILL', 0);
  await untilManaged(scene);
  await delay(5_000);
}

/** A setting drifts, and the controller has lost the permission to set it back. */
const whileActionFails: During = (scene, work) => {
  const permit = (rule: string): Promise<unknown> =>
    call(scene, managed.primary, 'ACL', 'SETUSER', 'default', rule);
  const refusals = async (): Promise<number> =>
    Number(
      /rejected_calls=(\d+)/.exec(
        (await scene.stage.info(managed.primary))['cmdstat_config|set'] ?? '',
      )?.[1] ?? 0,
    );
  return scene.stage.admin(managed.primary, async (admin) => {
    const before = await refusals();
    await admin
      .multi()
      .config('SET', 'repl-ping-replica-period', '2')
      .call('ACL', 'SETUSER', 'default', '-config|set')
      .exec();
    try {
      await eventually('the action to fail repeatedly', async () => (await refusals()) >= before + 2);
      await work();
    } finally {
      await permit('+@all');
    }
  });
};

/** The twin has no controller, so for it these are a quiet time, or only the other half of a combination. */
export const controllerAnnoyances: readonly Annoyance[] = [
  {
    name: 'controller-killed',
    play: (scene) => restartController(scene, 'SIGKILL', scene.lengthMs(0, 10_000)),
  },
  { name: 'controller-restarted', play: (scene) => restartController(scene, 'SIGTERM', 0) },
  {
    name: 'controller-frozen',
    play: async (scene) => {
      const { process: frozen } = scene.controller;
      demand(frozen?.isRunning === true, 'a controller ran');
      frozen?.freeze();
      await outlastLease(scene);
      frozen?.thaw();
    },
  },
  {
    name: 'controller-partitioned',
    play: (scene) => onLink({ cut: true })(scene, () => outlastLease(scene)),
  },
  { name: 'controller-distant', play: (scene) => whileDistant(scene, () => outlastLease(scene)) },
  {
    // Without a replica, the watchdog depends on the new controller.
    name: 'controller-distant-and-standby-stopped',
    losesStandby: true,
    play: (scene) =>
      whileDistant(scene, async () => {
        await Promise.race([replaceController(scene), delay(allowances['distant-controller-start'].boundMs)]);
        await whileStandbyIsStopped(scene, () => outlastLease(scene));
      }),
  },
  {
    name: 'controller-restarted-and-saves-failing',
    play: (scene) => whileSavesFail(scene, () => restartController(scene, 'SIGKILL', 0)),
  },
  { name: 'action-fails', play: (scene) => whileActionFails(scene, () => last(scene, 12_000, 20_000)) },
  {
    // Without a replica, only the controller's renewals keep the lease alive.
    name: 'action-fails-and-standby-stopped',
    losesStandby: true,
    play: (scene) =>
      whileStandbyIsStopped(scene, () =>
        onLink({ delayMs: 75 })(scene, () => whileActionFails(scene, () => last(scene, 20_000, 24_000))),
      ),
  },
];
