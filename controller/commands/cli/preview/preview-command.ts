import type { Effect } from '../../../../reconcilers/action.ts';
import type { FieldChange } from '../../../../reconcilers/preview/changed-fields.ts';
import type { Disruption } from '../../../../reconcilers/preview/disruptions.ts';
import type { Finding } from '../../../../reconcilers/reasons.ts';
import { actionText } from '../../../../reconcilers/report/timeline/action-text.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { obstaclesOf } from '../../../ports/kept-decisions.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import type { CommandOutcome, OutputOptions } from '../outcome.ts';
import { actionDocument } from '../status/plan-command.ts';
import type { Terminal } from '../terminal.ts';
import { type GroupPreview, previewGroups } from './preview-groups.ts';

/** Prints what the files at `path` would do to the running groups. Changes nothing. */
export async function previewCommand(
  terminal: Terminal,
  path: string,
  options: GroupChoice & OutputOptions & { readonly failOnDisruption?: boolean },
): Promise<CommandOutcome> {
  const previews = await previewWithProgress(terminal, path, options);
  const summary = summaryOf(previews.flatMap(({ disruptions }) => disruptions));
  const needsSetup = previews.some(({ setup }) => setup !== undefined);
  if (options.json !== true) for (const one of previews) terminal.out(groupText(one, terminal));
  return {
    code: summary.disruptive && options.failOnDisruption === true ? ExitCode.refused : ExitCode.done,
    text: `This change is ${summary.disruptive ? '' : 'not '}disruptive.${needsSetup ? ' It needs setup.' : ''} Nothing was applied.`,
    document: { ...summary, needsSetup, groups: previews.map(groupDocument) },
  };
}

/** Progress is shown this often (ms), so a quick preview shows none. */
const progressMs = 2_000;

async function previewWithProgress(
  terminal: Terminal,
  path: string,
  choice: GroupChoice,
): Promise<GroupPreview[]> {
  const progress = new LiveProgress(terminal);
  let step = 'reading the groups';
  const timer = setInterval(() => progress.step(step), progressMs);
  try {
    return await previewGroups(path, choice, (group, at, total) => {
      step = `comparing ${group} (${at + 1} of ${total})`;
    });
  } finally {
    clearInterval(timer);
    progress.end();
  }
}

const summaryOf = (disruptions: readonly Disruption[]) => ({
  disruptive: disruptions.length > 0,
  movesPrimary: forecast(disruptions, 'move') === 'yes',
  stopsPrograms: forecast(disruptions, 'stop') === 'yes',
});

/** Answers whether the change moves the primary or stops a program: yes, not yet, possibly or no. */
function forecast(disruptions: readonly Disruption[], kind: 'move' | 'stop'): string {
  const ofKind = disruptions.filter((one) => one.kind === kind);
  if (ofKind.length > 0) return ofKind.some(({ when }) => when === 'now') ? 'yes' : 'not yet';
  const isUncertain = (one: Disruption): boolean =>
    one.when === 'later' ? one.kind !== 'stop' : one.kind === 'group' || one.kind === 'primary';
  return disruptions.some(isUncertain) ? 'possibly' : 'no';
}

const actionsOf = ({ decision }: GroupPreview): Effect[] =>
  decision?.actions.filter((action) => action.kind !== 'record') ?? [];

const otherObstacles = ({ decision, disruptions }: GroupPreview): Finding[] =>
  (decision === undefined ? [] : obstaclesOf(decision)).filter(
    (one) => !disruptions.some(({ reason }) => reason === one.reason),
  );

function groupDocument(preview: GroupPreview): object {
  const { decision, ...rest } = preview;
  return {
    ...rest,
    ...summaryOf(preview.disruptions),
    needsSetup: preview.setup !== undefined,
    probed: decision !== undefined,
    actions: actionsOf(preview).map(actionDocument),
    blocked: otherObstacles(preview),
  };
}

const fieldText = ({ field, from, to }: FieldChange): string =>
  `${field}: ${[from, to].map((value) => JSON.stringify(value) ?? '(none)').join(' -> ')}`;

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0
    ? []
    : ['', `${title}:`, ...lines.map((line) => `  ${terminalText(line.replaceAll('\n', ' '))}`)];

const unprobedNote =
  'This answer comes from the recorded status. It lists no actions, and cannot tell whether a move would be refused.';

function groupText(preview: GroupPreview, { paint }: Terminal): string {
  const { group, change, fields, disruptions, notes, decision, setup } = preview;
  const lines = [
    `${paint.bold(group)}: ${change}`,
    `Moves the primary: ${forecast(disruptions, 'move')}`,
    `Stops a program: ${forecast(disruptions, 'stop')}`,
    ...section('Changed fields', fields.map(fieldText)),
    ...section(
      'Disruptions',
      disruptions.map(({ message }) => message),
    ),
    ...section('Needs setup', setup === undefined ? [] : [setup]),
    ...section(
      'Planned actions',
      actionsOf(preview).map((action, at) => `${at + 1}. ${actionText(action)}`),
    ),
    ...section(
      'Blocked',
      otherObstacles(preview).map(({ reason, message }) => `${reason}: ${message}`),
    ),
    ...section('Notes', change === 'changed' && decision === undefined ? [unprobedNote, ...notes] : notes),
  ];
  return `${lines.join('\n')}\n\n`;
}
