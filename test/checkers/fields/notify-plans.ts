import type { SinkKind } from '../../../crd/spec/notify-spec.ts';
import {
  serviceNames,
  serviceSchemas,
  settingsOf,
} from '../../controller/adapters/notify/service-schemas.ts';
import { put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';
import { secretPlans } from './secret-plans.ts';

/** The simulated world has no sinks. Notifications are tested with real and fake services. */
const elsewhere = {
  test: 'test/controller/adapters/notify/services.test.ts',
  shows: 'what each service gets',
};

const from = { env: 'URL' };
/** One valid sink of each kind. */
const whole: Readonly<Record<string, object>> = {
  ...Object.fromEntries(serviceNames.map((name) => [name, settingsOf(name)])),
  email: { smtpFrom: from, to: ['ops@example.org'] },
  postgres: { connectionFrom: from, statement: 'UPDATE t SET s = $role WHERE u = $unit' },
  ping: { urlFrom: from },
};

const secret = (kind: SinkKind, field: string): FieldPlan[] =>
  secretPlans(`notify[0].${kind}.${field}`, elsewhere, put('notify', [{ [kind]: whole[kind] }])).map(
    (plan) => ({
      ...plan,
      field: plan.field.replace('[0]', '[]'),
    }),
  );

/** A field of one kind of sink, or of every sink. */
function plain(
  [kind, field]: readonly [kind: SinkKind, field: string],
  good: readonly unknown[],
  [wrong, says]: readonly [value: unknown, says: RegExp],
  place: 'inside' | 'beside' = 'inside',
): FieldPlan {
  const given = (value: unknown) =>
    put('notify', [
      place === 'inside'
        ? { [kind]: { ...whole[kind], [field]: value } }
        : { [kind]: whole[kind], [field]: value },
    ]);
  const path = place === 'inside' ? `${kind}.${field}` : field;
  const isList = Array.isArray(good[0]);
  return {
    field: `notify[].${path}${isList ? '[]' : ''}`,
    valid: good.map((value) => ({ what: JSON.stringify(value), edit: given(value) })),
    invalid: [{ what: JSON.stringify(wrong), edit: given(wrong), at: `notify[0].${path}`, says }],
    elsewhere,
  };
}

const kinds = [['PrimaryChanged'], ['ActionNeeded', 'ProgramTrouble']];

export const notifyPlans: readonly FieldPlan[] = [
  plain(['slack', 'name'], ['phone', 'night'], ['My Phone', /lower-case/], 'beside'),
  plain(['slack', 'on'], kinds, ['PrimaryChanged', /must be a list/], 'beside'),
  plain(['slack', 'true'], kinds, ['PrimaryChanged', /must be a list/], 'beside'),
  plain(['slack', 'afterSeconds'], [0, 600], [-1, /at least 0/], 'beside'),
  plain(['slack', 'remind'], [true, false], ['daily', /true or false/], 'beside'),
  ...serviceNames.flatMap((name) => {
    const { secrets, fields = {} } = serviceSchemas[name];
    return [
      ...Object.keys(secrets).flatMap((field) => secret(name, field)),
      ...Object.entries(fields).map(([field, [one, other, wrong]]) =>
        plain([name, field], [one, other], wrong),
      ),
    ];
  }),
  ...secret('email', 'smtpFrom'),
  plain(['email', 'to'], [['a@example.org'], ['a@example.org', 'b@example.org']], ['a@b', /must be a list/]),
  plain(['email', 'from'], ['a@example.org', 'b@example.org'], ['me', /must be an e-mail address/]),
  ...secret('postgres', 'connectionFrom'),
  plain(
    ['postgres', 'statement'],
    ['UPDATE t SET s = $role', 'UPDATE t SET e = $epoch WHERE u = $unit'],
    ['UPDATE t SET s = $bot', /uses \$bot, but there are only/],
  ),
  ...secret('ping', 'urlFrom'),
  plain(['ping', 'everySeconds'], [10, 300], [5, /at least 10/]),
  plain(['ping', 'onlyWhenReady'], [true, false], ['yes', /true or false/]),
];
