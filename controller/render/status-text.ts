import type { ReportedFinding } from '../../crd/finding-status.ts';
import type { Condition, Status } from '../../crd/status.ts';
import type { Situation } from '../../reconcilers/facts/situation.ts';
import { conditionsOf, findingsOf } from './conditions.ts';
import { downtimeText } from './downtime.ts';
import { type Headline, headlinesOf } from './headline.ts';
import type { Look } from './look.ts';
import { nodeTable } from './node-table.ts';
import type { Paint } from './paint.ts';
import { changeSections, programSections, type Section } from './sections.ts';
import { widthFor, wrap } from './wrap.ts';

export interface Page {
  readonly columns: number;
  readonly paint: Paint;
}

const indent = '  ';

/** The status page, the most important first. Pure: the look decides the text. */
export function statusText(look: Look, page: Page): string {
  const { group } = look.document;
  const epoch = look.recorded.epoch === undefined ? '' : `, epoch ${look.recorded.epoch}`;
  const leader = look.leader === undefined ? '' : `, leader ${look.leader}`;
  const title = `${page.paint.bold(group.metadata.name)}${page.paint.dim(`  ${look.document.location}${epoch}${leader}`)}`;
  const programs = programSections(look.recorded);
  const headlines = headlinesOf(look);
  const findings = findingsOf(look).filter(({ reason }) => !headlines.some((one) => one.reason === reason));
  const blocks = [
    [title, ...headlineLines(headlines, look, page)],
    nodeTable(look, page.paint),
    downtimeText(look).flatMap((text) => wrap(text, page.columns).map((line) => page.paint.dim(line))),
    findingLines(findings, page),
    conditionLines(conditionsOf(look), page),
    ...programs.map((section) => sectionLines(section, page)),
    changeLines(look.recorded, look.situation, page),
  ];
  return `${blocks
    .filter((block) => block.length > 0)
    .map((block) => block.join('\n'))
    .join('\n\n')}\n`;
}

function headlineLines(headlines: readonly Headline[], look: Look, page: Page): string[] {
  const lines = headlines.flatMap((headline) =>
    wrap(headline.text, page.columns).map((line) => coloured(headline, line, page.paint)),
  );
  const also = [
    ...controllerWarnings(look),
    ...(look.recordProblem === undefined ? [] : [look.recordProblem]),
  ];
  return [
    ...lines,
    ...also.flatMap((text) => wrap(text, page.columns)).map((line) => page.paint.yellow(line)),
  ];
}

function coloured({ level }: Headline, line: string, paint: Paint): string {
  const colour = level === 'good' ? paint.green : level === 'warn' ? paint.yellow : paint.red;
  return colour(line);
}

/** The warning when the controller is elsewhere. */
function controllerWarnings({ controllerRunning, controllers, recordProblem }: Look): string[] {
  const isElsewhere = !controllerRunning && controllers.length === 1 && recordProblem === undefined;
  return isElsewhere ? [`${notByThisFile(controllers)} Run commands on that machine, with that file.`] : [];
}

/** The warning when --file names a copy, or the controller runs on another machine. */
export const notByThisFile = (controllers: readonly string[]): string =>
  `This group is managed by the controller at ${controllers.join(' and ')}, which uses another file.`;

export const findingLines = (findings: readonly ReportedFinding[], { columns, paint }: Page): string[] =>
  findings.flatMap((finding) => {
    const { reason, subject, severity, acknowledged } = finding;
    const label = acknowledged === true ? 'acknowledged' : severity;
    const colour = label === 'critical' ? paint.red : label === 'warning' ? paint.yellow : paint.dim;
    return [
      `${colour(label)}: ${paint.bold(reason)} (${subject})`,
      ...wrap(finding, widthFor(reason, columns), indent),
    ];
  });

/** The conditions that are not met, grouped by reason. The findings have the messages. */
export function conditionLines(all: readonly Condition[], { paint }: Page): string[] {
  const unmet = all.filter(({ type, status }) => status !== 'True' && type !== 'Paused');
  const lines = unmet.map(({ status, reason }) => {
    const types = unmet
      .filter((one) => one.status === status && one.reason === reason)
      .map(({ type }) => type);
    return paint.dim(`${status === 'Unknown' ? 'Unknown' : 'Not'} ${types.join(', ')}: ${reason}`);
  });
  return [...new Set(lines)];
}

export const changeLines = (
  recorded: Status,
  situation: Pick<Situation, 'now' | 'commandOptions'>,
  page: Page,
): string[] => changeSections(recorded, situation).flatMap((section) => sectionLines(section, page));

const sectionLines = ({ title, lines }: Section, { columns, paint }: Page): string[] => [
  paint.dim(title),
  ...lines.flatMap((line) => wrap(line, columns, indent)),
];
