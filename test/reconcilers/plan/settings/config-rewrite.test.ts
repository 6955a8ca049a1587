import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Declaration,
  type LoadedConfig,
  rewriteHazard,
} from '../../../../reconcilers/plan/settings/config-rewrite.ts';

const file = '/redis.conf';
const plain: LoadedConfig = {
  file,
  rejectsDuplicates: true,
  users: [],
  modules: [],
  wasRewritten: false,
  isVouchedFor: false,
};
const at = (kind: Declaration['kind'], place: string): Declaration => ({ kind, name: 'x', place });
const unread = at('unread', '-');

const cases: readonly [string, Partial<LoadedConfig>, Declaration[] | undefined, RegExp?][] = [
  ['an included user', {}, [at('user', '/users.conf')], /users.conf/],
  ['an included user on Redis 6.2', { rejectsDuplicates: false }, [at('user', '/users.conf')]],
  ['a visible conflict despite Always', { isVouchedFor: true }, [at('loadmodule', '-')], /command line/],
  ['a module in the file itself', { modules: ['x'] }, [at('loadmodule', file), unread]],
  ['a module of unknown origin', { modules: ['x'], wasRewritten: true }, [unread], /module x/],
  ['a user of unknown origin', { users: ['x'] }, [unread], /user x/],
  ['a user and a module added at run time', { users: ['x'], modules: ['x'] }, []],
  ['no host, user or module', {}, undefined],
  ['a module and no host', { modules: ['x'] }, undefined, /without access to the host/],
  ['a module, no host and Always', { modules: ['x'], isVouchedFor: true }, undefined],
  ['no host after an earlier rewrite', { users: ['x'], wasRewritten: true }, undefined],
];

for (const [what, loaded, declared, why] of cases)
  test(`CONFIG REWRITE is ${why ? 'skipped' : 'sent'} with ${what}`, () => {
    assert.match(rewriteHazard({ loaded: { ...plain, ...loaded }, declared }) ?? '', why ?? /^$/);
  });
