import { newPasswordAnnotation, restoreAnnotation, rolloutAnnotation } from '../../../crd/annotations.ts';
import { annotate } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';

/** An expired request may stay in a file for years, and must have no effect. */
const request = (annotation: string, expired: string, says: RegExp): FieldPlan => ({
  field: `metadata.annotations.${annotation}`,
  valid: [
    { what: 'long ago', edit: annotate(annotation, () => expired) },
    { what: 'none', edit: annotate(annotation, () => '') },
  ],
  invalid: [
    {
      what: 'a word',
      edit: annotate(annotation, () => 'now'),
      at: `metadata.annotations["${annotation}"]`,
      says,
    },
  ],
});

export const requestPlans: readonly FieldPlan[] = [
  request(restoreAnnotation, '{"time":"2020-01-01T00:00:00Z","backup":"latest"}', /must be JSON/),
  request(rolloutAnnotation, '2020-01-01T00:00:00Z', /must be the time of the request/),
  request(
    newPasswordAnnotation,
    `sha256:${'0'.repeat(64)} 2020-01-01T00:00:00Z`,
    /must be "sha256:HASH TIME"/,
  ),
];
