import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { monotonicMs } from '../../../../controller/commands/demo/traffic/monotonic.ts';
import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { Chance } from '../../simulator/chance.ts';
import { ChaosController } from '../chaos-controller.ts';
import {
  type Annoyance,
  eventually,
  onBothSides,
  type Scene,
  type Store,
  settingOf,
  untilManaged,
} from './annoyance.ts';
import { DatabaseTwinStage } from './database-twin-stage.ts';
import { startHaproxy } from './haproxy.ts';
import { holdPort } from './held-ports.ts';
import { type Harm, refusalMs, type SideName, violationsOf } from './oracle.ts';
import { named, plannedAnnoyances } from './plan.ts';
import { httpEndpoint, managed, sentinelEndpoint, TwinStage } from './twin-stage.ts';
import { Workload } from './workload.ts';

export interface HarmlessOptions {
  readonly seed: number;
  readonly minutes: number;
  readonly store: Store;
  /** These annoyances in this order, instead of the seed's. */
  readonly only: readonly string[] | undefined;
  /** For the controller. */
  readonly env: NodeJS.ProcessEnv;
  readonly report: (line: string) => void;
  readonly interrupted: AbortSignal;
}

export interface Played {
  readonly name: string;
  readonly violations: readonly string[];
  /** Why the episode proves nothing, or why no other can follow it. */
  readonly failures: readonly string[];
  /** For how long the managed primary refused writes for want of a replica. */
  readonly refusedMs: number;
}

export interface HarmlessResult {
  readonly folder: string;
  readonly played: readonly Played[];
  /** How often each client and program has done its work. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Plays one annoyance after the other until the time is up, or until the sides no longer come back to where they began. */
export async function runHarmless(options: HarmlessOptions): Promise<HarmlessResult> {
  const { seed, report, interrupted } = options;
  const stage = options.store === 'file' ? new TwinStage() : new DatabaseTwinStage();
  const controller = new ChaosController(stage, { env: options.env });
  report(`a group in a ${options.store}, and its twin, in ${stage.folder}`);
  const cleanUps: (() => unknown)[] = [() => controller.kill(), () => stage.strike()];
  const stopped = new Promise<never>((_, reject) =>
    interrupted.addEventListener('abort', () => reject(interrupted.reason)),
  );
  const playAll = async (): Promise<HarmlessResult> => {
    await stage.raise();
    const workload = new Workload(stage);
    cleanUps.unshift(
      () => workload.stop(),
      () => stage.countNodeScript(),
    );
    const chance = new Chance(seed, 'lengths');
    const scene: Scene = {
      stage,
      controller,
      workload,
      moves: [],
      lengthMs: (least, most) => Math.round(chance.between(least, most)),
    };
    const ports = await Promise.all([sentinelEndpoint, httpEndpoint].map((port) => holdPort(stage, port)));
    cleanUps.push(...ports.map((port) => () => port.close()));
    controller.sockets = ports;
    controller.start();
    await untilConfigured(scene);
    await eventually('the programs to run', async () => workload.programsRun());
    const haproxy = startHaproxy(stage.folder);
    cleanUps.unshift(() => haproxy.kill('SIGKILL'));
    await eventually('every client to work', () => workload.check());
    // The first message may have come before the first subscriber.
    await workload.audit();
    // HAProxy takes every server for up until its agent has answered.
    workload.harms.splice(
      0,
      Number.POSITIVE_INFINITY,
      ...workload.harms.filter(({ route, type }) => route !== 'HAProxy' && type !== 'loss'),
    );
    workload.start();
    return { folder: stage.folder, played: await playEpisodes(scene, options), counts: workload.counts() };
  };
  try {
    return await Promise.race([playAll(), stopped]);
  } finally {
    for (const cleanUp of cleanUps)
      await Promise.resolve()
        .then(cleanUp)
        .catch((error: unknown) => report(String(error)));
  }
}

async function playEpisodes(
  scene: Scene,
  { seed, minutes, store, only, report }: HarmlessOptions,
): Promise<Played[]> {
  const began = monotonicMs();
  const clock = (): string => `${((monotonicMs() - began) / 1_000).toFixed(1).padStart(6)} s`;
  const hasTime = (): boolean => monotonicMs() - began < minutes * 60_000;
  const played: Played[] = [];
  for (const annoyance of only === undefined
    ? plannedAnnoyances({ seed, store, minutes }, hasTime)
    : named(only)) {
    report(`${clock()}  ${annoyance.name}`);
    const episode = await playEpisode(scene, annoyance);
    played.push(episode);
    for (const text of [...episode.violations, ...episode.failures]) report(`${clock()}      ${text}`);
    if (episode.failures.length > 0) break;
  }
  return played;
}

/** Settings arrive one by one, and some affect only the clients that connect later. */
const untilConfigured = ({ controller }: Scene): Promise<unknown> =>
  eventually('the settings of the primary', async () =>
    (controller.process?.lines ?? []).some(
      ({ action, node, outcome }) =>
        action === 'applyConfig' && node === managed.primary && outcome === 'done',
    ),
  );

/** Without the watchdog, Redis would have to fence itself, and would refuse writes when it loses its standby. */
const untilWatchdog = ({ stage }: Scene): Promise<unknown> =>
  eventually('the watchdog to hold the lease', () => stage.hasWatchdog(managed.primary));

/** The managed primary is ready for a partition, as it is on an ordinary day. */
const untilFenced = (scene: Scene): Promise<unknown> =>
  eventually(
    'the write fence',
    async () => (await settingOf(scene, managed.primary, 'min-replicas-to-write')) === fenceValues.fenced,
  );

async function playEpisode(scene: Scene, annoyance: Annoyance): Promise<Played> {
  const { stage, workload, controller } = scene;
  const failures: string[] = [];
  const attempt = (what: string, work: Promise<unknown>): Promise<unknown> =>
    work.catch((error: Error) => failures.push(`${what}: ${error.message}`));
  await attempt('it could not begin', untilManaged(scene));
  await attempt('it could not begin', untilWatchdog(scene));
  if (annoyance.losesStandby) await attempt('it could not begin', untilFenced(scene));
  const before = await rolesOf(scene);
  const from = monotonicMs();
  await attempt('it did not take effect', annoyance.play(scene));
  const window = { from, to: monotonicMs() };
  const moves = scene.moves.splice(0);
  const replaced = async (): Promise<Harm[]> =>
    replacedPrimaries(await rolesOf(scene), moves.length > 0 ? undefined : before, from);
  const isOver = async (): Promise<boolean> =>
    ((await workload.check()) && (await isAsBefore(scene))) || (await replaced()).length > 0;
  await attempt('no recovery', eventually('both sides to work as before', isOver));
  await attempt('no audit', workload.audit());
  const replacements = await replaced();
  if (replacements.length > 0) failures.push('the run ends here, since a primary was replaced');
  const harms = [...workload.harms.splice(0), ...replacements];
  const { name, causes } = annoyance;
  if (causes !== undefined && !harms.some(({ side, cause }) => side === 'twin' && cause === causes))
    failures.push(`it did not take effect: the twin had no "${causes}"`);
  const episode = { window, moves, harms };
  appendFileSync(
    join(stage.folder, 'episodes.jsonl'),
    `${JSON.stringify({ name, ended: new Date(), ...episode })}\n`,
  );
  const deaths = controller.deaths.splice(0).map((death) => `the controller ended by itself (${death})`);
  return {
    name,
    violations: [...violationsOf(episode), ...deaths],
    failures,
    refusedMs: Math.round(refusalMs(harms)),
  };
}

/** Each standby replicates from its primary. */
async function isAsBefore({ stage }: Scene): Promise<boolean> {
  const links = stage.sides.map(({ standby }) =>
    stage.info(standby).then(
      ({ master_link_status }) => master_link_status,
      () => 'down',
    ),
  );
  return (await Promise.all(links)).every((link) => link === 'up');
}

interface Role {
  readonly side: SideName;
  readonly isPrimary: boolean;
  /** A promotion leaves the offset at which the previous replication ID ended, so a move that was reversed shows too. */
  readonly promotedAt: string | undefined;
}

/** Of the node on each side that is meant to be primary. */
const rolesOf = (scene: Scene): Promise<Role[]> =>
  onBothSides(scene, async ({ name: side, primary }) => {
    const info = await scene.stage.info(primary).catch((): Record<string, string> => ({}));
    return { side, isPrimary: info.role === 'master', promotedAt: info.second_repl_offset };
  });

/** `before` is absent if the annoyance has moved the primary away and back by request. */
const replacedPrimaries = (
  roles: readonly Role[],
  before: readonly Role[] | undefined,
  from: number,
): Harm[] =>
  roles
    .filter(
      ({ isPrimary, promotedAt }, at) => !isPrimary || (before && before[at]?.promotedAt !== promotedAt),
    )
    .map(({ side }) => ({
      side,
      type: 'interruption',
      victim: 'primary',
      cause: 'replaced',
      from,
      to: monotonicMs(),
    }));
