import type { RepairKind, RepairRecord } from '../../../crd/spec/repair-spec.ts';
import type { Notice } from '../../../crd/status/notice-status.ts';

type RepairText = Pick<Notice, 'title' | 'text'>;

const texts: Readonly<Partial<Record<string, (repair: RepairRecord) => RepairText>>> = {
  crashedRedis: ({ node }) => ({
    title: `The crashed Redis on ${node} is started again`,
    text: 'Look for the cause in its log and in the journal there.',
  }),
  pausedWrites: ({ node }) => ({
    title: `Writes on ${node} were left paused`,
    text: 'The controller resumes them.',
  }),
  outdatedPrograms: ({ node, name }) => ({
    title: `${name} waits on ${node} with old code`,
    text: 'The controller restarts it, so that the next switchover runs the current code.',
  }),
  failedSaves: ({ node }) => ({
    title: `Redis on ${node} could not save its data`,
    text: 'The controller runs BGSAVE there, or BGREWRITEAOF after a failed write to the AOF, until one succeeds.',
  }),
  failedResyncs: ({ node }) => ({
    title: `A full resync from ${node} failed repeatedly`,
    text: 'The controller raises client-output-buffer-limit there until the replica is in sync.',
  }),
  incompleteData: ({ node }) => ({
    title: `${node} may lack writes of its primary`,
    text: 'The controller forces a full resync.',
  }),
  failedChecks: ({ node, name }) => ({
    title: `${name} failed on ${node}`,
    text: 'The controller runs it again, up to four times.',
  }),
  failedBackups: () => ({
    title: 'The scheduled backup failed',
    text: 'The controller repeats it, up to four times.',
  }),
} satisfies Partial<Record<RepairKind, (repair: RepairRecord) => RepairText>>;

/** Describes an automatic repair (`spec.repair`): `title` says what was wrong, and `text` what the controller does. */
export function repairText(repair: RepairRecord): RepairText {
  const { kind, node } = repair;
  const { title, text } = texts[kind]?.(repair) ?? {
    title: `${node} needs a repair`,
    text: 'The controller makes it.',
  };
  return { title, text: `${text} To turn such repairs off, set spec.repair.${kind} to false.` };
}
