import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../../reconcilers/action.ts';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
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

for (const [what, password, ct101, open, actions, record] of cases)
  test(`${actions.join(', ') || 'no password is touched'} when ${what}`, () => {
    const ct100 = primaryView({ password, replicationLogin: 'right' });
    const status = open === undefined ? {} : { passwordRotation: { ...begun, ...open } };
    const group = groupOf({ spec, status, nodes: { ct100: { redis: ct100 }, ct101: { redis: ct101 } } });
    assert.deepEqual(rotationActions(group).map(textOf), actions);
    assert.deepEqual(passwordRotation(group), record);
  });
