import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usersIn } from '../../../../controller/adapters/redis/probe/user-list.ts';
import type { Effect } from '../../../../reconcilers/action.ts';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { missingPasswords } from '../../../../reconcilers/findings/missing-passwords.ts';
import {
  passwordRotation,
  rotationActions,
} from '../../../../reconcilers/plan/settings/password-rotation.ts';
import { simSpec } from '../../../support/world/sim-group.ts';
import { ago, groupOf, primaryView, replicaOf } from '../../group-of.ts';

const auth = { passwordFrom: { env: 'PASSWORD' }, keepFormerSeconds: 60 };
const spec = { redis: { ...simSpec(['ct100', 'ct101']).redis, auth } };

type Password = 'former' | 'both' | 'accepted' | 'only';

/** ct101 takes these passwords, and would log in to ct100 with the right one or not. */
const standby = (password: Password, replicationLogin: 'right' | 'wrong' = 'right') =>
  replicaOf('ct100', { password, replicationLogin });
const withPasswords = (rules: string) => ({ users: usersIn([`user default on ${rules} +@all`]) });
const open = { password: 'former', replicationLogin: 'wrong', ...withPasswords('nopass') } as const;
const unreachable: RedisView = { state: 'silent' };
const begun = { startTime: ago(90) };
const until = (seconds: number) => ({ ...begun, formerUntil: ago(seconds) });

/** What ct100 takes, how ct101 answers, what is on record, what is done, and what is on record then. */
const cases: readonly (readonly [
  string,
  Password,
  RedisView,
  object | undefined,
  readonly string[],
  object | undefined,
])[] = [
  ['nothing was changed', 'only', standby('only'), undefined, [], undefined],
  [
    'both take only the former one',
    'former',
    standby('former'),
    undefined,
    ['accept ct100', 'accept ct101'],
    { startTime: ago(0) },
  ],
  ['both took the new one before we knew it', 'both', standby('both'), undefined, [], { startTime: ago(0) }],
  ['somebody has a password of his own', 'accepted', standby('accepted'), undefined, [], undefined],
  ['ct101 does not take the new one yet', 'accepted', standby('former'), begun, ['accept ct101'], begun],
  ['ct101 still logs in with the former one', 'accepted', standby('accepted', 'wrong'), begun, [], begun],
  [
    'both use the new one: clients have 60 s from now',
    'accepted',
    standby('accepted'),
    begun,
    [],
    until(-60),
  ],
  [
    'ct101 has joined without the previous one',
    'both',
    standby('only'),
    until(-9),
    ['share ct101'],
    until(-9),
  ],
  [
    'ct100 has restarted without the previous one',
    'only',
    standby('accepted'),
    until(-9),
    ['share ct100'],
    until(-9),
  ],
  [
    'ct101 lacks the previous one, which has expired',
    'both',
    standby('only'),
    until(0),
    ['retire ct100'],
    until(0),
  ],
  [
    'ct101 has come back without any password',
    'only',
    replicaOf('ct100', open),
    undefined,
    ['first ct101'],
    undefined,
  ],
  ['the clients still have a second', 'accepted', standby('accepted'), until(-1), [], until(-1)],
  [
    'the clients have had their time',
    'accepted',
    standby('accepted'),
    until(0),
    ['retire ct100', 'retire ct101'],
    until(0),
  ],
  [
    'the clients have had their time, and ct101 does not answer',
    'accepted',
    unreachable,
    until(0),
    [],
    until(0),
  ],
  [
    'ct101 returns with a password that was revoked',
    'only',
    standby('former'),
    undefined,
    ['accept ct101'],
    { startTime: ago(0), formerUntil: ago(0) },
  ],
  ['it still lacks the present one', 'only', standby('former'), until(5), ['accept ct101'], until(5)],
  [
    'ct101 returns with both',
    'only',
    standby('both'),
    undefined,
    [],
    { startTime: ago(0), formerUntil: ago(0) },
  ],
  ['both take only the new one', 'only', standby('only'), until(0), [], undefined],
];

const textOf = (action: Effect) => action.kind === 'rotatePassword' && `${action.stage} ${action.node}`;

for (const [what, password, ct101, known, actions, record] of cases)
  test(`${actions.join(', ') || 'no password is touched'} when ${what}`, () => {
    const ct100 = primaryView({ password, replicationLogin: 'right' });
    const status = known === undefined ? {} : { passwordRotation: { ...begun, ...known } };
    const group = groupOf({ spec, status, nodes: { ct100: { redis: ct100 }, ct101: { redis: ct101 } } });
    assert.deepEqual(rotationActions(group).map(textOf), actions);
    assert.deepEqual(passwordRotation(group), record);
  });

test('a node whose other password is an even earlier one gets the previous one too', () => {
  const ct100 = { redis: primaryView({ password: 'both', ...withPasswords('#3 #2') }) };
  const ct101 = { redis: replicaOf('ct100', { password: 'both', ...withPasswords('#3 #1') }) };
  const group = groupOf({ spec, status: { passwordRotation: until(-9) }, nodes: { ct100, ct101 } });
  assert.deepEqual(rotationActions(group).map(textOf), ['share ct101']);
});

test('a node without the previous password is reported only if it cannot be given it', () => {
  const factsWith = (ct100: RedisView, paused: boolean) => {
    const nodes = { ct100: { redis: ct100 }, ct101: { redis: standby('only') } };
    const group = groupOf({ spec: { ...spec, paused }, status: { passwordRotation: until(-9) }, nodes });
    return missingPasswords(group).map(({ fact }) => fact);
  };
  const reported = ['Redis on ct101 does not accept the previous password.'];
  assert.deepEqual(factsWith(primaryView({ password: 'both' }), false), []);
  assert.deepEqual(factsWith(primaryView({ password: 'both' }), true), reported);
  assert.deepEqual(factsWith(unreachable, false), reported);
});

test('a first password waits for a host whose watchdog cannot be given it, and status says so', () => {
  const ct101 = { redis: replicaOf('ct100', open), host: { state: 'silent' } } as const;
  const group = groupOf({ spec, nodes: { ct100: { redis: primaryView(open) }, ct101 } });
  assert.deepEqual(rotationActions(group), []);
  assert.match(
    missingPasswords(group)[0]?.message ?? '',
    /without a password\. The host of ct101 is unreachable/,
  );
});
