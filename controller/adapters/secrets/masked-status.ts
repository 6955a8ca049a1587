import { mapStrings } from '../../../crd/mask.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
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

/** Masks the status that a pass records, with its notifications. Drops a write whose only news is a masked secret. */
export function withoutSecrets(
  decision: Decision,
  { status: recorded, wall }: Pick<Situation, 'status' | 'wall'>,
  masker: Masker = new Masker(),
): Decision {
  const [first, ...rest] = decision.actions;
  if (first?.kind !== 'record') return decision;
  const status = mapStrings(first.status, (text, field) => (prose.has(field) ? masker.mask(text) : text));
  if (status === first.status) return decision;
  return {
    ...decision,
    status,
    actions: isWorthWriting(recorded, status, wall) ? [{ ...first, status }, ...rest] : rest,
  };
}
