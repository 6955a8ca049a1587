import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import type { ChaosController } from '../chaos-controller.ts';
import type { Interval } from './oracle.ts';
import type { Side, TwinStage } from './twin-stage.ts';
import type { Workload } from './workload.ts';

export const stores = ['file', 'database'] as const;
export type Store = (typeof stores)[number];

/** What an annoyance works with. */
export interface Scene {
  readonly stage: TwinStage;
  readonly controller: ChaosController;
  readonly workload: Workload;
  /** The changes of primary that the present annoyance has requested. */
  readonly moves: Interval[];
  /** A length (ms) between the two, by the seed. */
  readonly lengthMs: (least: number, most: number) => number;
}

/** Something that happens to both sides, and is no failure of the primary. */
export interface Annoyance {
  readonly name: string;
  /** Begins and undoes it. Throws unless it took effect, which ends the run. */
  readonly play: (scene: Scene) => Promise<unknown>;
  /** The harm that it must do to the twin, as further evidence of its effect. */
  readonly causes?: string;
  /** It begins when the write fence is set, which takes a while after the previous loss. */
  readonly losesStandby?: true;
  /** The store that it needs. Absent: any. */
  readonly store?: Store;
}

export const onBothSides = <T>({ stage }: Scene, work: (side: Side) => Promise<T>): Promise<T[]> =>
  Promise.all(stage.sides.map(work));

export const call = (
  { stage }: Scene,
  machine: string,
  command: string,
  ...args: string[]
): Promise<unknown> => stage.admin(machine, (admin) => admin.call(command, ...args));

export const onPrimaries = (scene: Scene, command: string, ...args: string[]): Promise<unknown[]> =>
  onBothSides(scene, ({ primary }) => call(scene, primary, command, ...args));

export function demand(isSo: boolean, what: string): void {
  if (!isSo) throw new Error(`it is not so that ${what}`);
}

export const eventually = (what: string, probe: () => Promise<boolean>): Promise<unknown> =>
  until(what, probe, { timeoutMs: 30_000, everyMs: 200 });

export const untilInfo = (
  { stage }: Scene,
  machine: string,
  field: string,
  passes: (value: string) => boolean,
): Promise<unknown> =>
  eventually(`${field} to change on ${machine}`, async () =>
    passes((await stage.info(machine))[field] ?? ''),
  );

/** The controller leads, and has probed the group since. */
export const untilManaged = ({ controller }: Scene): Promise<unknown> =>
  eventually('the controller to manage the group', async () => {
    const signs = ['primary analysis changed', 'no longer leading'];
    return controller.process?.lines.findLast(({ msg }) => signs.includes(msg))?.msg === signs[0];
  });

/** Lets the annoyance last. */
export const last = ({ lengthMs }: Scene, least: number, most: number): Promise<void> =>
  delay(lengthMs(least, most));

export const outlastLease = (scene: Scene): Promise<void> => last(scene, 7_000, 12_000);

export async function settingOf(scene: Scene, machine: string, name: string): Promise<string> {
  return ((await call(scene, machine, 'CONFIG', 'GET', name)) as string[])[1] ?? '';
}

/** Changes a setting on these machines of both sides while the work runs. */
export async function withSetting(
  scene: Scene,
  role: 'primary' | 'standby',
  [name, value]: readonly [string, string],
  work: () => Promise<unknown>,
): Promise<void> {
  const undos = await onBothSides(scene, async (side) => {
    const before = await settingOf(scene, side[role], name);
    await call(scene, side[role], 'CONFIG', 'SET', name, value);
    return () => call(scene, side[role], 'CONFIG', 'SET', name, before);
  });
  await work();
  await Promise.all(undos.map((undo) => undo()));
}

/** Keeps a fault active while the work runs. */
export type During = (scene: Scene, work: () => Promise<unknown>) => Promise<unknown>;
