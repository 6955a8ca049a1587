import { closedAtStart, closedToWrites } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { HostView } from '../../../reconcilers/facts/observation.ts';
import type { Journal } from '../../../reconcilers/lineage/journal.ts';
import { type Data, reportedOffset } from './history.ts';
import type { Linked } from './sim-guard.ts';

/** The start hook (deploy/node/start). The server's saved role, config and guard are its start record. */
export interface SimHook {
  journal: Journal;
  /** That of the controller's last save. */
  epoch?: number;
  /** The files that the last clean stop left. */
  cleanFiles?: Data | undefined;
}

/** What the hook knows of its Redis. */
interface Server extends Linked {
  readonly hook: SimHook | undefined;
  readonly process: string;
  /** The hook needs a new connection for each question. */
  readonly isFull: boolean;
  readonly role: 'primary' | 'replica';
  readonly data: Data;
  readonly snapshot: Data;
  readonly former: { readonly id: string } | undefined;
  readonly config: Record<string, string>;
  readonly savedConfig: Record<string, string>;
  savedRole: { role: 'primary' | 'replica'; of: string | undefined };
  readonly askedAt: number;
  readonly runsSince: number;
}

const fence = 'min-replicas-to-write';
const longestJournal = 8;
/** How long (ms) the node leaves a closed primary to a controller. */
const controllerWaitMs = 3_000;

const at = (data: Data) => ({ replicationId: data.segment.id, offset: reportedOffset(data) });
const isReplaced = ({ savedConfig }: Server): boolean => savedConfig[fence] === closedToWrites[fence];

function note({ hook }: Server, entry: Journal[number]): void {
  if (hook !== undefined) hook.journal = [...hook.journal, entry].slice(-longestJournal);
}

/** What a save stores. The fence of a closed start is not among it. */
export function configToSave({
  config,
  savedConfig,
}: Pick<Server, 'config' | 'savedConfig'>): Record<string, string> {
  const isFromStart = config[fence] === closedAtStart[fence];
  return { ...config, ...(isFromStart && { [fence]: savedConfig[fence] ?? '0' }) };
}

export function noteAssignment({ hook }: Server, epoch: number): void {
  if (hook !== undefined) hook.epoch = epoch;
}

export function assignStandby(server: Server, epoch: number): void {
  noteAssignment(server, epoch);
  if (server.savedRole.role === 'primary') Object.assign(server.savedConfig, closedToWrites);
}

export function beforeCleanStop(server: Server): void {
  if (server.hook === undefined || server.process !== 'running' || server.isFull) return;
  server.hook.cleanFiles = server.data;
  note(server, { event: 'stop', role: server.role, isClean: true, ...at(server.data) });
}

export function afterStart(server: Server, rdb: Data | undefined): void {
  const { hook, role, name, incarnation } = server;
  if (hook === undefined) return;
  const isClean = hook.cleanFiles === server.snapshot;
  hook.cleanFiles = undefined;
  if (role === 'primary' && (server.guard?.isOn === true || isReplaced(server)))
    Object.assign(server.config, closedAtStart);
  const start = { runId: `${name}#${incarnation}`, role, isClean, ...(rdb && { header: at(rdb) }) };
  note(server, { event: 'start', ...start, ...at(server.data) });
}

/** What `take-over` leaves on the node, after its promotion. */
export function afterTakeOver(server: Server): void {
  server.savedRole = { role: 'primary', of: undefined };
  note(server, { event: 'promotion', previousReplicationId: server.former?.id ?? '', ...at(server.data) });
}

export function openWithoutController(server: Server, seesPrimary: () => boolean, now: number): void {
  if (server.config[fence] !== closedAtStart[fence] || server.process !== 'running' || server.isFull) return;
  if (now - Math.max(server.askedAt, server.runsSince) < controllerWaitMs) return;
  if (!isReplaced(server) && !seesPrimary())
    server.config[fence] = server.savedConfig[fence] === '0' ? '0' : '1';
}

type HookView = Pick<Extract<HostView, { state: 'answers' }>, 'assignment' | 'journal'>;

export function hookView(server: Server): HookView {
  if (server.hook === undefined) return {};
  const role = server.savedRole.role === 'replica' || isReplaced(server) ? 'standby' : 'primary';
  return { assignment: { role, epoch: server.hook.epoch ?? 0 }, journal: server.hook.journal };
}
