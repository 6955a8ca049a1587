import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { Lab } from '../lab/lab.ts';
import { LabPaths } from '../lab/lab-paths.ts';
import { freshHosts } from './fresh-hosts.ts';
import { type Played, play } from './play.ts';
import { keepEvidence, lineOf } from './report.ts';
import type { ShippedWay, Way } from './scenario.ts';
import type { Selected } from './selection.ts';
import { botNames } from './shipped/bots.ts';
import { deb } from './shipped/deb-target.ts';
import { helm } from './shipped/helm-target.ts';
import { startServices } from './shipped/services.ts';
import { Site } from './shipped/site.ts';
import type { Timings } from './shipped/timings.ts';
import { twoMachines } from './shipped/two-machines-target.ts';
import { Stage } from './stage.ts';

export interface RunOptions {
  /** Gets a folder of evidence for each case that fails. */
  readonly folder: string;
  readonly keep: boolean;
  /** Labs side by side, for the checkout. */
  readonly jobs: number;
  /** For a shipped installation. */
  readonly timings: Timings;
}

const targets = { deb, helm, 'two-machines': twoMachines };
const say = console.error;
const cleanUps: (() => Promise<void>)[] = [];

/** Stops all labs and servers of this process. */
export async function cleanUp(): Promise<void> {
  for (const step of cleanUps.splice(0).reverse()) await step().catch(say);
}

export async function playAll(way: Way, cases: readonly Selected[], options: RunOptions): Promise<Played[]> {
  try {
    return await (way === 'checkout' ? onFreshHosts(cases, options) : inSeries(way, cases, options));
  } finally {
    await cleanUp();
  }
}

/** Every case gets new hosts. Most of a case is waiting, so labs run side by side. */
async function onFreshHosts(cases: readonly Selected[], options: RunOptions): Promise<Played[]> {
  const labs: Lab[] = [];
  // One at a time, because the first builds what all share.
  while (labs.length < Math.min(options.jobs, cases.length)) {
    const name = `${process.env.UNDERSTUDY_LAB ?? 'scenarios'}-${labs.length + 1}`;
    const lab = new Lab({ folder: isAbsolute(name) ? name : join(LabPaths.shared, name), say });
    cleanUps.push(() => lab.clean());
    await lab.clean();
    await lab.up({ hypervisor: true });
    labs.push(lab);
  }
  const results: Played[] = [];
  const queue = cases.entries();
  const work = async (lab: Lab): Promise<void> => {
    for (const [index, scenario] of queue) {
      const folder = join(options.folder, scenario.name);
      await freshHosts(lab);
      const stage = new Stage(lab, folder, { ...scenario.group, hasAddress: true });
      const result = await play(stage, scenario);
      results[index] = result;
      say(lineOf('checkout', result));
      const isKept = !result.ok || options.keep;
      if (isKept) await keepEvidence(stage, folder, result);
      await stage.close();
      if (!isKept) rmSync(folder, { recursive: true });
    }
  };
  await Promise.all(labs.map(work));
  return results;
}

/** All cases share one installation. Each needs it healthy, so the series stops at the first failure. */
async function inSeries(
  way: ShippedWay,
  cases: readonly Selected[],
  { folder, keep, timings }: RunOptions,
): Promise<Played[]> {
  const own = join(LabPaths.shared, `shipped-${way}-${process.pid}`);
  const lab = new Lab({ folder: keep ? LabPaths.default : own, say });
  if (!keep) cleanUps.push(() => lab.clean());
  await lab.up({ nodes: targets[way].hosts, hypervisor: true });
  const services = await startServices(lab, botNames);
  cleanUps.push(services.close);
  const target = await targets[way].open(lab, services);
  cleanUps.push(async () => target.close?.());
  const site = new Site(lab, target, services, timings);
  const marker = (name: string): string => join(lab.folder, `done ${name}`);
  if (!existsSync(marker('bots'))) await site.bots.install(timings);
  writeFileSync(marker('bots'), '');
  const results: Played[] = [];
  for (const scenario of cases) {
    if (scenario.isPlayedOnce === true && existsSync(marker(scenario.name))) continue;
    const result = await play(site, scenario);
    results.push(result);
    say(lineOf(way, result));
    if (!result.ok) {
      await keepEvidence(site, join(folder, way), result);
      break;
    }
    writeFileSync(marker(scenario.name), '');
  }
  return results;
}
