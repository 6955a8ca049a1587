import { drillAnnotation } from '../../../crd/annotations.ts';
import { annotate, put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';

/** A day that does not come while these tests run. */
const rare = { schedule: '0 0 29 2 *', timeZone: 'Europe/Berlin', kind: 'switchover', maxSeconds: 60 };

/** A field of spec.drill, which is only there as a whole. */
const drill = (
  name: keyof typeof rare,
  taken: unknown,
  refused: readonly (readonly [unknown, RegExp])[],
): FieldPlan => ({
  field: `drill.${name}`,
  valid: [
    { what: String(taken), edit: put('drill', { ...rare, [name]: taken }) },
    { what: String(rare[name]), edit: put('drill', rare) },
  ],
  invalid: refused.map(([value, says]) => ({
    what: JSON.stringify(value),
    edit: put('drill', { ...rare, [name]: value }),
    at: `drill.${name}`,
    says,
  })),
});

export const drillPlans: readonly FieldPlan[] = [
  drill('schedule', '0 6 29 2 *', [
    ['61 * * * *', /must be minute, hour, day/],
    ['0 0 31 2 *', /never comes/],
    ['@reboot', /must be minute/],
  ]),
  drill('timeZone', 'UTC', [['Europe/Berln', /must be a time zone/]]),
  drill('kind', 'kill-redis', [['kill-all', /must be/]]),
  drill('maxSeconds', 300, [[5, /at least 30/]]),
  {
    field: `metadata.annotations.${drillAnnotation}`,
    valid: [
      { what: 'long ago', edit: annotate(drillAnnotation, () => 'switchover 2020-01-01T00:00:00Z') },
      { what: 'none', edit: annotate(drillAnnotation, () => '') },
    ],
    invalid: [
      {
        what: 'without a time',
        edit: annotate(drillAnnotation, () => 'switchover'),
        at: `metadata.annotations["${drillAnnotation}"]`,
        says: /must be a drill and when it was asked for/,
      },
    ],
  },
];
