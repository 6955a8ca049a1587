import { setTimeout as delay } from 'node:timers/promises';
import type { CheckView } from '../../reconcilers/facts/observation.ts';
import { questionOf } from '../loop/watches/program-watch.ts';
import type { GroupAccess } from '../ports/group-access.ts';
import type { GroupNode } from '../ports/group-nodes.ts';
import type { HostPort, RehearsalQuestion, Rehearsed } from '../ports/host.ts';
import { withNodes } from './connect-nodes.ts';

const commandTimeoutMs = 500;
const askAgainMs = 500;

/** How the checks ended on one standby; a text: why they could not be run. */
export interface Result {
  readonly node: string;
  readonly checks: readonly CheckView[];
  readonly files?: Rehearsed['files'];
  readonly problem?: string;
}

export interface Rehearsal {
  readonly results: readonly Result[];
  /** The primary's files, which the standbys must match. */
  readonly model: Result | undefined;
}

/** Runs the checks of all programs on every standby, for at most `seconds`. */
export async function rehearseStandbys(access: GroupAccess, seconds: number): Promise<Rehearsal> {
  const { status } = await access.record();
  const run = async (nodes: readonly GroupNode[]): Promise<Rehearsal> => {
    const standbys = nodes.filter(({ name }) => name !== status.currentPrimary);
    const deadline = performance.now() + seconds * 1000;
    const { epoch = 0 } = status;
    const results = await Promise.all(standbys.map((node) => rehearse(access, node, { epoch, deadline })));
    const primary = nodes.find(({ name }) => name === status.currentPrimary);
    const asked = { ...questionOf(access.group.spec), checks: [] };
    const model = primary === undefined ? undefined : await filesOn(primary.name, primary.host, asked);
    return { results, model };
  };
  return withNodes(access, run, { status, commandTimeoutMs });
}

async function rehearse(
  { group }: GroupAccess,
  { name: node, host }: GroupNode,
  { epoch, deadline }: { readonly epoch: number; readonly deadline: number },
): Promise<Result> {
  const asked = questionOf(group.spec);
  if (asked.checks.length === 0) return filesOn(node, host, asked);
  const begun = await host?.runChecks(asked.checks, epoch);
  if (begun?.kind !== 'done')
    return { node, checks: [], problem: begun?.message ?? 'its host cannot be reached.' };
  for (;;) {
    await delay(askAgainMs);
    const reply = await host?.rehearsal?.(asked);
    if (reply?.kind === 'refused') return { node, checks: [], problem: reply.message };
    const checks = reply?.kind === 'done' ? reply.value.checks : [];
    const isOver = checks.length > 0 && checks.every(({ state }) => state !== 'running');
    if (isOver) return { node, checks, files: reply?.kind === 'done' ? reply.value.files : {} };
    if (performance.now() >= deadline)
      return { node, checks, problem: 'the checks have not ended yet (--timeout).' };
  }
}

async function filesOn(node: string, host: HostPort | undefined, asked: RehearsalQuestion): Promise<Result> {
  if (asked.files.length === 0) return { node, checks: [] };
  const reply = await host?.rehearsal?.(asked);
  if (reply?.kind === 'done') return { node, checks: [], files: reply.value.files };
  return { node, checks: [], problem: reply?.message ?? 'its host cannot be reached.' };
}
