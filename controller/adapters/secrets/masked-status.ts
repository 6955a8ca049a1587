import { mapStrings } from '../../../crd/mask.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { opensToWrites } from '../../../reconcilers/plan/settings/write-fence.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import { Masker } from '../../ports/secret.ts';

/** The fields of status that only people read. The next pass depends on the others, so they are never changed. */
const prose: ReadonlySet<string> = new Set([
  'message',
  'problem',
  'failure',
  'powerOnFailure',
  'clientProblem',
  'detail',
  'title',
  'text',
  'args',
  'andThen',
]);

/** Masks secrets in the status that a pass is about to record. Drops the write if the masked status has nothing new. */
export function withoutSecrets(
  decision: Decision,
  { status: recorded, wall }: Pick<Situation, 'status' | 'wall'>,
  masker: Masker = new Masker(),
): Decision {
  const record = decision.actions.find((action) => action.kind === 'record');
  if (record === undefined) return decision;
  const status = mapStrings(record.status, (text, field) => (prose.has(field) ? masker.mask(text) : text));
  if (status === record.status) return decision;
  // Lifting a write fence may need the write as proof that this controller still leads.
  const isWriteNeeded = decision.actions.some(opensToWrites) || isWorthWriting(recorded, status, wall);
  const masked = isWriteNeeded ? [{ ...record, status }] : [];
  return { ...decision, status, actions: decision.actions.flatMap((one) => (one === record ? masked : one)) };
}
