import { ExtendedRootFileSystem } from '../../e2e/lab/root-file-system.ts';
import type { NodeName } from '../../e2e/scenarios/group-document.ts';
import type { Contest } from '../contest.ts';
import { inLab } from '../lab/lab-stage.ts';
import { type Cluster, machines, type Profile } from './cluster.ts';
import { PacemakerCluster, pacemakerPackages } from './pacemaker-cluster.ts';
import { pacemakerSettings } from './pacemaker-config.ts';
import { UnderstudyCluster } from './understudy-cluster.ts';

export const systems = ['understudy', 'pacemaker'] as const;
export type System = (typeof systems)[number];

/** A system that has failed is absent. */
export type BySystem<T> = Partial<Record<System, T>>;

/** Runs for both at once, each with its input. */
export async function forBoth<I, T>(
  contest: Contest,
  inputs: BySystem<I>,
  work: (system: System, input: I) => Promise<T>,
  limitMs?: number,
): Promise<BySystem<T>> {
  const results: BySystem<T> = {};
  const attempts = systems.map(async (system) => {
    const input = inputs[system];
    if (input === undefined) return;
    const result = await contest.attempt(system, () => work(system, input), limitMs);
    if (result !== undefined) results[system] = result;
  });
  await Promise.all(attempts);
  return results;
}

export interface HealthyCluster {
  readonly cluster: Cluster;
  readonly primary: NodeName;
}

export const bothHealthy = (
  contest: Contest,
  clusters: BySystem<Cluster>,
): Promise<BySystem<HealthyCluster>> =>
  forBoth(contest, clusters, async (_, cluster) => ({ cluster, primary: await cluster.untilHealthy() }));

const installationLimitMs = 900_000;

/** Installs each system in a lab of its own, on hosts of one image. Adds Pacemaker's version and settings to the result. */
export function sideBySide<T extends object>(
  profile: Profile,
  contest: Contest,
  work: (clusters: BySystem<Cluster>) => Promise<T>,
): Promise<T & { pacemakerSetup: object }> {
  const { progress } = contest;
  const hosts = { base: new ExtendedRootFileSystem(pacemakerPackages), nodes: machines.length };
  const install = async (system: System, cluster: Cluster): Promise<Cluster> => {
    progress(`installing ${system} …`);
    await cluster.install(profile);
    progress(`${system} is healthy, with ${await cluster.untilHealthy()} as primary`);
    return cluster;
  };
  const compare = async (understudy: Cluster, pacemaker: PacemakerCluster) => {
    const clusters = await forBoth(contest, { understudy, pacemaker }, install, installationLimitMs);
    const version = await contest.attempt('pacemaker', () => pacemaker.version());
    return { ...(await work(clusters)), pacemakerSetup: { version, ...pacemakerSettings[profile] } };
  };
  progress('booting the hosts …');
  return inLab(
    progress,
    (ours) =>
      inLab(progress, (theirs) => compare(new UnderstudyCluster(ours), new PacemakerCluster(theirs)), {
        ...hosts,
        name: 'pacemaker',
      }),
    hosts,
  );
}
