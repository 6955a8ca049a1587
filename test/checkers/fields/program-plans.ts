import { put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';
import { secretPlans } from './secret-plans.ts';

/** The programs of this world have no heartbeats: that a document with one is taken, and what is refused, is tried here. */
const elsewhere = {
  test: 'test/controller/commands/cli/hung-program.test.ts',
  shows: 'a real program that hangs, and a real database that is away',
};
const place = 'units[0].heartbeat';
const query = 'SELECT 1';

const source = (
  [kind, leaf]: readonly [kind: string, leaf: string],
  good: readonly [string, string],
  [wrong, says]: readonly [string, RegExp],
): FieldPlan => {
  const more = kind === 'postgres' ? { connectionFrom: { env: 'URL' } } : {};
  const given = (value: string) => put(place, { [kind]: { ...more, [leaf]: value } });
  return {
    field: `units[].heartbeat.${kind}.${leaf}`,
    valid: good.map((value) => ({ what: value, edit: given(value) })),
    invalid: [{ what: `"${wrong}"`, edit: given(wrong), at: `${place}.${kind}.${leaf}`, says }],
    elsewhere,
  };
};

const wait = (leaf: string, least: number): FieldPlan => ({
  field: `units[].heartbeat.${leaf}`,
  valid: [30, 600].map((value) => ({
    what: String(value),
    edit: put(place, { file: { path: '/run/alive' }, [leaf]: value }),
  })),
  invalid: [
    {
      what: 'too little',
      edit: put(place, { file: { path: '/run/alive' }, [leaf]: least - 1 }),
      at: `${place}.${leaf}`,
      says: /must be at least/,
    },
  ],
  elsewhere,
});

const rehearsal = (
  field: string,
  [good, other]: readonly [unknown, unknown],
  [wrong, says]: readonly [unknown, RegExp],
): FieldPlan => ({
  field: `units[].${field}`,
  valid: [good, other].map((value) => ({ what: String(value), edit: put(`units[0].${field}`, value) })),
  invalid: [{ what: `${wrong}`, edit: put(`units[0].${field}`, wrong), at: `units[0].${field}`, says }],
  elsewhere: {
    test: 'test/controller/commands/cli/rehearse.test.ts',
    shows: 'real checks that pass and fail',
  },
});

/** How the programs show that they work, and could run elsewhere. */
export const programPlans: readonly FieldPlan[] = [
  rehearsal('check', ['bot-check.service', 'bot-try.service'], ['bot-check', /\.service/]),
  {
    ...rehearsal('standby', ['Warm', 'Cold'], ['Hot', /must be/]),
    elsewhere: {
      test: 'test/e2e/scenarios/cases/warm-programs.ts',
      shows: 'programs that wait on real hosts',
    },
  },
  rehearsal('checkEverySeconds', [60, 7_200], [5, /must be at least 60/]),
  {
    ...rehearsal(
      'sameFiles',
      [['/opt/bot/lock'], ['/opt/bot/lock', '/opt/bot/src']],
      ['/opt/bot', /must be a list/],
    ),
    field: 'units[].sameFiles[]',
  },
  ...secretPlans(`${place}.postgres.connectionFrom`, elsewhere, put(`${place}.postgres`, { query })).map(
    (plan) => ({ ...plan, field: plan.field.replace('units[0]', 'units[]') }),
  ),
  source(['postgres', 'query'], [query, 'SELECT 2'], ['', /must not be empty/]),
  source(['redis', 'key'], ['alive', 'bot:alive'], ['', /must not be empty/]),
  source(['file', 'path'], ['/run/alive', '/run/bot/alive'], ['alive', /absolute path/]),
  source(
    ['http', 'url'],
    ['http://127.0.0.1:8080/healthz', 'http://localhost/'],
    ['https://example.com/', /on the machine itself/],
  ),
  wait('staleAfterSeconds', 15),
  wait('startupSeconds', 0),
];
