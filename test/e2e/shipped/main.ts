import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { Lab } from '../lab/lab.ts';
import { LabPaths } from '../lab/lab-paths.ts';
import { botNames } from './bots.ts';
import { deb } from './deb-target.ts';
import { type EventResult, playEvent, type SiteEvent } from './event.ts';
import * as failures from './events/failures.ts';
import * as lifeCycle from './events/life-cycle.ts';
import * as operations from './events/operations.ts';
import { helm } from './helm/helm-target.ts';
import { startServices } from './services.ts';
import { Site } from './site.ts';
import type { TargetKind } from './target.ts';
import { fullTimings, shortTimings } from './timings.ts';
import { failureEvents } from './two-machines/failures.ts';
import { moveToFileAndBack } from './two-machines/moves.ts';
import { TwoMachines } from './two-machines/target.ts';

const commonEvents: readonly SiteEvent[] = [
  lifeCycle.installation,
  lifeCycle.everyFeature,
  operations.scheduledBackup,
  operations.switchover,
  failures.crash,
  failures.powerLoss,
  operations.reboot,
  operations.scheduledDrill,
  failures.hang,
  failures.hangAcrossRestart,
  failures.hangEndedBySystemd,
  failures.brokenStandby,
  operations.deployment,
  operations.passwordChange,
  operations.restore,
  lifeCycle.rebuiltController,
  lifeCycle.removal,
  lifeCycle.upgrade,
];

const twoMachines: TargetKind = {
  name: 'two-machines',
  hosts: 2,
  open: (lab, { database }) => TwoMachines.open(lab, database),
};
const kinds: readonly TargetKind[] = [deb, helm, twoMachines];

/** The short run of the other targets has the events that do not depend on the store. */
const inShortRun = [lifeCycle.installation, lifeCycle.everyFeature, operations.passwordChange];
const twoMachineEvents: readonly SiteEvent[] = commonEvents.flatMap((event) => {
  if (event === failures.powerLoss) return failureEvents;
  if (event === lifeCycle.upgrade) return [];
  return event === lifeCycle.removal ? [moveToFileAndBack, event] : event;
});
const allEvents = [...new Set([...commonEvents, ...twoMachineEvents])];

const flags = new Command('npm run test:shipped --')
  .description(
    'Installs each built artifact on lab hosts with every feature on, and plays events on it. Needs root.',
  )
  .addOption(new Option('--target <name...>', 'only these targets').choices(kinds.map(({ name }) => name)))
  .addOption(
    new Option('--only <event...>', 'only these events, after the first two').choices(
      allEvents.map(({ name }) => name),
    ),
  )
  .option('--short', 'shorter waits, and without --only fewer events; needs no Git history')
  .option(
    '--keep',
    'use the lab UNDERSTUDY_LAB and leave it up; the next run continues with its installation',
  )
  .option('--json', 'print one JSON document')
  .parse()
  .opts<{ target?: string[]; only?: string[]; short?: true; keep?: true; json?: true }>();

/** Stops at the first failure, since every event needs a healthy installation. */
async function playAll(site: Site, target: string): Promise<EventResult[]> {
  const marker = (name: string): string => join(site.lab.folder, `done ${name}`);
  if (!existsSync(marker('bots'))) await site.bots.install(site.timings);
  writeFileSync(marker('bots'), '');
  const events = target === twoMachines.name ? twoMachineEvents : commonEvents;
  const isShort = (event: SiteEvent): boolean =>
    event.isInShortRun &&
    (events === commonEvents || !commonEvents.includes(event) || inShortRun.includes(event));
  const isChosen = (event: SiteEvent): boolean =>
    events.includes(event) && (flags.only?.includes(event.name) ?? (isShort(event) || !flags.short));
  const needed = [
    lifeCycle.installation,
    lifeCycle.everyFeature,
    ...(isChosen(lifeCycle.upgrade) ? [lifeCycle.removal] : []),
  ];
  const results: EventResult[] = [];
  for (const event of events) {
    if (needed.includes(event) ? existsSync(marker(event.name)) : !isChosen(event)) continue;
    const result = await playEvent(site, event);
    const { ok, name, seconds, downMs, overlapMs } = result;
    results.push(result);
    console.error(
      `${ok ? 'ok' : 'not ok'} ${target}: ${name} (${seconds} s, down ${downMs} ms, overlap ${overlapMs} ms)`,
    );
    if (!ok) return explain(site, result).then(() => results);
    writeFileSync(marker(name), '');
  }
  return results;
}

async function explain({ target }: Site, { problem, notifications }: EventResult): Promise<void> {
  const status = await target.understudy('status').then(({ stdout }) => stdout, String);
  const log = (await target.log().catch(String)).split('\n').slice(-80);
  console.error([problem, status, ...notifications, ...log].join('\n'));
}

const cleanUps: (() => Promise<void>)[] = [];

async function cleanUp(): Promise<void> {
  for (const step of cleanUps.splice(0).reverse()) await step().catch(console.error);
}

async function runTarget({ name, hosts, open }: TargetKind): Promise<EventResult[]> {
  const folder = flags.keep ? LabPaths.default : join(LabPaths.shared, `shipped-${name}-${process.pid}`);
  const lab = new Lab({ folder, say: console.error });
  if (!flags.keep) cleanUps.push(() => lab.clean());
  await lab.up({ nodes: hosts, hypervisor: true });
  const services = await startServices(lab, botNames);
  cleanUps.push(services.close);
  const target = await open(lab, services);
  cleanUps.push(() => target.close());
  return playAll(new Site(lab, target, services, flags.short ? shortTimings : fullTimings), name);
}

for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => void cleanUp().then(() => process.exit(130)));

const targets: { name: string; events: EventResult[] }[] = [];
for (const kind of kinds.filter(({ name }) => flags.target?.includes(name) ?? true))
  try {
    targets.push({ name: kind.name, events: await runTarget(kind) });
  } finally {
    await cleanUp();
  }
const ok = targets.every(({ events }) => events.every((event) => event.ok));
console.log(flags.json ? JSON.stringify({ ok, targets }) : ok ? 'All events passed.' : 'An event failed.');
process.exitCode = ok ? 0 : 1;
