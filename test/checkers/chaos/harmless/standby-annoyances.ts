import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { redisUnit } from '../chaos-stage.ts';
import {
  type Annoyance,
  call,
  type During,
  demand,
  last,
  onBothSides,
  onPrimaries,
  outlastLease,
  type Scene,
  untilInfo,
  withSetting,
} from './annoyance.ts';

const signalStandbys = (scene: Scene, signal: string): Promise<unknown> =>
  onBothSides(scene, ({ standby }) =>
    scene.stage.run(standby, `systemctl kill --signal=${signal} ${redisUnit}`),
  );

const untilAlone = (scene: Scene): Promise<unknown> =>
  onBothSides(scene, ({ primary }) =>
    untilInfo(scene, primary, 'connected_slaves', (value) => value === '0'),
  );

const untilLagging = (scene: Scene): Promise<unknown> =>
  onBothSides(scene, ({ primary }) =>
    untilInfo(scene, primary, 'slave0', (value) => !/lag=[0-3]$/.test(value)),
  );

const startStandbys = (scene: Scene): Promise<unknown> =>
  onBothSides(scene, ({ standby }) => scene.stage.startRedis(standby));

export const whileStandbyIsStopped: During = async (scene, work) => {
  await onBothSides(scene, ({ standby }) => scene.stage.stopRedis(standby));
  await untilAlone(scene);
  await work();
  await startStandbys(scene);
};

async function crashWithBrokenConfig(scene: Scene): Promise<void> {
  const files = scene.stage.sides.map(({ standby }) => scene.stage.configFile(standby));
  const typo = 'no-such-directive yes\n';
  for (const file of files) appendFileSync(file, typo);
  await signalStandbys(scene, 'KILL');
  await untilAlone(scene);
  await last(scene, 12_000, 20_000);
  for (const file of files) writeFileSync(file, readFileSync(file, 'utf8').replace(typo, ''));
  await startStandbys(scene);
}

async function partition(scene: Scene): Promise<void> {
  const set = (cut: boolean): Promise<unknown> =>
    onBothSides(scene, ({ primary, standby }) => scene.stage.weather(standby, primary, { cut }));
  await set(true);
  await untilLagging(scene);
  await outlastLease(scene);
  await set(false);
}

/** A write larger than the limit and the backlog costs the standby its link, and then a full resync. */
const overflowBuffer = (scene: Scene): Promise<unknown> =>
  withSetting(scene, 'primary', ['client-output-buffer-limit', 'replica 1mb 0 0'], () =>
    onBothSides(scene, async ({ primary }) => {
      const { sync_full: before } = await scene.stage.info(primary);
      await call(scene, primary, 'EVAL', "redis.call('SET', 'big', string.rep('x', 8e6), 'EX', 5)", '0');
      await untilInfo(scene, primary, 'sync_full', (value) => value !== before);
    }),
  );

const losses: readonly Annoyance[] = [
  { name: 'standby-stopped', play: (scene) => whileStandbyIsStopped(scene, () => outlastLease(scene)) },
  {
    name: 'standby-killed',
    play: async (scene) => {
      await signalStandbys(scene, 'KILL');
      await outlastLease(scene);
      await startStandbys(scene);
    },
  },
  { name: 'standby-cannot-start', play: crashWithBrokenConfig },
  {
    name: 'standby-hangs',
    play: async (scene) => {
      await signalStandbys(scene, 'STOP');
      await untilLagging(scene);
      await outlastLease(scene);
      await signalStandbys(scene, 'CONT');
    },
  },
  { name: 'standby-partitioned', play: partition },
  { name: 'standby-buffer-limit', play: overflowBuffer },
  {
    name: 'standby-link-killed',
    play: async (scene) =>
      demand(
        !(await onPrimaries(scene, 'CLIENT', 'KILL', 'TYPE', 'replica')).includes(0),
        'a link was closed',
      ),
  },
];

export const standbyAnnoyances: readonly Annoyance[] = losses.map((one) => ({ ...one, losesStandby: true }));
