/** Lines in a host's journal that only the node script can cause. */
const traces = {
  /** The key of this user can run nothing but the script. */
  logins: /Accepted publickey for understudy /g,
  /** The units' guards let them start only with the script's permit. */
  programStarts: /Started \w+-bot\.service/g,
  watchdogStarts: /Started understudy-lease-chaos\.service/g,
  watchdogStops: /Stopped .*: this node's lease has expired/g,
} as const;

export type NodeScriptCounts = Readonly<Record<keyof typeof traces, number>>;

export function nodeScriptCounts(journal: string): NodeScriptCounts {
  const counts = Object.entries(traces).map(([name, trace]) => [name, journal.match(trace)?.length ?? 0]);
  return Object.fromEntries(counts);
}

/** A lab run must have used each part of the script. Runs on local hosts have no counts. */
export function nodeScriptProblems(counts: NodeScriptCounts | undefined): string[] {
  const unused = Object.entries(counts ?? {}).filter(([, count]) => count === 0);
  return unused.map(([name]) => `the hosts' journals show no ${name} of the node script`);
}
