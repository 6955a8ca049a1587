/**
 * Decides whether a change of a Redis setting would cost keys, persistence or writes. `rules` has one rule per setting.
 */
import type { ServerView } from '../../facts/observation.ts';
import { canonical } from './redis-config.ts';

/** A server's usage. A replica counts with at least its primary's, which it gets in a failover. */
export interface Load {
  readonly usedBytes: number;
  readonly clients: number;
  /** `maxmemory`; 0: no limit. */
  readonly limitBytes: number;
  readonly isDiskFailing: boolean;
}

/**
 * What is lost: room for the data (`memory`), the RDB or AOF, writes, or a safety `margin` whose use no probe shows.
 */
type CostKind = 'memory' | 'persistence' | 'writes' | 'margin';

export interface Cost {
  readonly kind: CostKind;
  /** Completes "Redis would …". It has no figure, so that status stays the same between probes. */
  readonly effect: string;
}

/** Returns the cost of changing one setting, or false if it has none. Both values are normalised, and differ. */
type Rule = (from: string, to: string, load: Load) => Cost | false;

/**
 * This share of a limit counts as full, because memory and connections hover just below a limit that they have reached.
 */
const fullShare = 0.9;

export const isFull = (used: number, limit: number): boolean => limit > 0 && used >= limit * fullShare;
/** 0 means no limit. */
const isLowered = (from: string, to: string): boolean =>
  to !== '0' && (from === '0' || Number(to) < Number(from));

const noRoom: Cost = { kind: 'memory', effect: 'have no room for its data, and evict keys or refuse writes' };
const diskErrors: Cost = { kind: 'writes', effect: 'refuse writes, because its snapshots fail' };
const laterFsync: Cost = { kind: 'margin', effect: 'lose more writes in a power cut' };
const refusesLargeWrites: Rule = (from, to) =>
  isLowered(from, to) && { kind: 'margin', effect: 'refuse large writes that it accepts now' };
const evictsAsReplica: Rule = (_from, to, { usedBytes, limitBytes }) =>
  to === 'no' && isFull(usedBytes, limitBytes) && { kind: 'writes', effect: 'evict keys as a replica' };
const skipsShutdownSave: Rule = (from, to) =>
  (to.includes('nosave') || (/\bsave/.test(from) && !/\bsave/.test(to))) && {
    kind: 'margin',
    effect: 'skip the snapshot when it stops',
  };

/** Which keys a policy may evict: `allkeys`, `volatile` or `noeviction`. */
const scopeOf = (policy: string): string => policy.replace(/-.*/, '');

function savePoints(value: string): (readonly [seconds: number, changes: number])[] {
  return [...value.matchAll(/(\d+) (\d+)/g)].map(([, seconds, changes]) => [
    Number(seconds),
    Number(changes),
  ]);
}

const fsyncOrder: readonly string[] = ['no', 'everysec', 'always'];

const rules: ReadonlyMap<string, Rule> = new Map<string, Rule>(
  Object.entries({
    maxmemory: (from, to, { usedBytes }) => isLowered(from, to) && isFull(usedBytes, Number(to)) && noRoom,
    'maxmemory-policy': (from, to, { usedBytes, limitBytes }) => {
      if (scopeOf(from) === scopeOf(to) || !isFull(usedBytes, limitBytes)) return false;
      const evicts = from === 'noeviction' || scopeOf(to) === 'allkeys';
      const what = evicts ? 'evict keys that it keeps now' : 'refuse writes that it accepts now';
      return { kind: 'memory', effect: `${what}, because its memory is nearly full` };
    },
    // The backlog counts towards maxmemory.
    'repl-backlog-size': (from, to, { usedBytes, limitBytes }) =>
      Number(to) > Number(from) && isFull(usedBytes + Number(to) - Number(from), limitBytes) && noRoom,
    'replica-ignore-maxmemory': evictsAsReplica,
    'slave-ignore-maxmemory': evictsAsReplica,
    maxclients: (from, to, { clients }) =>
      isLowered(from, to) &&
      isFull(clients, Number(to)) && { kind: 'writes', effect: 'reject new connections' },
    // A percentage cannot be compared with bytes, so treat a change between the two as a reduction.
    'maxmemory-clients': (from, to) =>
      to !== '0' &&
      (from === '0' ||
        from.endsWith('%') !== to.endsWith('%') ||
        Number.parseInt(to, 10) < Number.parseInt(from, 10)) && {
        kind: 'margin',
        effect: 'disconnect clients that it serves now',
      },
    'proto-max-bulk-len': refusesLargeWrites,
    'client-query-buffer-limit': refusesLargeWrites,
    'stop-writes-on-bgsave-error': (_from, to, { isDiskFailing }) =>
      to === 'yes' && isDiskFailing && diskErrors,
    appendonly: (_from, to) => to === 'no' && { kind: 'persistence', effect: 'stop its append-only file' },
    save: (from, to, { isDiskFailing }) => {
      if (to === '') return { kind: 'persistence', effect: 'stop taking snapshots' };
      if (from === '') return isDiskFailing && diskErrors;
      const isCovered = ([seconds, changes]: readonly [number, number]): boolean =>
        savePoints(to).some((point) => point[0] <= seconds && point[1] <= changes);
      return !savePoints(from).every(isCovered) && { kind: 'margin', effect: 'take snapshots less often' };
    },
    appendfsync: (from, to) =>
      fsyncOrder.slice(0, Math.max(0, fsyncOrder.indexOf(from))).includes(to) && laterFsync,
    'no-appendfsync-on-rewrite': (_from, to) => to === 'yes' && laterFsync,
    'shutdown-on-sigterm': skipsShutdownSave,
    'shutdown-on-sigint': skipsShutdownSave,
  } satisfies Record<string, Rule>),
);

export const mayCost = (name: string): boolean => rules.has(name);

export function costOf(name: string, shown: string, wanted: string, load: Load): Cost | undefined {
  if (shown === wanted) return undefined;
  const [from, to] = [canonical(shown), canonical(wanted)];
  return (from !== to && rules.get(name)?.(from, to, load)) || undefined;
}

const countedBytes = (view: ServerView | undefined): number =>
  (view?.usedMemoryBytes ?? 0) - (view?.uncountedMemoryBytes ?? 0);

export const loadOf = (view: ServerView | undefined, primary: ServerView | undefined): Load => ({
  usedBytes: Math.max(countedBytes(view), countedBytes(primary)),
  clients: Math.max(view?.clients ?? 0, primary?.clients ?? 0),
  limitBytes: view?.maxMemoryBytes ?? 0,
  isDiskFailing: view?.diskFailing === true,
});
