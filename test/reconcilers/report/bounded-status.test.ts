import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usersIn } from '../../../controller/adapters/redis/probe/user-list.ts';
import { gapTexts, userGaps } from '../../../reconcilers/facts/clients/locked-out.ts';
import { rewriteHazard } from '../../../reconcilers/plan/settings/config-rewrite.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { withRedis } from '../with-redis.ts';

const converged = async () => (await settledGroup(['a', 'b'])).situation();
const many = <T>(item: (at: number) => T): T[] => Array.from({ length: 2_000 }, (_, at) => item(at));
const long = 'x'.repeat(100_000);
const tenants = (rules: string) => ({ users: usersIn(many((at) => `user tenant-${at} on ${rules}`)) });
const noUsers = { users: {} };

const cases: readonly (readonly [what: string, a: object, b: object, subject: string])[] = [
  ['users that the standby lacks', tenants('+@all'), noUsers, 'b/user'],
  ['users that the primary lacks', noUsers, tenants('+@all'), 'b/user'],
  ['users with other rules', tenants('+@all'), tenants('-@all +get'), 'b/user'],
  ['a long user name', { users: usersIn([`user ${long} on`]) }, noUsers, 'b/user/xxx'],
  ['modules', { modules: many((at) => `module-${at}`) }, {}, 'b/module'],
  ['a long setting', { config: { save: many(() => '60 1').join(' ') } }, { config: { save: '' } }, 'b/save'],
  [
    'replicas outside the group',
    {
      replicas: many((at) => ({
        host: long.slice(0, 250),
        port: at + 1,
        state: 'online',
        offset: 0,
        lagSeconds: 0,
      })),
    },
    {},
    'a',
  ],
];

for (const [what, a, b, subject] of cases)
  test(`status stays small with ${what}`, async () => {
    const situation = await converged();
    const { status } = reconcile(withRedis(situation, { a, b }));
    const findings = status.findings?.filter(({ reason }) => /SettingsDiffer|ReplicaNotInSpec/.test(reason));
    assert.deepEqual(
      findings?.map((one) => one.subject.slice(0, subject.length)),
      [subject],
    );
    assert.ok(JSON.stringify({ ...status, nodes: undefined }).length < 12_000);
  });

test('a user that was acknowledged by name stays so among many, and hides none of them', async () => {
  const seen = withRedis(await converged(), { a: tenants('+@all'), b: noUsers });
  const acknowledge = [{ reason: 'SettingsDiffer', subject: 'b/user/tenant-7' }];
  const { findings = [] } = reconcile({ ...seen, spec: { ...seen.spec, acknowledge } }).status;
  assert.deepEqual(
    findings.filter(({ reason }) => reason === 'SettingsDiffer').map((one) => [one.fact, one.acknowledged]),
    [
      ['1999 ACL users differ between a and b.', undefined],
      ['The ACL user tenant-7 is missing on b.', true],
    ],
  );
});

test('the record of a change of primary stays small with long names and rules', () => {
  const server = (rules: string) => ({ users: usersIn([`user ${long} on ${rules} +@all`]) });
  const gaps = userGaps(server(`~${long} ${many((at) => `~${at}:*`).join(' ')}`), server('~other'));
  assert.equal(gaps.length, 1);
  assert.ok(gapTexts(gaps, 'b').join().length < 1_000);
});

test('the warning about CONFIG REWRITE names only a few users and roles', () => {
  const loaded = { file: 'redis.conf', rejectsDuplicates: true, wasRewritten: false, isVouchedFor: false };
  const hazard = (users: string[], roles: string[]) =>
    rewriteHazard({ loaded: { ...loaded, users, roles, modules: [] }, declared: undefined }) ?? '';
  assert.match(hazard(many(String), []), /^Redis has user 0, user 1, user 2, user 3, user 4 and 1995 more, /);
  assert.match(hazard([], ['shop']), /^Redis has role shop, /);
});
