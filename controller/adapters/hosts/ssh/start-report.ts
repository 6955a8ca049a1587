/** Parses the role in which a host will next start Redis, and its journal, which shows what data Redis loaded. */
import type { HostView } from '../../../../reconcilers/facts/observation.ts';
import type { Journal } from '../../../../reconcilers/lineage/journal.ts';

export function assignmentIn(text = ''): Extract<HostView, { state: 'answers' }>['assignment'] {
  const [, role, epoch] = /^(\w+) (\d{1,15})$/.exec(text) ?? [];
  return role === 'primary' || role === 'standby' ? { role, epoch: Number(epoch) } : undefined;
}

/** Parses the journal. Each entry builds on the previous one, so a damaged entry is dropped with all earlier ones. */
export function journalIn(text: string | undefined): Journal | undefined {
  const entries = text?.split(',').map(parseEntry);
  return entries?.slice(entries.lastIndexOf(undefined) + 1).filter((entry) => entry !== undefined);
}

const id = '[0-9a-f]{40}';
const place = `${id} \\d{1,15}`;
const state = `${place} (primary|replica) (clean|unclean)`;
const entryShape = new RegExp(
  `^(start ${state} ${id}( ${place}| aof \\d{1,15})?|stop ${state}|promotion ${place} ${id})$`,
);

/** Parses a start, stop or promotion (deploy/node/start/journal.sh). `header` is the position in the loaded RDB. */
function parseEntry(line: string): Journal[number] | undefined {
  if (!entryShape.test(line)) return undefined;
  const [event, replicationId = '', offset, ...rest] = line.split(' ');
  const position = { replicationId, offset: Number(offset) };
  if (event === 'promotion') return { event, ...position, previousReplicationId: rest[0] ?? '' };
  const [role, ending, runId = '', headerId, headerOffset] = rest;
  const common = {
    ...position,
    role: role === 'primary' ? role : 'replica',
    isClean: ending === 'clean',
  } as const;
  if (event === 'stop') return { event, ...common };
  if (headerId === 'aof') return { event: 'start', ...common, runId, aofBytes: Number(headerOffset) };
  const header = headerId !== undefined && {
    header: { replicationId: headerId, offset: Number(headerOffset) },
  };
  return { event: 'start', ...common, runId, ...header };
}
