import { put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';

const entry = (fields: object) => put('acknowledge', [{ reason: 'NoPersistence', ...fields }]);

export const acknowledgePlans: readonly FieldPlan[] = [
  {
    field: 'acknowledge[].reason',
    valid: ['NoPersistence', 'FailoverIsManual'].map((reason) => ({ what: reason, edit: entry({ reason }) })),
    invalid: [
      {
        what: 'a wildcard',
        edit: entry({ reason: '*' }),
        at: 'acknowledge[0].reason',
        says: /must be a reason/,
      },
    ],
  },
  {
    field: 'acknowledge[].subject',
    valid: ['a', 'b/maxmemory'].map((subject) => ({ what: subject, edit: entry({ subject }) })),
    invalid: [
      { what: 'a list', edit: entry({ subject: ['a'] }), at: 'acknowledge[0].subject', says: /must be/ },
    ],
  },
];
