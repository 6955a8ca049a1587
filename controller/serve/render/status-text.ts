import { shortId } from '../../../crd/git-source.ts';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { NodeStatus, Status, TransitionRecord } from '../../../crd/status.ts';
import { onWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { causeIn, underCauses } from '../../../reconcilers/findings/reported.ts';
import { findingsBelow } from '../../../reconcilers/notices/headline.ts';
import { type ConditionType, Reason } from '../../../reconcilers/reasons.ts';
import { type GroupHealth, healthOf, recordedHealth } from './conditions.ts';
import { downtimeText } from './downtime.ts';
import { fenceSections, fenceViewOf } from './fence-section.ts';
import type { GroupView, LastRecord } from './group-view.ts';
import { type Banner, bannerOf, problemBanner } from './headline.ts';
import { type Cell, cellNames, nodeCells } from './node-cells.ts';
import { openFindings } from './open-findings.ts';
import type { Paint } from './paint.ts';
import {
  changeSections,
  lastChangeText,
  openSections,
  programSections,
  type RenderContext,
  type Section,
  unrecordedStops,
} from './sections.ts';
import { widthFor, wrap } from './wrap.ts';

export interface Page {
  readonly columns: number;
  readonly paint: Paint;
  /** False if the output goes to a pipe or a file. */
  readonly isInteractive?: boolean;
}

const indent = '  ';

const colours = { good: 'green', warn: 'yellow', bad: 'red' } as const;

export interface Detail {
  /** Also show what needs nobody: notes, conditions, fences and history. */
  readonly verbose?: boolean | undefined;
}

/** Renders the output of `understudy status`, the most important part first. A pure function of its arguments. */
export function statusText(view: GroupView, page: Page, { verbose = false }: Detail = {}): string {
  const { document, recorded, situation } = view;
  const { columns, paint } = page;
  const health = healthOf(view);
  const banner = bannerOf(health, situation.spec);
  const facts = [
    verbose && document.location,
    recorded.epoch !== undefined && `epoch ${recorded.epoch}`,
    view.leader !== undefined && `leader ${view.leader}`,
    recorded.source?.commit !== undefined && `commit ${shortId(recorded.source.commit)}`,
  ];
  const top = [
    [titleLine(document.group.metadata.name, facts, banner, page), ...bannerLines(banner, page)],
    nodeTable(view, paint),
  ];
  const status = { ...recorded, findings: [...health.findings] };
  const context = { ...situation, now: onWall(situation.wall, situation.now) };
  const newStops = unrecordedStops(view);
  if (!verbose) return briefText(top, { health, banner, status, context, newStops }, page);
  return paragraphs([
    ...top,
    downtimeText(view, health).flatMap((text) => wrap(text, columns).map((line) => paint.dim(line))),
    findingLines(health.findings, banner, page),
    conditionLines(health, page),
    sectionLines(fenceSections(fenceViewOf(view)), page),
    ...programSections(recorded).map((section) => sectionLines([section], page)),
    sectionLines(changeSections(status, context, newStops), page),
  ]);
}

interface RecordOptions extends Detail {
  /** Why the nodes cannot be probed, if that is not an error of its own. */
  readonly why?: string | undefined;
}

/** Like `statusText`, from the stored status alone, for a group whose nodes cannot be probed from here. `now` in ms. */
export function recordText(record: LastRecord, now: number, page: Page, options: RecordOptions = {}): string {
  const { location, commandOptions, controllerRunning, status } = record;
  const { epoch, currentPrimary, nodes = [] } = status;
  const { why, verbose = false } = options;
  const health = recordedHealth(record, now);
  // With nothing worse on record, the headline is why this command has to rely on the record.
  const banner = problemBanner(health);
  const unprobed = banner === undefined && why !== undefined ? [page.paint.yellow(why)] : [];
  const context = { now, ...(commandOptions === undefined ? {} : { commandOptions }) };
  const top = [
    [
      titleLine(location, [epoch !== undefined && `epoch ${epoch}`], banner, page),
      ...(banner === undefined ? [] : bannerLines(banner, page)),
      ...unprobed,
      ...wrap(caveatOf(record), page.columns).map(controllerRunning ? page.paint.yellow : page.paint.red),
      currentPrimary === undefined ? 'No primary is recorded.' : `Recorded primary: ${currentPrimary}.`,
    ],
    nodes.map(nodeLine),
  ];
  if (!verbose) return briefText(top, { health, banner, status, context }, page);
  return paragraphs([
    ...top,
    findingLines(health.findings, banner, page),
    conditionLines(health, page),
    sectionLines(fenceSections(record), page),
    sectionLines(changeSections(status, context), page),
  ]);
}

interface Report {
  readonly health: GroupHealth;
  readonly banner: Banner | undefined;
  readonly status: Status;
  readonly context: RenderContext;
  readonly newStops?: readonly TransitionRecord[];
}

/** Continues the headline and the nodes with the open problems, what is going on, and the last change. */
function briefText(top: readonly string[][], report: Report, page: Page): string {
  const { health, banner, status, context, newStops } = report;
  const open = paragraphs([
    ...top,
    findingLines(openFindings(health), banner, page),
    sectionLines(openSections(status, context, newStops), page),
  ]);
  const last = lastChangeText(status, context.now);
  return last === undefined ? open : `${open}${paragraphs([wrap(last, page.columns)])}`;
}

/** Ends with the reasons of the findings that the headline quotes in full, since no entry below names those. */
function titleLine(
  name: string,
  facts: readonly (string | false)[],
  banner: Banner | undefined,
  { paint }: Page,
): string {
  const reasons = (banner?.details ?? []).filter(({ message }) => message === '').map(({ reason }) => reason);
  const rest = [...facts, ...reasons].filter(Boolean).join(', ');
  return `${paint.bold(name)}${paint.dim(rest && `  ${rest}`)}`;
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

/** Lists the findings, without the parts that the headline has. */
function findingLines(
  findings: readonly ReportedFinding[],
  banner: Banner | undefined,
  { columns, paint }: Page,
): string[] {
  const rest = findingsBelow(findings, banner?.details).filter(({ message }) => message !== '');
  return underCauses(rest).flatMap((finding) => {
    const { reason, subject, severity, acknowledged, cause } = finding;
    const margin = causeIn(rest, finding) === undefined ? '' : indent;
    const from = cause === undefined ? '' : `, because of ${cause.split('/')[0]}`;
    const label = acknowledged === true ? 'acknowledged' : severity;
    const colour = label === 'critical' ? paint.red : label === 'warning' ? paint.yellow : paint.dim;
    const heading = `${margin}${colour(label)}: ${paint.bold(reason)} (${subject})${from}`;
    return [heading, ...wrap(finding, widthFor(reason, columns), margin + indent)];
  });
}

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
