import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import {
  type HostView,
  isBehindGate,
  type NodeObservation,
  type ReplicaView,
} from '../../../reconcilers/facts/observation.ts';
import { heldUnits } from '../../../reconcilers/facts/programs/held-units.ts';
import { hears } from '../../../reconcilers/facts/replication/replication-link.ts';
import { isFailureRecorded } from '../../../reconcilers/findings/group-state.ts';
import { formatBytes } from '../../../reconcilers/report/quantities.ts';
import type { GroupView } from './group-view.ts';

export interface Cell {
  readonly text: string;
  readonly tone?: 'strong' | 'warn' | 'bad';
}

export const cellNames = [
  'node',
  'role',
  'redis',
  'link',
  'lag',
  'last heard',
  'memory',
  'units',
  'host',
] as const;

const none: Cell = { text: '–' };
const bad = (text: string): Cell => ({ text, tone: 'bad' });

/** Builds a node's row of the status table, in the order of `cellNames`. */
export function nodeCells(groupView: GroupView, node: NodeObservation): readonly Cell[] {
  const { redis } = node;
  const isPrimary = groupView.decision.verdict.current === node.name;
  const lag = groupView.decision.status.nodes?.find((one) => one.name === node.name)?.lagBytes;
  const name: Cell = isPrimary ? { text: node.name, tone: 'strong' } : { text: node.name };
  const tail = [unitsCell(groupView, node.host, isPrimary), hostCell(groupView, node)];
  if (redis.state !== 'answers') return [name, none, bad(redis.state), none, none, none, none, ...tail];
  const replica = redis.role === 'replica' ? redis : undefined;
  const link = replica === undefined ? none : linkCell(groupView, replica);
  const lastIo = replica?.lastIoSeconds === undefined ? none : { text: `${replica.lastIoSeconds} s` };
  const role = redis.role === 'primary' && !isPrimary ? bad(redis.role) : { text: redis.role };
  const memory = { text: formatBytes(redis.usedMemoryBytes) };
  return [
    name,
    role,
    { text: 'up' },
    link,
    lag === undefined ? none : { text: formatBytes(lag) },
    lastIo,
    memory,
    ...tail,
  ];
}

/** Redis calls a link up until `repl-timeout`, even if the process at its other end is gone. */
function linkCell({ situation: { spec, observation } }: GroupView, replica: ReplicaView): Cell {
  if (replica.link !== 'up') return bad(replica.link);
  const hasSource = observation.nodes.some(
    ({ redis }) =>
      redis.state === 'answers' && redis.role === 'primary' && redis.replicationId === replica.replicationId,
  );
  return hasSource || hears(replica, spec.failover) ? { text: 'up' } : bad('stalled');
}

/** Summarizes a node's programs. "held": stopped by the operator. "waiting": a warm program that awaits a promotion. */
function unitsCell(groupView: GroupView, view: HostView, isPrimary: boolean): Cell {
  const programs = groupView.situation.spec.units.filter(({ name }) => !isAddressUnit(name));
  if (programs.length === 0) return none;
  const held = heldUnits(groupView.situation);
  const wanted = programs.length - held.length;
  if (view.state !== 'answers') return { text: '?' };
  const unitNames = new Set(programs.map((unit) => unit.name));
  const unitViews = view.units.filter((unit) => unitNames.has(unit.name));
  const waiting = unitViews.filter(isBehindGate).length;
  const running = unitViews.filter((unit) => unit.state === 'running' && !isBehindGate(unit)).length;
  const changing = unitViews.find((unit) => unit.state === 'starting' || unit.state === 'stopping');
  if (changing !== undefined) return { text: changing.state, tone: 'warn' };
  if (!isPrimary && waiting > 0 && running === 0) {
    const loading = unitViews.filter((unit) => isBehindGate(unit) && unit.gate === 'closed').length;
    return { text: loading === 0 ? `${waiting} waiting` : `${loading} loading` };
  }
  const isFailing = groupView.controllerRunning && isFailureRecorded(groupView.recorded);
  if (isPrimary && running > 0 && running === wanted && isFailing) return bad(`${running} started`);
  const text =
    running === 0 ? 'stopped' : running === wanted ? `${running} running` : `${running}/${wanted} run`;
  const isExpected = isPrimary ? running === wanted : running === 0;
  const heldNote = isPrimary && held.length > 0 ? `, ${held.length} held` : '';
  return isExpected ? { text: `${text}${heldNote}` } : bad(`${text}${heldNote}`);
}

function hostCell(groupView: GroupView, node: NodeObservation): Cell {
  const isUp =
    node.host.state === 'answers' || (node.host.state === 'none' && node.redis.state === 'answers');
  const fence = groupView.decision.status.powerFences?.find((one) => one.node === node.name);
  if (isUp && fence?.order !== undefined) return { text: 'power-off pending', tone: 'warn' };
  if (node.host.state === 'none') return none;
  if (node.host.state === 'answers')
    return isLocal(groupView, node.name) ? { text: 'local' } : leaseCell(node.host);
  return bad(node.host.state);
}

const isLocal = ({ situation }: GroupView, node: string): boolean =>
  situation.spec.nodes.some(({ name, local }) => name === node && local !== undefined);

/** The cell of a reachable host. `carryingOn`: its lease has run out, but it goes on because a replica is connected. */
function leaseCell(view: Extract<HostView, { state: 'answers' }>): Cell {
  if (view.lease?.state === 'carryingOn') return { text: 'up, lease not renewed', tone: 'warn' };
  return view.lease?.state === 'expired' ? bad('up, lease expired') : { text: 'up' };
}
