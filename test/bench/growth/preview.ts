/** Times `understudy preview` of a folder of groups, beside `validate` of that folder. No controller runs, so no node is probed. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import { ratioOf } from '../contest.ts';
import { type CommandCost, commandCost, medianOf } from './command-cost.ts';

/** Whether the pull request moves the primary of the group with this number. */
const changes: Readonly<Record<string, (group: number) => boolean>> = {
  none: () => false,
  one: (group) => group === 0,
  all: () => true,
};

const highestRatio = 3;

export async function benchPreview({ groups, runs }: { readonly groups: number; readonly runs: number }) {
  const root = mkdtempSync(join(tmpdir(), 'understudy-preview-'));
  const median = async (...args: string[]): Promise<CommandCost> => {
    const costs: CommandCost[] = [];
    for (let run = 0; run < runs; run += 1) costs.push(await commandCost(args));
    return medianOf(costs);
  };
  try {
    const running = writeGroups(join(root, 'running'), groups, () => false);
    const validate = await median('validate', running);
    const previews = [];
    for (const [changed, isMoved] of Object.entries(changes)) {
      const cost = await median(
        'preview',
        writeGroups(join(root, changed), groups, isMoved),
        '--file',
        running,
      );
      previews.push({ changed, ...cost, timesValidate: ratioOf(cost.cpuMs, validate.cpuMs) });
    }
    const ok = previews.every(({ timesValidate = Infinity }) => timesValidate <= highestRatio);
    return { ok, groups, validate, previews };
  } finally {
    rmSync(root, { recursive: true });
  }
}

function writeGroups(folder: string, count: number, isMoved: (group: number) => boolean): string {
  mkdirSync(folder);
  for (let group = 0; group < count; group += 1) {
    const name = `shop-${group}`;
    const nodes = ['a', 'b'].map((node) => ({
      name: node,
      redis: { host: `${node}.${name}.invalid`, port: 6379 },
      local: { directory: join(folder, '..', name, node) },
    }));
    const spec = { primary: isMoved(group) ? 'b' : 'a', nodes, units: [{ name: 'bot.service' }] };
    writeFileSync(join(folder, `${name}.yaml`), stringify(groupManifest(name, spec)));
  }
  return folder;
}
