import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selfContainedRules } from '../../../controller/adapters/redis/acl-list.ts';
import { usersIn } from '../../../controller/adapters/redis/probe/user-list.ts';
import { type UsersOfServer, userGaps } from '../../../reconcilers/facts/clients/locked-out.ts';

const server = (rules: string, more: UsersOfServer = {}): UsersOfServer => ({
  users: usersIn([`user app ${rules}`]),
  version: 'Redis 7.0.15',
  ...more,
});
const lack = (from: UsersOfServer, to: UsersOfServer) => userGaps(from, to)[0]?.lack();

const cases: readonly (readonly [from: string, to: string, lack: string | undefined])[] = [
  ['on #1 +@all', 'off #1 +@all', 'is disabled'],
  ['off #1 +@all', 'off #2 -@all', undefined],
  ['on #1 #2 +@all', 'on #1 +@all', 'lacks a password'],
  ['on #1 +@all', 'on #2 #1 +@all', undefined],
  ['on nopass +@all', 'on #1 +@all', 'needs a password'],
  ['on #1 +@all', 'on nopass +@all', undefined],
  ['on -@all +get +set', 'on -@all +set +del +get', undefined],
  ['on -@all +get +set', 'on -@all +get', 'lacks +set'],
  ['on -@all +@read', 'on -@all +@read -get', 'lacks +get'],
  ['on +@all -keys', 'on +@all', undefined],
  ['on +@all', 'on +@all -@dangerous', 'lacks +@dangerous'],
  ['on -@all -@slow +@read', 'on -@all +@read -@slow', 'lacks +@read'],
  ['on ~app:1:* +@all', 'on ~app:* +@all', undefined],
  ['on ~app:* +@all', 'on ~app:1:* +@all', 'lacks ~app:*'],
  ['on ~a:*:x +@all', 'on ~*:x +@all', undefined],
  ['on ~a* +@all', 'on %R~* +@all', 'lacks ~a*'],
  ['on ~a* +@all', 'on %R~* %W~a* +@all', undefined],
  ['on &* +@all', 'on resetchannels +@all', 'lacks &*'],
  ['on &* -@all +get', 'on resetchannels -@all +get', undefined],
  ['on &news +@all', 'on &n* +@all', undefined],
  ['on &ne* +@all', 'on &n* +@all', 'lacks &ne*'],
  ['on alldbs +@all', 'on db=0,1 +@all', 'lacks alldbs'],
  ['on db=1 +@all', 'on db=0,1 +@all', undefined],
  ['on -@all (~log) -@all +get)', 'on ~log) -@all +get', undefined],
  ['on ~a -@all +set (~log -@all +get)', 'on ~a -@all +set', 'lacks +get ~log'],
];

for (const [from, to, expected] of cases)
  test(`a user with "${from}" that moves to "${to}" ${expected ?? 'loses nothing'}`, () =>
    assert.equal(lack(server(from), server(to)), expected));

test('the default user must keep a password, since AUTH fails without one', () => {
  const [from, to] = ['#1', 'nopass'].map((rule) => ({ users: usersIn([`user default on ${rule} +@all`]) }));
  assert.match(lack(from ?? {}, to ?? {}) ?? '', /AUTH fails/);
});

test('between releases, command rules compare by their categories or not at all', () => {
  const old = { version: 'Redis 6.2.6', categories: { read: ['get', 'mget'], admin: ['config'] } };
  const categories = { read: ['get', 'mget', 'vsim'], admin: ['config|get', 'config|set'], slow: ['config'] };
  const from = server('on -@all +get +mget +config', old);
  const to = (rules: string) => server(`on -@all ${rules}`, { version: 'Redis 8.8.0', categories });
  assert.equal(lack(from, to('+@read +@admin')), undefined);
  assert.equal(lack(from, to('+@read -mget +config|get')), 'lacks +config|set +mget');
  assert.equal(lack(to('+@read'), from), undefined);
  assert.equal(lack(from, server('on -@all +@read', { version: 'Redis 8.8.0' })), undefined);
});

test('a server that does not list its users shows no difference', () => {
  assert.deepEqual(userGaps(server('on +@all'), {}), []);
  assert.equal(lack({ users: usersIn(['user constructor on']) }, { users: {} }), 'is missing');
});

const withRoles = (rules: string, ...roles: string[]): UsersOfServer => ({
  users: usersIn([...roles.map((role) => `role ${role}`), `user app on #1 ${rules}`]),
});

test("a role's permissions count for its members, and a role is no user", () => {
  const from = withRoles('-@all role=shop,app', 'app ~log -@all +get', 'shop ~cart:* ~order:* -@all +set');
  assert.deepEqual(Object.keys(from.users ?? {}), ['app']);
  assert.deepEqual(from.users?.app?.flags, []);
  const smaller = withRoles('-@all role=shop,app', 'app ~log -@all +get', 'shop ~cart:* -@all +set');
  assert.equal(lack(from, smaller), 'lacks ~order:*');
  assert.equal(lack(smaller, from), undefined);
  assert.equal(lack(from, withRoles('~* -@all +get +set')), undefined);
  assert.equal(lack(from, withRoles('-@all role=x', 'x ~log -@all +get (~* -@all +set)')), undefined);
  assert.match(lack(from, withRoles('-@all', 'shop ~* +@all')) ?? '', /^lacks /);
});

test('a user that is saved for the next start needs no role there', () => {
  const lines = [
    'role app ~a -@all +info (~b -@all +get)',
    'role other +@all',
    'user app on #1 -@all role=app',
  ];
  assert.equal(selfContainedRules(lines, 'app')?.join(' '), 'on #1 -@all (~a -@all +info) (~b -@all +get)');
});

test("the servers' command categories are expanded once, however many users differ", () => {
  let reads = 0;
  const categories = {
    get read() {
      reads += 1;
      return ['get', 'mget'];
    },
  };
  const tenants = (rules: string): UsersOfServer => ({
    users: usersIn(Array.from({ length: 200 }, (_, at) => `user t${at} on -@all ${rules} +select|${at}`)),
    categories,
  });
  assert.equal(userGaps(tenants('+@read'), tenants('+get')).length, 200);
  assert.equal(reads, 2);
});

test('a user is compared alike with few and with many patterns and selectors', () => {
  for (const count of [1, 100]) {
    const fillers = Array.from({ length: count }, (_, at) => `~pad${at}:* (~log${at} +set)`);
    const from = server(`on ~app:1:* %R~jobs ~lock +get ${fillers.join(' ')}`);
    const to = server(`on ~app:* ~job* %R~lock +get ${fillers.toReversed().join(' ')}`);
    assert.equal(lack(from, to), 'lacks ~lock');
  }
});
