import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { NodeStatus } from '../../../crd/status.ts';
import { onWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { underCauses } from '../../../reconcilers/findings/reported.ts';
import { findingsBelow } from '../../../reconcilers/notices/headline.ts';
import { type ConditionType, Reason } from '../../../reconcilers/reasons.ts';
import { type GroupHealth, healthOf, recordedHealth } from './conditions.ts';
import { downtimeText } from './downtime.ts';
import { fenceSections, fenceViewOf } from './fence-section.ts';
import type { GroupView, LastRecord } from './group-view.ts';
import { type Banner, bannerOf, problemBanner } from './headline.ts';
import { type Cell, cellNames, nodeCells } from './node-cells.ts';
import type { Paint } from './paint.ts';
import { changeSections, programSections, type Section, unrecordedStops } from './sections.ts';
import { widthFor, wrap } from './wrap.ts';

export interface Page {
  readonly columns: number;
  readonly paint: Paint;
  /** False if the output goes to a pipe or a file. */
  readonly isInteractive?: boolean;
}

const indent = '  ';

const colours = { good: 'green', warn: 'yellow', bad: 'red' } as const;

/** Renders the output of `understudy status`, the most important part first. A pure function of its arguments. */
export function statusText(view: GroupView, page: Page): string {
  const { document, recorded, situation } = view;
  const { columns, paint } = page;
  const epoch = recorded.epoch === undefined ? '' : `, epoch ${recorded.epoch}`;
  const leader = view.leader === undefined ? '' : `, leader ${view.leader}`;
  const title = `${paint.bold(document.group.metadata.name)}${paint.dim(`  ${document.location}${epoch}${leader}`)}`;
  const health = healthOf(view);
  const now = onWall(situation.wall, situation.now);
  const banner = bannerOf(health, situation.spec);
  return paragraphs([
    [title, ...bannerLines(banner, page)],
    nodeTable(view, paint),
    downtimeText(view).flatMap((text) => wrap(text, columns).map((line) => paint.dim(line))),
    findingLines(findingsBelow(health.findings, banner.details), page),
    conditionLines(health, page),
    sectionLines(fenceSections(fenceViewOf(view)), page),
    ...programSections(recorded).map((section) => sectionLines([section], page)),
    sectionLines(
      changeSections(
        { ...recorded, findings: [...health.findings] },
        { ...situation, now },
        unrecordedStops(view),
      ),
      page,
    ),
  ]);
}

/** Like `statusText`, from the stored status alone, for a group whose nodes cannot be probed from here. `now` in ms. */
export function recordText(record: LastRecord, now: number, page: Page, why?: string): string {
  const { location, commandOptions, controllerRunning, status } = record;
  const { epoch, currentPrimary, nodes = [] } = status;
  const health = recordedHealth(record, now);
  // With nothing worse on record, the headline is why this command has to rely on the record.
  const banner = problemBanner(health);
  const unprobed = banner === undefined && why !== undefined ? [page.paint.yellow(why)] : [];
  const situation = { now, ...(commandOptions === undefined ? {} : { commandOptions }) };
  return paragraphs([
    [
      `${page.paint.bold(location)}${page.paint.dim(epoch === undefined ? '' : `  epoch ${epoch}`)}`,
      ...(banner === undefined ? [] : bannerLines(banner, page)),
      ...unprobed,
      ...wrap(caveatOf(record), page.columns).map(controllerRunning ? page.paint.yellow : page.paint.red),
      currentPrimary === undefined ? 'No primary is recorded.' : `Recorded primary: ${currentPrimary}.`,
    ],
    nodes.map(nodeLine),
    findingLines(findingsBelow(health.findings, banner?.details), page),
    conditionLines(health, page),
    sectionLines(fenceSections(record), page),
    sectionLines(changeSections(status, situation), page),
  ]);
}

/** In a pipe the headline stays on one line, so that `head` and `grep` get all of it. */
const bannerLines = (banner: Banner, { columns, paint, isInteractive }: Page): string[] =>
  wrap(banner, isInteractive === false ? Number.POSITIVE_INFINITY : columns).map(
    paint[colours[banner.level]],
  );

const paragraphs = (blocks: readonly (readonly string[])[]): string =>
  `${blocks
    .filter((block) => block.length > 0)
    .map((block) => block.join('\n'))
    .join('\n\n')}\n`;

function caveatOf({ controllerRunning, status }: LastRecord): string {
  if (!controllerRunning)
    return 'This command cannot probe the nodes: the reason is below. This is what the last controller recorded, and may be out of date.';
  return status.conditions?.some(({ reason }) => reason === Reason.SpecInvalid)
    ? 'The file has a mistake: see below. The running controller goes on with its last valid text, and this is what it recorded.'
    : 'This command cannot probe the nodes: the reason is below. This is what the running controller recorded.';
}

function nodeLine({ name, role, reachable, reason, linkStatus, units = [] }: NodeStatus): string {
  const redis = reachable ? role : `Redis ${reason ?? 'unknown'}`;
  const link = linkStatus === undefined ? [] : [`link ${linkStatus}`];
  return [`${name}: ${redis}`, ...link, ...units.map((unit) => `${unit.name} ${unit.state}`)].join(', ');
}

const findingLines = (findings: readonly ReportedFinding[], { columns, paint }: Page): string[] =>
  underCauses(findings).flatMap((finding) => {
    const { reason, subject, severity, acknowledged, cause } = finding;
    const [margin, from] = cause === undefined ? ['', ''] : [indent, `, because of ${cause.split('/')[0]}`];
    const label = acknowledged === true ? 'acknowledged' : severity;
    const colour = label === 'critical' ? paint.red : label === 'warning' ? paint.yellow : paint.dim;
    const heading = `${margin}${colour(label)}: ${paint.bold(reason)} (${subject})${from}`;
    if (finding.message === '') return `${heading}, see above`;
    return [heading, ...wrap(finding, widthFor(reason, columns), margin + indent)];
  });

interface ConditionTexts {
  /** What it means that the condition is not met. */
  readonly unmet: string;
  /** What cannot be checked while it is Unknown. */
  readonly subject: string;
}

const conditionTexts: Readonly<Record<string, ConditionTexts>> = {
  Ready: { unmet: 'The group is not ready', subject: 'The group' },
  PrimaryAvailable: { unmet: 'The primary is unavailable', subject: 'The primary' },
  PrimaryAsRequested: { unmet: 'The primary is not where it should be', subject: 'The choice of primary' },
  ReplicaInSync: { unmet: 'A standby is not in sync', subject: 'Replication' },
  UnitsPlaced: { unmet: 'The programs do not run as they should', subject: 'The programs' },
  ProgramsAlive: { unmet: 'A heartbeat is missing', subject: 'The heartbeats' },
  FailoverReady: { unmet: 'A failover is at risk', subject: 'Readiness for a failover' },
  SettingsAlike: { unmet: 'The nodes are configured differently', subject: "The nodes' settings" },
  ResyncGuarded: { unmet: 'The resync guard does not protect every node', subject: 'The resync guard' },
  DrillsPass: { unmet: 'No drill has passed lately', subject: 'The drills' },
  BackupsGood: { unmet: 'There is no recent good backup', subject: 'The backups' },
  NotificationsDelivered: { unmet: 'Some notifications do not arrive', subject: 'The notifications' },
} satisfies Record<Exclude<ConditionType, 'Paused'>, ConditionTexts>;

const newerCondition: ConditionTexts = { unmet: 'A condition is not met', subject: 'A condition' };

/** The conditions that are not met, each with its name and reason. The findings have the messages. */
const conditionLines = ({ conditions = [] }: GroupHealth, { paint }: Page): string[] =>
  conditions
    .filter(({ type, status }) => status !== 'True' && type !== 'Paused')
    .map(({ type, status, reason }) => {
      const { unmet, subject } = conditionTexts[type] ?? newerCondition;
      const text = status === 'Unknown' ? `${subject} cannot be checked now` : unmet;
      return paint.dim(`${text} (${type}: ${reason})`);
    });

const sectionLines = (sections: readonly Section[], { columns, paint }: Page): string[] =>
  sections.flatMap(({ title, lines }) => [
    paint.dim(title),
    ...lines.flatMap((line) => wrap(line, columns, indent)),
  ]);

function nodeTable(view: GroupView, paint: Paint): string[] {
  const rows = view.situation.observation.nodes.map((node) => nodeCells(view, node));
  return table(cellNames, rows, paint);
}

export function table(
  columns: readonly string[],
  rows: readonly (readonly Cell[])[],
  paint: Paint,
): string[] {
  const head = columns.map((name): Cell => ({ text: name.toUpperCase() }));
  const widths = head.map((_, at) => Math.max(...[head, ...rows].map((row) => row[at]?.text.length ?? 0)));
  const line = (row: readonly Cell[], format: (cell: Cell) => string): string =>
    row.map((cell, at) => format(cell) + ' '.repeat((widths[at] ?? 0) - cell.text.length)).join('  ');
  const lines = rows.map((row) => line(row, (cell) => painted(cell, paint)));
  return [line(head, ({ text }) => paint.dim(text)), ...lines].map((one) => one.trimEnd());
}

function painted({ text, tone }: Cell, paint: Paint): string {
  if (tone === undefined) return text;
  return { strong: paint.bold, warn: paint.yellow, bad: paint.red }[tone](text);
}
