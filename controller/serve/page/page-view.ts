import type { RecordedEvent } from '../../../crd/status/event-status.ts';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Status, TransitionRecord } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { isBehindGate, type NodeObservation } from '../../../reconcilers/facts/observation.ts';
import { lastBeatAt } from '../../../reconcilers/facts/programs/heartbeat.ts';
import { heldUnits } from '../../../reconcilers/facts/programs/held-units.ts';
import { onWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { underCauses } from '../../../reconcilers/findings/reported.ts';
import { findingsBelow } from '../../../reconcilers/notices/headline.ts';
import { describeChange } from '../../../reconcilers/report/change-lines.ts';
import { formatBytes, formatSeconds, formatTime } from '../../../reconcilers/report/quantities.ts';
import { mainEvents } from '../../../reconcilers/report/timeline/routine.ts';
import { isPlanned } from '../../../reconcilers/transition/change.ts';
import { type GroupHealth, healthOf } from '../render/conditions.ts';
import { downtimeText } from '../render/downtime.ts';
import { fenceSections, fenceViewOf } from '../render/fence-section.ts';
import type { GroupView } from '../render/group-view.ts';
import { type Banner, bannerOf } from '../render/headline.ts';
import { type MoveKind, moveKind } from '../render/move-cost.ts';
import { type Cell, cellNames, nodeCells } from '../render/node-cells.ts';
import {
  changeSections,
  lastChangeLines,
  programSections,
  type Section,
  unrecordedStops,
} from '../render/sections.ts';
import { partsOf, type TextPart } from '../render/wrap.ts';
import type { LagHistory, LagPoint } from './lag-history.ts';

type TextParts = readonly TextPart[];

interface NodeCard {
  readonly name: string;
  readonly isPrimary: boolean;
  /** Only for a standby: how far it is behind, or why it does not replicate. */
  readonly link?: { readonly text: string; readonly isUp: boolean };
  readonly facts: readonly (Cell & { readonly name: string })[];
  readonly programs: readonly {
    readonly name: string;
    readonly state: string;
    /** The state is the expected one for this node's role. */
    readonly isRight: boolean;
    /** The age of its heartbeat, on the primary. */
    readonly heartbeat?: string | undefined;
  }[];
  readonly lag: readonly LagPoint[];
}

/** What the web UI shows of a group. All text is generated here, and the browser only lays it out. */
export interface PageView {
  readonly group: string;
  readonly epoch?: number;
  /** When the group was probed (ms). */
  readonly at: number;
  readonly isPaused: boolean;
  readonly headlines: readonly (Pick<Banner, 'level'> & { readonly words: TextParts })[];
  /** The alternatives and consequences that the headline leaves out. */
  readonly details: readonly TextParts[];
  /** Whether a failover would succeed. Absent: the controller cannot probe the group. */
  readonly failover?: { readonly isReady: boolean; readonly text: string } | undefined;
  readonly nodes: readonly NodeCard[];
  readonly problems: readonly (ReportedFinding & { readonly title: string; readonly words: TextParts })[];
  readonly change?: { readonly steps: readonly Step[]; readonly lines: readonly TextParts[] };
  /** Newest first. */
  readonly events: readonly (Pick<RecordedEvent, 'time' | 'kind' | 'severity'> & {
    readonly words: TextParts;
  })[];
  readonly sections: readonly { readonly title: string; readonly lines: readonly TextParts[] }[];
  /** Nodes that a switchover could be asked for. */
  readonly others: readonly string[];
  /** What such a request would be now. */
  readonly moveKind?: MoveKind;
}

interface Step {
  readonly name: string;
  /** Its place on the axis, from 0 to 1. */
  readonly share: number;
  readonly text: string;
}

const shownEvents = 10;

export function pageView(groupView: GroupView, key: string, history: LagHistory): PageView {
  const { recorded, situation, decision } = groupView;
  const { epoch, lastTransition: last, events = [] } = recorded;
  const health = healthOf(groupView);
  const now = onWall(situation.wall, situation.now);
  const banner = bannerOf(health, situation.spec);
  const primaryName = decision.verdict.current;
  const sections = [
    ...fenceSections(fenceViewOf(groupView)),
    ...programSections(recorded),
    ...changeSections(recorded, { ...situation, now }, unrecordedStops(groupView)),
  ];
  return {
    group: key,
    ...(epoch === undefined ? {} : { epoch }),
    at: situation.now,
    isPaused: situation.spec.paused,
    headlines: [{ level: banner.level, words: partsOf(banner) }],
    details: banner.details.filter(({ message }) => message !== '').map(partsOf),
    failover: failoverReadiness(groupView, health, banner),
    nodes: situation.observation.nodes.map((node) => nodeCard(groupView, node, history)),
    problems: underCauses(findingsBelow(health.findings, banner.details))
      .filter((one) => !banner.details.includes(one))
      .map(problemRow),
    ...(last === undefined ? {} : { change: lastChange(last, recorded) }),
    events: mainEvents(events).slice(-shownEvents).toReversed().map(eventRow),
    sections: sections.filter(({ title }) => title !== 'Last change').map(sectionParts),
    others: situation.spec.nodes.map(({ name }) => name).filter((name) => name !== primaryName),
    moveKind: moveKind(groupView),
  };
}

function failoverReadiness(view: GroupView, health: GroupHealth, { details }: Banner): PageView['failover'] {
  const { status, reason, message = '' } = conditionOf(health, 'FailoverReady') ?? {};
  if (status === 'True') return { isReady: true, text: [message, ...downtimeText(view, health)].join(' ') };
  const isNamed = details.some((one) => one.reason === reason);
  const obstacle = isNamed ? undefined : health.findings.find((one) => one.condition === 'FailoverReady');
  const why = obstacle === undefined ? '' : ` ${obstacle.fact ?? obstacle.message}`;
  return { isReady: false, text: `Not ready for a failover.${why}` };
}

const sectionParts = ({ title, lines }: Section) => ({ title, lines: lines.map(partsOf) });

const eventRow = ({ time, kind, severity, message, count }: RecordedEvent): PageView['events'][number] => ({
  time: formatTime(time),
  kind,
  severity,
  words: partsOf(count === undefined ? message : `(${count} times) ${message}`),
});

const labels = { critical: 'Critical', warning: 'Warning', info: 'Note' } as const;

export const problemRow = (finding: ReportedFinding): PageView['problems'][number] => ({
  ...finding,
  title: finding.acknowledged === true ? 'Acknowledged' : labels[finding.severity],
  words: partsOf(finding),
});

function nodeCard(groupView: GroupView, node: NodeObservation, history: LagHistory): NodeCard {
  const { name } = node;
  const isPrimary = groupView.decision.verdict.current === name;
  const cells = nodeCells(groupView, node).map((cell, at) => ({ ...cell, name: cellNames[at] ?? '' }));
  const lag = groupView.decision.status.nodes?.find((one) => one.name === name)?.lagBytes;
  return {
    name,
    isPrimary,
    ...(isPrimary ? {} : { link: linkOf(node, lag, groupView.decision.verdict.settled) }),
    // Omit what the card shows elsewhere: its name and programs, and on the arrow the link and the lag.
    facts: cells.filter((cell) => !['node', 'link', 'lag', 'units'].includes(cell.name) && cell.text !== '–'),
    programs: programsOn(groupView, node, isPrimary),
    lag: history.of(name),
  };
}

/** The link's label for each state in which a standby's Redis cannot be probed. */
const downLabels = {
  refused: 'Redis is down',
  silent: 'unreachable',
  loading: 'loading data',
  busy: 'busy with a script',
  unauthorised: 'wrong password',
  unusable: 'unusable',
} as const;

function linkOf(
  { redis }: NodeObservation,
  lag: number | undefined,
  hasPrimary: boolean,
): NonNullable<NodeCard['link']> {
  if (redis.state !== 'answers') return { text: downLabels[redis.state], isUp: false };
  if (redis.role === 'primary') return { text: 'not a replica', isUp: false };
  if (redis.link !== 'up') return { text: `link ${redis.link}`, isUp: false };
  // A link to a frozen or lost primary stays up until it times out.
  if (!hasPrimary) return { text: 'lag unknown', isUp: false };
  if (lag === undefined) return { text: 'replicating', isUp: true };
  return { text: lag === 0 ? 'in sync' : `${formatBytes(lag)} behind`, isUp: true };
}

function programsOn(
  groupView: GroupView,
  { name: node, host }: NodeObservation,
  isPrimary: boolean,
): NodeCard['programs'] {
  const { situation } = groupView;
  const heldNames = heldUnits(situation).map(({ name }) => name);
  const { failedLoads = [] } = groupView.decision.status.nodes?.find(({ name }) => name === node) ?? {};
  return situation.spec.units.map(({ name, standby }) => {
    const unit = host.state === 'answers' ? host.units.find((one) => one.name === name) : undefined;
    if (unit === undefined) return { name, state: 'unknown', isRight: false };
    if (heldNames.includes(name) && (unit.state === 'stopped' || unit.state === 'failed'))
      return { name, state: 'held', isRight: true };
    const isWaiting = isBehindGate(unit);
    const state = isWaiting ? (unit.gate === 'closed' ? 'loading' : 'waiting') : unit.state;
    const isRunning = state === 'running';
    const failsToLoad = failedLoads.includes(name) || (standby === 'Warm' && state === 'failed');
    return {
      name,
      state,
      isRight: isPrimary ? isRunning : !isRunning && !failsToLoad,
      heartbeat: isPrimary ? heartbeatAge(groupView, name) : undefined,
    };
  });
}

/** The heartbeat's age at its last reading, since a source is read less often than a program writes. */
function heartbeatAge({ decision, situation }: GroupView, unit: string): string | undefined {
  const heartbeat = decision.memory.heartbeats?.[unit];
  if (heartbeat === undefined) return undefined;
  if (heartbeat.problem !== undefined) return 'heartbeat unreadable';
  const view = situation.observation.heartbeats?.find((one) => one.unit === unit);
  const at = lastBeatAt(heartbeat, view);
  if (at === undefined) return 'no heartbeat yet';
  return `heartbeat ${formatSeconds(Math.max(0, heartbeat.goodAt - at) / 1000)} old`;
}

const plannedChangeNote =
  'The bars count from the start of the change. Redis took writes until just before the promotion.';

function lastChange(record: TransitionRecord, status: Status): NonNullable<PageView['change']> {
  const { timeline } = describeChange(record);
  const totalSeconds = timeline.at(-1)?.seconds || 1;
  return {
    steps: timeline.map(({ name, seconds }) => ({
      name,
      share: seconds / totalSeconds,
      text: `${record.outage?.atLeast ? 'at least ' : ''}${formatSeconds(seconds)}`,
    })),
    lines: [
      ...lastChangeLines(record, status),
      ...(isPlanned(record) && timeline.length > 0 ? [plannedChangeNote] : []),
    ].map(partsOf),
  };
}
