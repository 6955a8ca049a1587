import type { TransitionRecord } from '../../../crd/status.ts';
import type { ChaosLedger } from '../excuses/ledger.ts';
import type { ChaosExcuse } from '../excuses/table.ts';
import { isPlanned } from './attribution.ts';
import type { Fault } from './fault-plan.ts';
import type { History, PastFault } from './history.ts';
import type { Both } from './spells.ts';
import type { Timeline } from './timeline.ts';
import type { WriteRecord } from './write-log.ts';

/**
 * How long (ms) a node may accept writes beside the primary while a working controller can see and reach it. That is the time
 * for a probe and the demotion. If the node cannot be reached, its own min-replicas-to-write ends it as well
 * (min-replicas-max-lag of 3 s, and a second for Redis's cron). In runs of 10 minutes it took 0.2 to 1.6 s, and 4.1 s for a
 * node that was promoted by hand while the controller was down and then frozen for 3.5 s.
 */
const unexcusedMs = 5_000;
/** Time (ms) for the controller to probe, reconnect or restart after such a fault. */
const recoveryMs = 2_000;

/** While one of these lasts, the controller cannot see that node, or reach it, or do anything at all. */
const hiding: ReadonlySet<Fault['kind']> = new Set([
  'controller killed',
  'controller killed in mid-move',
  'controller frozen',
  'paused',
  'redis hangs',
  'cut from the controller',
  'cut from all',
  'slow network',
  'blocked by a script',
  'blocked by a command',
  'two controllers',
  'controller rebuilt without its status',
  'controller killed, its orders late',
]);

/** After these faults a replica may come back as a primary, because its new role was not in its config file yet. */
const awakening: ReadonlySet<Fault['kind']> = new Set([
  'promoted by hand',
  'redis killed',
  'redis stopped',
  'power loss',
  'primary dies alone',
  'redis loads slowly',
  'standby maintenance',
]);

/** By these a planned move is asked for. */
const asking: ReadonlySet<Fault['kind']> = new Set([
  'switchover',
  'failback',
  'bots deaf, then a switchover',
  'controller killed in mid-move',
  'controller killed, its orders late',
]);

interface Spell {
  readonly node: string;
  readonly from: number;
  to: number;
  writes: number;
}

/** A node that accepted no write for this long (ms) has stopped accepting them. */
const pauseMs = 1_000;

/** When nodes accepted writes while another node was primary, whether or not those writes were lost. */
function spellsBeside(acked: readonly WriteRecord[], timeline: Timeline): Spell[] {
  const spells: Spell[] = [];
  const open = new Map<string, Spell>();
  for (const { node, sent, answered } of acked) {
    if (timeline.leads(node, sent, answered)) continue;
    const spell = open.get(node);
    if (spell !== undefined && answered - spell.to <= pauseMs) {
      spell.to = answered;
      spell.writes += 1;
      continue;
    }
    const next = { node, from: answered, to: answered, writes: 1 };
    open.set(node, next);
    spells.push(next);
  }
  return spells;
}

/** How long nodes took writes beside the primary, and what is wrong with that. */
interface Beside {
  readonly longestMs: number;
  readonly problems: readonly string[];
}

export function judgeBeside(
  history: History,
  timeline: Timeline,
  both: readonly Both[],
  ledger: ChaosLedger,
): Beside {
  const { faults } = history;
  const spells = spellsBeside(history.acked, timeline);
  const longestMs = spells.reduce((longest, { from, to }) => Math.max(longest, to - from), 0);
  for (const spell of spells) {
    const cause = causeOf(spell, history);
    if (cause !== undefined && !lastsTooLong(spell, faults)) excuse(spell, cause, ledger);
  }
  // Within a change of primary, both nodes count as the primary, so neither has a spell.
  for (const span of both) {
    const isCounted = spells.some(({ from, to }) => from <= span.to && to >= span.from);
    if (!isCounted && !lastsTooLong(span, faults)) excuse(span, 'former-primary', ledger);
  }
  const problems = [
    ...both
      .filter((spell) => lastsTooLong(spell, faults))
      .map(
        ({ nodes, from, to }) =>
          `two nodes took writes at the same time for ${Math.round(to - from)} ms (${nodes.join(' and ')}), and no fault kept the controller from ending that`,
      ),
    ...spells
      .filter((spell) => lastsTooLong(spell, faults))
      .map(
        ({ node, from, to, writes }) =>
          `${node} took ${writes} writes beside the primary for ${Math.round(to - from)} ms, and no fault kept the controller from ending that`,
      ),
    ...spells
      .filter((spell) => causeOf(spell, history) === undefined)
      .map(
        ({ node, writes }) =>
          `${node} took ${writes} writes beside the primary after a planned move had demoted it, and nothing had made it a primary again`,
      ),
  ];
  return { longestMs, problems };
}

function excuse({ from, to }: { from: number; to: number }, cause: ChaosExcuse, ledger: ChaosLedger): void {
  ledger.excuse(to - from > unexcusedMs ? 'second-primary-out-of-reach' : cause, String(from));
}

function lastsTooLong({ from, to }: { from: number; to: number }, faults: readonly PastFault[]): boolean {
  const hidden = faults
    .filter(({ kind }) => hiding.has(kind))
    .map((fault) => ({ from: Math.max(from, fault.from), to: Math.min(to, fault.to + recoveryMs) }))
    .filter((span) => span.from < span.to)
    .sort((one, other) => one.from - other.from);
  let hiddenMs = 0;
  let until = from;
  for (const span of hidden) {
    hiddenMs += Math.max(0, span.to - Math.max(span.from, until));
    until = Math.max(until, span.to);
  }
  return to - from - hiddenMs > unexcusedMs;
}

/**
 * Why that node was a primary. A failover does not wait for the old primary's consent; a planned move has it demoted before
 * another leads, so something must have made it a primary again.
 */
function causeOf(
  { node, from }: Spell,
  { transitions, faults, wallOffsetMs }: History,
): ChaosExcuse | undefined {
  const began = (record: TransitionRecord): number => Date.parse(record.startTime) - wallOffsetMs;
  const demoted = transitions.findLast((record) => record.from === node && began(record) <= from);
  const since = demoted === undefined ? Number.NEGATIVE_INFINITY : began(demoted);
  const meanwhile = faults.filter((fault) => fault.from <= from && fault.to >= since);
  const awakened = meanwhile.findLast((fault) => fault.node === node && awakening.has(fault.kind));
  if (awakened !== undefined)
    return awakened.kind === 'promoted by hand' ? 'manual-promotion' : 'restarted-primary';
  if (demoted !== undefined && !isPlanned(demoted.kind)) return 'former-primary';
  // A change to this node was begun and cancelled, which leaves no record. The next record shows who was primary.
  const next = transitions.find((record) => began(record) > from);
  if (next?.from === node) return 'cancelled-change';
  // Or the old node became primary again, since the new one had lost its role.
  const isTakenUp = next?.kind === 'Adoption' && next.from === undefined && next.to !== node;
  return isTakenUp && meanwhile.some(({ kind }) => asking.has(kind)) ? 'cancelled-change' : undefined;
}
