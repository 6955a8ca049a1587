import { z } from 'zod';
import { drainAnnotation, holdAnnotation } from '../../../../crd/annotations.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';

const requestSchema = z.looseObject({
  /** Entries that commands added to the annotation. */
  added: z.array(z.string()),
  /** Entries of the group's file that commands replaced or withdrew. */
  hidden: z.array(z.string()),
  /** About when (ms) it last changed. The newest copy counts. A withdrawal is kept, so no old copy revives it. */
  revision: z.number(),
});

export const overlaySchema = z.record(z.string(), requestSchema);

/**
 * The changes that commands such as `hold` and `drain` make to a group's annotations, by annotation name.
 * They are stored apart from the group's file. The value in force is the file's entries, minus `hidden`, plus
 * `added`. For example, if the file says "a, b" and commands withdraw a and add c, then `hidden` is [a],
 * `added` is [c], and "b, c" is in force.
 */
export type Overlay = Readonly<z.infer<typeof overlaySchema>>;

const isListAnnotation = (name: string): boolean => name === holdAnnotation || name === drainAnnotation;

function entriesOf(name: string, value = ''): string[] {
  const entries = isListAnnotation(name)
    ? value.split(',').map((entry) => entry.trim().replaceAll(/\s+/g, ' '))
    : [value];
  return entries.filter((entry) => entry !== '');
}

const entriesInFile = (group: FailoverGroup, name: string): string[] =>
  entriesOf(name, group.metadata.annotations?.[name]);
const without = (entries: readonly string[], others: readonly string[]): string[] =>
  entries.filter((entry) => !others.includes(entry));

/** Forgets hidden entries that have left the file. A new value there cancels a request, except a hold or a drain. */
export function rebase(overlay: Overlay, group: FailoverGroup): Overlay {
  const entries = Object.entries(overlay).map(([name, request]) => {
    const present = entriesInFile(group, name);
    const hidden = request.hidden.filter((entry) => present.includes(entry));
    const added = !isListAnnotation(name) && without(present, hidden).length > 0 ? [] : request.added;
    const isSame = hidden.length === request.hidden.length && added.length === request.added.length;
    return [name, isSame ? request : { ...request, added, hidden, revision: request.revision + 1 }];
  });
  return Object.fromEntries(entries);
}

export function applyOverlay(overlay: Overlay, group: FailoverGroup): FailoverGroup {
  if (Object.keys(overlay).length === 0) return group;
  const annotations = { ...group.metadata.annotations };
  for (const [name, { added, hidden }] of Object.entries(rebase(overlay, group))) {
    annotations[name] = [...new Set([...without(entriesInFile(group, name), hidden), ...added])].join(', ');
    if (annotations[name] === '') delete annotations[name];
  }
  return { ...group, metadata: { ...group.metadata, annotations } };
}

/** Returns an overlay that gives the annotation this value. An entry stays in `added` even if the file now has it. */
export function withValue(
  overlay: Overlay,
  group: FailoverGroup,
  [name, value]: readonly [string, string],
): Overlay {
  const [wanted, present] = [entriesOf(name, value), entriesInFile(group, name)];
  const { added: own = [], revision = 0 } = overlay[name] ?? {};
  const request = {
    added: without(wanted, without(present, own)),
    hidden: without(present, wanted),
    revision: Math.max(Date.now(), revision + 1_000),
  };
  return { ...overlay, [name]: request };
}

/** Withdrawn requests outside understudy.dev/, such as tasks, expire in an hour: their unique names would pile up. */
function isExpired([name, { added, hidden, revision }]: [string, Overlay[string]]): boolean {
  const isWithdrawn = added.length + hidden.length === 0;
  return isWithdrawn && !name.startsWith('understudy.dev/') && Date.now() - revision > 3_600_000;
}

export function mergeOverlays(overlays: readonly Overlay[]): Overlay {
  const entries = overlays.flatMap((overlay) => Object.entries(overlay));
  const newest = new Map(entries.sort(([, a], [, b]) => a.revision - b.revision));
  return Object.fromEntries([...newest].filter((entry) => !isExpired(entry)));
}
