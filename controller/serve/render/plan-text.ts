import type { Action } from '../../../reconcilers/action.ts';
import { say } from '../../../reconcilers/facts/advice.ts';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import { understudy } from '../../../reconcilers/facts/operator-command.ts';
import { withheldSettings } from '../../../reconcilers/findings/settings.ts';
import { pendingEditCosts } from '../../../reconcilers/plan/settings/costly-settings.ts';
import type { Advice, Finding } from '../../../reconcilers/reasons.ts';
import { formatSeconds } from '../../../reconcilers/report/quantities.ts';
import { actionText } from '../../../reconcilers/report/timeline/action-text.ts';
import { obstaclesOf } from '../../ports/kept-decisions.ts';
import { controllerFindings } from './conditions.ts';
import type { GroupView } from './group-view.ts';
import type { Page } from './status-text.ts';
import { wrap } from './wrap.ts';

const indent = '  ';

/** Renders the output of `understudy plan`: the actions that the controller would take now, and what blocks others. */
export function planText(view: GroupView, page: Page, postponed: readonly number[] = []): string {
  const { verdict, actions } = view.decision;
  const { analysis, change, decidesInMs } = verdict;
  const name = page.paint.bold(view.document.group.metadata.name);
  const summary = [
    ...(analysis === undefined ? [] : [say`${analysis.reason}: ${analysis}`]),
    ...(change === undefined
      ? []
      : [`${change.kind} from ${change.from} to ${change.to} (${change.cause}).`]),
  ];
  const distinct = [...new Map(obstaclesOf(view.decision).map((one) => [one.reason, one])).values()];
  const group = derive(view.situation);
  const lines = [
    name,
    ...summary.flatMap((text) => wrap(text, page.columns)),
    '',
    ...(actions.length === 0 ? ['No planned actions.'] : ['Planned actions:']),
    ...actions.flatMap((action, index) =>
      numbered(
        index + 1,
        `${postponed.includes(index) ? 'Held back: ' : ''}${actionText(action)}`,
        page.columns,
      ),
    ),
    ...(postponed.length === 0 ? [] : ['', ...wrap(whyPostponed(view), page.columns)]),
    ...pendingEditCosts(group).flatMap(({ message }) => ['', ...wrap(`Cost: ${message}`, page.columns)]),
    ...findingLines('Blocked', distinct, page),
    ...findingLines('Not applied', withheldSettings(group), page),
    ...(decidesInMs === undefined ? [] : [`This may change in ${formatSeconds(decidesInMs / 1000)}.`]),
    ...[...aofWarning(view), ...whyNothingHappens(view)].flatMap((text) => ['', ...wrap(text, page.columns)]),
  ];
  return `${lines.join('\n')}\n`;
}

/** These actions only set a Redis up for the group, as the summary of `setup` has said. */
const setUpKinds: readonly Action['kind'][] = ['record', 'admitReplicas', 'setGuard', 'applyConfig'];

/** True if `planText` would show no other action, and no cost, obstacle or warning. */
export function isRoutinePlan(view: GroupView): boolean {
  const group = derive(view.situation);
  const remarks = [
    obstaclesOf(view.decision),
    pendingEditCosts(group),
    withheldSettings(group),
    aofWarning(view),
    whyNothingHappens(view),
  ];
  return remarks.flat().length === 0 && view.decision.actions.every(({ kind }) => setUpKinds.includes(kind));
}

const whyPostponed = ({ situation }: GroupView): Advice =>
  say`The controller is holding back the marked actions: it is backing off after a failure, or waiting for something. For the cause, run: ${understudy(situation, 'status')}`;

/** Warns if the primary has no append-only file, which costs writes when the whole site loses power. */
function aofWarning({ situation, decision }: GroupView): string[] {
  const { spec } = situation;
  const current = decision.verdict.current ?? '';
  const primary = nodeOf(derive(situation), current).primary;
  const hasAof = primary?.aofBytes !== undefined || spec.redis.config.appendonly === 'yes';
  if (spec.units.length === 0 || primary === undefined || hasAof) return [];
  return [
    `Redis on ${current} keeps no append-only file. If all nodes lose power at once, every write since its last snapshot is lost. To prevent that, set appendonly: "yes" under spec.redis.config.`,
  ];
}

function whyNothingHappens(view: GroupView): Advice[] {
  const paused = say`The group is paused, so nothing will happen. To resume it, run: ${understudy(view.situation, 'resume')}`;
  return [...controllerFindings(view), ...(view.situation.spec.paused ? [paused] : [])];
}

function numbered(number: number, text: string, columns: number): string[] {
  const [first = '', ...rest] = wrap(text, columns, ' '.repeat(5));
  return [`${`  ${number}.`.padEnd(5)}${first.trimStart()}`, ...rest];
}

function findingLines(label: string, findings: readonly Finding[], { columns, paint }: Page): string[] {
  return findings.flatMap(({ reason, ...advice }) => [
    '',
    `${label}: ${paint.yellow(reason)}`,
    ...wrap(advice, columns, indent),
  ]);
}
