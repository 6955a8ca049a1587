import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { canPowerOn, fenceLimitMs } from '../../../crd/spec/fence-spec.ts';
import type { FenceState, PowerFence } from '../../../crd/status/power-fence-status.ts';
import type { Status } from '../../../crd/status.ts';
import { say } from '../../../reconcilers/facts/advice.ts';
import { type Target, understudy } from '../../../reconcilers/facts/operator-command.ts';
import { isSlow } from '../../../reconcilers/fencing/fence-speed.ts';
import type { Advice } from '../../../reconcilers/reasons.ts';
import { formatTime } from '../../../reconcilers/report/quantities.ts';
import type { GroupView } from './group-view.ts';
import type { Section } from './sections.ts';

interface FenceView extends Target {
  readonly status: Pick<Status, 'powerFences' | 'currentPrimary'>;
  readonly controllerRunning: boolean;
  /** Absent: only the stored status could be read. */
  readonly spec?: Pick<FailoverGroupSpec, 'nodes'>;
}

/**
 * Selects what `fenceSections` needs. Uses the decision's status, which drops stale results of a fence that was edited.
 */
export const fenceViewOf = ({ decision, controllerRunning, situation }: GroupView): FenceView => ({
  status: decision.status,
  controllerRunning,
  spec: situation.spec,
  commandOptions: situation.commandOptions,
});

/**
 * Renders the "Fences" section of `status`: each power fence's state and last drill. Findings have a fault's details.
 */
export function fenceSections(view: FenceView): Section[] {
  const lines = (view.status.powerFences ?? []).map(
    (fence) => say`${fence.node}: ${stateText(fence, view)}; ${drillText(fence, view)}`,
  );
  return lines.length === 0 ? [] : [{ title: 'Fences', lines }];
}

const stateTexts: Readonly<Record<FenceState, string>> = {
  Unchecked: 'not checked yet',
  Working: 'works',
  Failing: 'fails',
  Wrong: 'not used, because it reported the running node as off',
  Misdirected: 'not used, because it switches another node',
  Identical: 'not used, because another node has the same fence',
};

function stateText(record: PowerFence, { controllerRunning, spec }: FenceView): string {
  if (record.state !== 'Working') return stateTexts[record.state];
  if (!controllerRunning) return 'worked when it was last checked';
  const fence = spec?.nodes.find(({ name }) => name === record.node)?.fence;
  return isSlow(record, fenceLimitMs(fence ?? {}))
    ? 'answers, but too slowly for its timeout'
    : stateTexts.Working;
}

function drillText({ node, state, drillTime }: PowerFence, view: FenceView): Advice | string {
  if (drillTime !== undefined) return `passed a power-off drill on ${formatTime(drillTime)}`;
  const none = 'no power-off drill passed';
  if (state !== 'Working' || !view.controllerRunning) return none;
  const fence = view.spec?.nodes.find(({ name }) => name === node)?.fence;
  if (fence !== undefined && !canPowerOn(fence)) return `${none}. For a drill, add powerOn to the fence`;
  return node === view.status.currentPrimary
    ? say`${none}. To test it with a real failover, run: ${understudy(view, 'drill', 'power-off')}`
    : say`${none}. A drill tests the primary's fence, so first run: ${understudy(view, 'switchover', node)}`;
}
