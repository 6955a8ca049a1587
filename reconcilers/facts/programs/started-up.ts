import type { GroupFacts, NodeFacts } from '../group-facts.ts';

/** Identifies the unit's current process on the node, if that has written a heartbeat. Its startup time is then over. */
export function startedUpProcess(
  { memory, status }: Pick<GroupFacts, 'memory' | 'status'>,
  { host, memory: { unitRuns } }: NodeFacts,
  unit: string,
): string | undefined {
  const run = unitRuns?.[unit];
  if (host.state !== 'answers' || run?.life === undefined || run.isGated === true) return undefined;
  const id = `${host.bootId}/${run.life}`;
  const isRecorded = status.heartbeats?.some(({ name, writer }) => name === unit && writer === id) === true;
  return isRecorded || (memory.heartbeats?.[unit]?.writtenAfter ?? 0) > run.upSince ? id : undefined;
}
