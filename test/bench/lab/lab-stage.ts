import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keysOf } from '../../../controller/commands/demo/traffic/acked-keys.ts';
import { ackedKeys, type BotRecord, overlapMs, readBotRecords, unitsGapMs } from '../../e2e/lab/bot-log.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { RootFileSystem } from '../../e2e/lab/root-file-system.ts';
import { temporaryLab } from '../../e2e/lab/temporary-lab.ts';
import { freshHosts } from '../../e2e/scenarios/fresh-hosts.ts';
import type { GroupOptions, NodeName } from '../../e2e/scenarios/group-document.ts';
import { nodeNames } from '../../e2e/scenarios/group-document.ts';
import { missingKeys } from '../../e2e/scenarios/held-keys.ts';
import { Stage } from '../../e2e/scenarios/stage.ts';
import { until } from '../../support/redis/until.ts';

/** What bots and writers saw of a whole play. */
export interface Seen {
  readonly overlapMs: number;
  readonly lostWrites: number;
  readonly ackedWrites: number;
}

/** A lab of its own, torn down when the work has ended, however. */
export async function inLab<T>(
  progress: (line: string) => void,
  work: (lab: Lab) => Promise<T>,
  { name = 'bench', nodes = 2, base = new RootFileSystem() } = {},
): Promise<T> {
  const lab = temporaryLab(name, { say: progress, base });
  try {
    await lab.up({ nodes, hypervisor: true });
    return await work(lab);
  } finally {
    await lab.clean();
  }
}

/** Fresh hosts with Redis, the bots and what the controller needs; everything of it is ended afterwards. */
export async function onStage<T>(
  lab: Lab,
  options: GroupOptions,
  work: (stage: Stage) => Promise<T>,
): Promise<T> {
  await freshHosts(lab);
  const folder = mkdtempSync(join(tmpdir(), 'understudy-bench-lab-'));
  const stage = new Stage(lab, folder, options);
  try {
    return await work(stage);
  } finally {
    await stage.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** From the last tick on the old node to the first on the new one, of the slower bot; waits until it is there. */
export async function arrivedGap(lab: Lab, from: NodeName, to: NodeName, sinceMs: number): Promise<number> {
  return arrived(lab, (records) => unitsGapMs(records, { from, to, sinceMs }));
}

/** From a moment to the first tick of the last bot on a node. */
export async function runningAfter(lab: Lab, to: NodeName, sinceMs: number): Promise<number> {
  return arrived(lab, (records) => {
    const firsts = records
      .filter(({ node }) => node === to)
      .map(({ events }) => events.find(({ kind, atMs }) => kind === 'tick' && atMs >= sinceMs)?.atMs);
    const known = firsts.filter((ms) => ms !== undefined);
    return known.length < firsts.length ? undefined : Math.max(...known) - sinceMs;
  });
}

const arrived = (lab: Lab, measure: (records: BotRecord[]) => number | undefined): Promise<number> =>
  until('the bots arrive', async () => measure(readBotRecords(lab, nodeNames)), { everyMs: 100 });

/** Ends the writers, and compares the acknowledged writes, theirs and the bots', with the primary's data. */
export async function tally({ lab, traffic }: Stage, primary: NodeName): Promise<Seen> {
  await traffic?.stop();
  const outside = await traffic?.report();
  const records = readBotRecords(lab, nodeNames);
  const keys = [...ackedKeys(records), ...keysOf(outside?.acked ?? [])];
  return {
    overlapMs: overlapMs(records),
    lostWrites: (await missingKeys(lab, primary, keys)).length,
    ackedWrites: keys.length,
  };
}
