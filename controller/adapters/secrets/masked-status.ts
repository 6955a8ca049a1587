import { mapStrings } from '../../../crd/mask.ts';
import { excerpt } from '../../../reconcilers/facts/outside-text.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { opensToWrites } from '../../../reconcilers/plan/settings/write-fence.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import { Masker } from '../../ports/secret.ts';

/** The fields of status that only people read. The next pass depends on the others, so they are never changed. */
const prose: ReadonlySet<string> = new Set([
  'message',
  'fact',
  'why',
  // Elsewhere than in a finding, a step is one of our own words, which masking leaves alone.
  'step',
  'more',
  'refusedSetting',
  'problem',
  'failure',
  'powerOnFailure',
  'clientProblem',
  'detail',
  'title',
  'text',
]);
/** The arguments of printed commands. They are masked too, but a command that was cut could do harm. */
const commands: ReadonlySet<string> = new Set(['args', 'andThen']);

/** No message of ours is this long, unless it quotes an unusually long reply or name. */
const maxProseLength = 8_000;

/** Masks before it shortens, so that no part of a secret is left. PostgreSQL rejects a status with a NUL. */
function storedText(text: string, field: string, masker: Masker): string {
  if (prose.has(field)) return excerpt(masker.mask(text), maxProseLength).replaceAll('\0', '\ufffd');
  return commands.has(field) ? masker.mask(text) : text;
}

/**
 * Masks secrets in the status that a pass is about to record, and limits the length of its texts. Drops the write if
 * the result has nothing new.
 */
export function withoutSecrets(
  decision: Decision,
  { status: recorded, wall }: Pick<Situation, 'status' | 'wall'>,
  masker: Masker = new Masker(),
): Decision {
  const record = decision.actions.find((action) => action.kind === 'record');
  if (record === undefined) return decision;
  const status = mapStrings(record.status, (text, field) => storedText(text, field, masker));
  if (status === record.status) return decision;
  // Lifting a write fence may need the write as proof that this controller still leads.
  const isWriteNeeded = decision.actions.some(opensToWrites) || isWorthWriting(recorded, status, wall);
  const masked = isWriteNeeded ? [{ ...record, status }] : [];
  return { ...decision, status, actions: decision.actions.flatMap((one) => (one === record ? masked : one)) };
}
