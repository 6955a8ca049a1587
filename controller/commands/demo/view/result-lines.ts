import Table from 'cli-table3';
import { plural } from '../../../../crd/plural.ts';
import { wrap } from '../../../serve/render/wrap.ts';
import { faultsOf, type StepResult } from '../step-result.ts';
import { formatMs, paint } from './styled.ts';

const textColumns = 78;
const head = [
  '\nWhat happened',
  'Redis\ndowntime',
  'Bot\ndowntime',
  'Writes\nconfirmed',
  'Writes\nlost',
  'Bot ran\ntwice',
];
const stepLabels: Readonly<Record<string, string>> = {
  switchover: 'Planned move (switchover)',
  failover: 'Primary crashed (failover)',
  rejoin: 'Crashed server back (rejoin)',
  failback: 'Planned move back (failback)',
  hang: 'Hung bot restarted (hang)',
};
const noBorders = {
  ...{ top: '', 'top-mid': '', 'top-left': '', 'top-right': '', left: '', 'left-mid': '', middle: '  ' },
  ...{ bottom: '', 'bottom-mid': '', 'bottom-left': '', 'bottom-right': '', right: '', 'right-mid': '' },
  ...{ mid: '', 'mid-mid': '' },
};

const introduction =
  'Understudy managed two Redis servers (primary and standby) and two bots that must run only beside the primary. Four clients wrote to Redis throughout.';
const legend =
  'Downtime is the longest pause that the clients or bots measured; about 10 ms is normal. A bot counts as hung after 15 s without a heartbeat.';

/** The closing summary, for a reader who has seen nothing else. It fits 80x24. */
export function resultLines(results: readonly StepResult[], colours: boolean): string[] {
  const table = new Table({
    head,
    colAligns: ['left', ...head.slice(1).map(() => 'right' as const)],
    chars: noBorders,
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
  });
  table.push(...results.map(cells));
  const [upper = '', lower = '', ...rows] = table.toString().split('\n');
  const styled = (style: 'bold' | 'dim' | 'red' | 'green', lines: string[]): string[] =>
    colours ? lines.map((line) => paint[style](line)) : lines;
  const faults = faultsOf(results).map((fault) => `FAILED ${fault}`);
  return [
    ...wrap(introduction, textColumns),
    '',
    ...styled('bold', [upper, lower]),
    ...styled('dim', ['─'.repeat(lower.length)]),
    ...rows,
    '',
    ...styled('dim', wrap(legend, textColumns)),
    ...lossLines(results),
    '',
    ...(faults.length === 0
      ? styled('green', ['PASSED: planned moves lost nothing, and no bot ever ran twice at once.'])
      : styled('red', faults)),
  ];
}

function cells(result: StepResult): string[] {
  return [
    stepLabels[result.name] ?? result.name,
    formatMs(result.writeGapMs),
    formatMs(result.unitsGapMs),
    result.ackedWrites.toLocaleString('en'),
    result.lostWrites.toLocaleString('en'),
    result.overlapMs === 0 ? 'never' : formatMs(result.overlapMs),
  ];
}

function lossLines(results: readonly StepResult[]): string[] {
  const lost = results.find(({ name }) => name === 'failover')?.lostWrites ?? 0;
  const kept = results.find(({ keptWrites }) => keptWrites !== undefined)?.keptWrites;
  if (kept === undefined || lost === 0) return [];
  const text = `The demo cut replication before the crash, so ${plural(lost, 'write')} never reached the standby. When the crashed server came back, Understudy preserved its data in a snapshot. The demo loaded that snapshot and found ${kept === lost ? 'all' : 'only'} ${kept} of them.`;
  return ['', ...wrap(text, textColumns)];
}
