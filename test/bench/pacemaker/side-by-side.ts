import { ExtendedRootFileSystem } from '../../e2e/lab/root-file-system.ts';
import { inLab } from '../lab/lab-stage.ts';
import { type Cluster, machines, type Profile } from './cluster.ts';
import { PacemakerCluster, pacemakerPackages } from './pacemaker-cluster.ts';
import { pacemakerSettings } from './pacemaker-config.ts';
import { UnderstudyCluster } from './understudy-cluster.ts';

export const systems = ['understudy', 'pacemaker'] as const;
export type System = (typeof systems)[number];

/** Runs for both at once. Even after a failure it waits for both, so that no lab is removed while in use. */
export async function forBoth<T>(work: (system: System) => Promise<T>): Promise<Record<System, T>> {
  const [understudy, pacemaker] = [work('understudy'), work('pacemaker')];
  await Promise.allSettled([understudy, pacemaker]);
  return { understudy: await understudy, pacemaker: await pacemaker };
}

/** Installs each system in a lab of its own, on hosts of one image. Adds Pacemaker's version and settings to the result. */
export function sideBySide<T extends object>(
  profile: Profile,
  progress: (line: string) => void,
  work: (clusters: Record<System, Cluster>) => Promise<T>,
): Promise<T & { pacemakerSetup: object }> {
  const hosts = { base: new ExtendedRootFileSystem(pacemakerPackages), nodes: machines.length };
  const compare = async (understudy: Cluster, pacemaker: PacemakerCluster) => {
    const clusters = { understudy, pacemaker };
    await forBoth(async (system) => {
      progress(`installing ${system} …`);
      await clusters[system].install(profile);
      progress(`${system} is healthy, with ${await clusters[system].untilHealthy()} as primary`);
    });
    const pacemakerSetup = { version: await pacemaker.version(), ...pacemakerSettings[profile] };
    return { ...(await work(clusters)), pacemakerSetup };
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
