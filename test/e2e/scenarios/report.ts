import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Table from 'cli-table3';
import { describeStatus } from '../../../controller/commands/demo/status-watch.ts';
import { percentile } from '../../bench/percentile.ts';
import { nodeNames } from './group-document.ts';
import type { Installation } from './installation.ts';
import type { Played } from './play.ts';

export function lineOf(way: string, { name, ok, seconds, downMs, problems }: Played): string {
  const head = `${ok ? 'ok    ' : 'FAILED'} ${way}: ${name} (${seconds} s, down ${downMs} ms)`;
  return [head, ...problems].join('\n').replaceAll('\n', '\n         ');
}

const figures = ['overlapMs', 'lostWrites', 'countedLostBytes', 'unitsGapMs', 'writeGapMs'] as const;

export function table(way: string, results: readonly Played[]): string {
  const rows = new Table({ head: [way, 'ok', ...figures], style: { head: [], border: [] } });
  for (const one of results)
    rows.push([one.name, one.ok ? 'yes' : 'NO', ...figures.map((name) => one[name].toLocaleString('en'))]);
  return rows.toString();
}

interface Downtime {
  readonly name: string;
  readonly runs: number;
  readonly medianMs: number;
  readonly worstMs: number;
}

/** `downMs` of the runs that passed, for each of these cases that has one. */
export function downtimes(
  cases: readonly Pick<Played, 'name'>[],
  results: readonly Pick<Played, 'name' | 'ok' | 'downMs'>[],
): Downtime[] {
  return cases.flatMap(({ name }) => {
    const times = results.filter((one) => one.ok && one.name === name).map(({ downMs }) => downMs);
    if (times.length === 0) return [];
    return { name, runs: times.length, medianMs: percentile(times, 50), worstMs: Math.max(...times) };
  });
}

const diagnostics = [
  'journalctl --no-pager -b',
  'systemctl list-units --failed',
  'tail -n 100 /var/log/redis/redis-server.log',
];

/** Saves the status and all logs. After a failure it also prints the essentials, since CI keeps no files. */
export async function keepEvidence(stage: Installation, folder: string, result: Played): Promise<void> {
  const { lab } = stage;
  const status = await stage.until('there is a status', () => true).then(describeStatus, String);
  const log = await stage.log().catch(String);
  if (!result.ok) console.error([status, ...result.notifications, ...log.split('\n').slice(-80)].join('\n'));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'verdict.json'), JSON.stringify(result, null, 2));
  writeFileSync(join(folder, 'status.txt'), `${status}\n`);
  writeFileSync(join(folder, 'controller.log'), log);
  for (const node of nodeNames.filter((name) => lab.isOn(name))) {
    await lab.thaw(node);
    const file = join(folder, `${node}.txt`);
    for (const command of diagnostics) {
      const { stdout, stderr } = await lab.console(node, ['sh', '-c', `timeout 10 ${command}`]);
      appendFileSync(file, `$ ${command}\n${stdout}${stderr}\n`);
    }
    appendFileSync(file, await lab.redis(node, 'INFO').catch(String));
  }
}
