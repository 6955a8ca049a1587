import { put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';

/** Always open, so that a move in these tests does not depend on the hour. */
const always = { from: '00:00', to: '24:00' };

/** A field of both windows, each of which is only there as a whole. */
const window = (
  name: string,
  taken: readonly unknown[],
  refused: readonly (readonly [value: unknown, says: RegExp, index?: string])[],
): FieldPlan[] =>
  ['switchover.window', 'failback.window'].map((path) => ({
    field: `${path}.${name}${Array.isArray(taken[0]) ? '[]' : ''}`,
    valid: taken.map((value) => ({
      what: String(value),
      edit: put(path, { ...always, [name]: value }),
    })),
    invalid: refused.map(([value, says, index = '']) => ({
      what: JSON.stringify(value),
      edit: put(path, { ...always, [name]: value }),
      at: `${path}.${name}${index}`,
      says,
    })),
  }));

export const windowPlans: readonly FieldPlan[] = [
  window(
    'days',
    [
      ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'],
      ['Sun', 'Sat', 'Fri', 'Thu', 'Wed', 'Tue', 'Mon'],
    ],
    [
      [[], /at least 1|empty/],
      [['Caturday'], /must be/, '[0]'],
    ],
  ),
  window('from', ['00:00', '00:01'], [['6:30', /must be a time.*"6:30"/]]),
  window(
    'to',
    ['24:00', '23:59'],
    [
      ['25:00', /must be a time/],
      ['00:00', /must differ/],
    ],
  ),
  window(
    'timeZone',
    ['America/New_York', 'UTC'],
    [
      ['Europe/Berln', /must be a time zone/],
      ['', /at least 1|empty/],
    ],
  ),
].flat();
