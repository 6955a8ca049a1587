import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fixedReplicaRole, type StartView } from '../../../reconcilers/adopt/start-role.ts';
import type { LoadedConfig } from '../../../reconcilers/plan/settings/config-rewrite.ts';

const config: LoadedConfig = {
  file: '/etc/redis/redis.conf',
  rejectsDuplicates: true,
  users: [],
  modules: [],
  wasRewritten: false,
  isVouchedFor: false,
};
const primary: StartView = { config, roleCommands: 0, processId: 812, dataFolder: '/data' };
const replica: StartView = { ...primary, replicaOf: { host: 'a', port: 6379 } };
const having = (more: Partial<LoadedConfig>) => ({ config: { ...config, ...more } });
const noFile = having({ file: undefined });

const cases: readonly (readonly [string, StartView, RegExp?])[] = [
  ['a replica with a config file', replica],
  ['a replica without one', { ...replica, ...noFile }, /was started with replicaof.* REPLICAOF a 6379$/],
  ['a primary without one', { ...primary, ...noFile }],
  ['a server that one command has made a replica', { ...replica, ...noFile, roleCommands: 1 }],
  ['a replica that was promoted', { ...primary, ...noFile, roleCommands: 1 }, /may have been.*replicaof\.$/],
  ['a replica after two commands', { ...replica, ...noFile, roleCommands: 2 }, /may have been started/],
  ['a replica with modules', { ...replica, ...having({ modules: ['json'] }) }, /modules/],
  ['a replica with ACL users', { ...replica, ...having({ users: ['shop'] }) }, /ACL users/],
  ['a container with a mounted file', { ...replica, processId: 1 }, /outside its data folder/],
  [
    'a container with its file on the volume',
    { ...replica, processId: 1, ...having({ file: '/data/r.conf' }) },
  ],
];

for (const [server, start, message] of cases)
  test(`${server} is ${message === undefined ? 'no' : 'an'} obstacle for the role that it starts in`, () => {
    assert.match(fixedReplicaRole('b', start)?.message ?? 'none', message ?? /^none$/);
  });
