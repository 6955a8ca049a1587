import { readFileSync } from 'node:fs';
import { ExitCode } from '../../../../controller/commands/cli/exit-code.ts';
import { monotonicMs } from '../../../../controller/commands/demo/traffic/monotonic.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { type Ended, runCommand } from '../../../support/controller/controller-process.ts';
import { until } from '../../../support/redis/until.ts';
import { type Annoyance, call, demand, last, onBothSides, onPrimaries, type Scene } from './annoyance.ts';
import { application } from './client-kinds.ts';
import { managed } from './twin-stage.ts';

const understudy = ({ stage }: Scene, ...args: string[]): Promise<Ended> =>
  runCommand([...args, '--file', stage.groupFile], { wrap: (argv) => stage.enter(argv) });

/** The controller says that the other node could take over from this one. */
export const untilProtected = ({ stage }: Scene, primary: string): Promise<unknown> =>
  until(
    `Ready and FailoverReady with ${primary} as primary`,
    async () => {
      const { status } = JSON.parse(readFileSync(stage.statusFile, 'utf8'));
      const isAtRest = status.currentPrimary === primary && status.transition === undefined;
      return isAtRest && isTrue(status, 'Ready') && isTrue(status, 'FailoverReady');
    },
    { timeoutMs: 90_000, everyMs: 200 },
  );

/**
 * Makes a request that moves the managed primary. The move lasts until the programs and all clients work on the new
 * primary, so its trial is judged like any other time.
 */
export async function move(scene: Scene, to: string, request: () => Promise<unknown>): Promise<void> {
  const { workload, moves } = scene;
  const from = monotonicMs();
  const requested = request();
  const arrived = workload.follow(to).finally(() => moves.push({ from, to: monotonicMs() }));
  await Promise.all([requested, arrived]);
}

export async function switchOver(scene: Scene, from: string, to: string): Promise<void> {
  await untilProtected(scene, from);
  await move(scene, to, async () => {
    // A program that an earlier annoyance has killed on that node gets a trial of up to 120 s.
    const { code, out, err } = await understudy(scene, 'switchover', to, '--timeout', '150');
    demand(code === ExitCode.done, `the switchover to ${to} succeeded: ${out}${err}`);
  });
}

const [user, password] = application.login;
const rights = ['on', '~*', '+@all'];

/** The application can log in on the primary alone. Neither the command nor an edit of the spec may move it. */
const loginOnlyOnPrimary = (name: string, prepare: (scene: Scene) => Promise<unknown>): Annoyance => ({
  name,
  store: 'file',
  play: async (scene) => {
    const { stage, workload } = scene;
    await untilProtected(scene, managed.primary);
    await prepare(scene);
    await onPrimaries(scene, 'ACL', 'SETUSER', user, ...rights, `>${password}`);
    await workload.withClients(application, async () => {
      const { code, out, err } = await understudy(scene, 'switchover', managed.standby);
      demand(code === ExitCode.refused && err.includes(user), `the refusal named ${user}: ${out}${err}`);
      await stage.ask({ primary: managed.standby });
      await last(scene, 6_000, 8_000);
      await stage.ask({ primary: managed.primary });
      // The controller must have read that before the application leaves.
      await last(scene, 2_000, 2_000);
    });
    await onBothSides(scene, async ({ primary, standby }) => {
      for (const machine of [primary, standby]) await call(scene, machine, 'ACL', 'DELUSER', user);
    });
  },
});

/** Requested switchovers. For the twin they are a quiet time. */
export const moveAnnoyances: readonly Annoyance[] = [
  {
    name: 'switchover-and-back',
    store: 'file',
    play: async (scene) => {
      await switchOver(scene, managed.primary, managed.standby);
      await switchOver(scene, managed.standby, managed.primary);
    },
  },
  loginOnlyOnPrimary('user-only-on-primary', async () => undefined),
  loginOnlyOnPrimary('password-only-on-primary', (scene) =>
    onBothSides(scene, async ({ primary, standby }) => {
      for (const machine of [primary, standby])
        await call(scene, machine, 'ACL', 'SETUSER', user, ...rights, '>previous');
    }),
  ),
];
