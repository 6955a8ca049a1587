import type { TransitionRecord } from '../../../crd/status.ts';

/** Who answered for the clients' address, as a machine in their network saw it. */
export interface AddressRecord {
  readonly ip: string;
  /** In order; `atMs` is when the network was asked. Two hosts that answered one question have the same time. */
  readonly answers: readonly { readonly atMs: number; readonly node: string }[];
  /** The end of the recording, by the same clock (`Date.now()`). */
  readonly untilMs: number;
}

/** A time in which two hosts answered each question. */
interface Doubt {
  readonly nodes: string;
  readonly fromMs: number;
  toMs: number;
}

/** A host that has not answered for longer than this does not have the address. */
const staleMs = 500;

/** Every time in which two hosts had the address: from the first question that both answered to the next that not both did. */
function doubtsOf({ answers }: AddressRecord): Doubt[] {
  const doubts: Doubt[] = [];
  let nodesBefore = '';
  for (const [atMs, given] of Map.groupBy(answers, (answer) => answer.atMs)) {
    const doubt = doubts.at(-1);
    if (doubt !== undefined && nodesBefore === doubt.nodes) doubt.toMs = atMs;
    const names = [...new Set(given.map(({ node }) => node))].sort();
    const nodes = names.join(' and ');
    if (names.length > 1 && nodes !== nodesBefore) doubts.push({ nodes, fromMs: atMs, toMs: atMs });
    nodesBefore = nodes;
  }
  return doubts;
}

/** The longest time in which two hosts had the address. In a planned move both have it for a moment. */
export const addressOverlapMs = (record: AddressRecord): number =>
  Math.max(0, ...doubtsOf(record).map(({ fromMs, toMs }) => toMs - fromMs));

/** Only the primary's host may have the address in the end, and no two hosts at once after a failure. */
export function addressProblems(
  record: AddressRecord,
  primary: string,
  changes: readonly TransitionRecord[],
): string[] {
  const { ip, answers, untilMs } = record;
  const last = new Set(answers.filter(({ atMs }) => atMs > untilMs - staleMs).map(({ node }) => node));
  const lastly = [...last].join(' and ') || 'no host';
  return [
    ...doubtsOf(record)
      .filter(({ toMs }) => isAfterFailover(changes, toMs))
      .map(
        ({ nodes, fromMs, toMs }) =>
          `${nodes} both had ${ip} for ${toMs - fromMs} ms after a failover, from ${new Date(fromMs).toISOString()}`,
      ),
    ...(lastly === primary ? [] : [`${ip} ends on ${lastly} instead of ${primary}`]),
  ];
}

/** Whether the last change of primary that had begun by then was a failover. */
function isAfterFailover(changes: readonly TransitionRecord[], atMs: number): boolean {
  const begun = changes.filter(({ startTime }) => Date.parse(startTime) <= atMs);
  const last = begun.toSorted((one, other) => Date.parse(other.startTime) - Date.parse(one.startTime))[0];
  return last?.kind === 'Failover';
}
