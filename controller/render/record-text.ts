import type { NodeStatus, Status } from '../../crd/status.ts';
import { recordedFindings } from '../../reconcilers/findings/current.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import type { GroupAccess } from '../ports/group-access.ts';
import type { Page } from './status-text.ts';
import { changeLines, conditionLines, findingLines } from './status-text.ts';
import { wrap } from './wrap.ts';

/** The recorded status of a group whose nodes cannot be checked from here. */
export interface LastRecord extends Pick<GroupAccess, 'location' | 'commandOptions' | 'controllerAdvice'> {
  readonly controllerRunning: boolean;
  readonly status: Status;
}

/** The recorded status of a group whose nodes cannot be checked from here. `now` in ms. */
export function recordText(record: LastRecord, now: number, page: Page): string {
  const { location, commandOptions, controllerRunning, status } = record;
  const { epoch, currentPrimary, nodes = [], conditions = [] } = status;
  const ready = conditions.find(({ type }) => type === 'Ready');
  const source = sourceOf(record, ready?.reason);
  const primary =
    currentPrimary === undefined ? 'No primary is recorded.' : `Recorded primary: ${currentPrimary}.`;
  const findings = recordedFindings(status, now);
  const headline =
    findings.length > 0 || ready === undefined || ready.status === 'True'
      ? primary
      : `${primary} ${ready.message}`;
  const blocks = [
    [
      `${page.paint.bold(location)}${page.paint.dim(epoch === undefined ? '' : `  epoch ${epoch}`)}`,
      ...wrap(source, page.columns).map(controllerRunning ? page.paint.yellow : page.paint.red),
      headline,
    ],
    nodes.map(nodeLine),
    findingLines(findings, page),
    conditionLines(conditions, page),
    changeLines(status, { now, ...(commandOptions === undefined ? {} : { commandOptions }) }, page),
  ];
  const filled = blocks.filter((block) => block.length > 0);
  return `${filled.map((block) => block.join('\n')).join('\n\n')}\n`;
}

function sourceOf({ controllerRunning, controllerAdvice }: LastRecord, reason: string | undefined): string {
  if (!controllerRunning)
    return `${controllerAdvice.absent}, so there is no failover. This command cannot look at the nodes either: the reason is below. This is what the last controller recorded, and may be out of date.`;
  return reason === Reason.SpecInvalid
    ? 'The file has a mistake: see below. The running controller goes on with its last valid text, and this is what it recorded.'
    : 'This command cannot look at the nodes: the reason is below. This is what the running controller recorded.';
}

function nodeLine({ name, role, reachable, reason, linkStatus, units = [] }: NodeStatus): string {
  const redis = reachable ? role : `Redis ${reason ?? 'unknown'}`;
  const link = linkStatus === undefined ? [] : [`link ${linkStatus}`];
  return [`${name}: ${redis}`, ...link, ...units.map((unit) => `${unit.name} ${unit.state}`)].join(', ');
}
