/** Lived-in installations: each has data, and one more trait that has turned good advice into harm. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { mainFile } from '../../support/controller/controller-process.ts';
import { RedisServer, type RedisServerOptions } from '../../support/redis/redis-server.ts';
import type { RedisStage, RedisStageOptions } from '../../support/redis/redis-stage.ts';
import { failSaves, set } from './redis-faults.ts';

/** What a case may need, and an installation lack. */
export type Ability = 'units' | 'aof' | 'saves';

export interface Installation {
  readonly has: string;
  readonly lacks?: readonly Ability[];
  /** The controller may not rewrite its config files, so it is not ready for a failover to begin with. */
  readonly isNeverRewritten?: true;
  /** Why this machine cannot build it. */
  readonly skip?: string | false;
  readonly server?: (t: TestContext) => RedisServerOptions;
  readonly launch?: RedisStageOptions['launch'];
  readonly auth?: (stage: RedisStage) => object;
  /** Runs once the servers have their data. It may return a check of its own, for after each step. */
  readonly prepare?: (stage: RedisStage, t: TestContext) => Promise<(() => Promise<void>) | undefined>;
}

function ownFile(t: TestContext, name: string, text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-advice-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** A module that has only a name. Like any other, it cannot be loaded twice. */
const moduleSource = `int RedisModule_OnLoad(void **context) {
  int (*find)(const char *, void *) = context[0];
  int (*isTaken)(const char *);
  void (*register_as)(void *, const char *, int, int);
  find("RedisModule_IsModuleNameBusy", &isTaken);
  find("RedisModule_SetModuleAttribs", &register_as);
  if (isTaken("orders")) return 1;
  register_as(context, "orders", 1, 1);
  return 0;
}`;

function includedModule(t: TestContext): RedisServerOptions {
  const source = ownFile(t, 'orders.c', moduleSource);
  execFileSync('cc', ['-shared', '-fPIC', '-o', `${source}.so`, source]);
  return { config: [`include ${ownFile(t, 'modules.conf', `loadmodule ${source}.so\n`)}`] };
}

async function neighbours({ nodes }: RedisStage, t: TestContext): Promise<() => Promise<void>> {
  const servers = await Promise.all(nodes.map(({ port }) => RedisServer.start({ password: '', port })));
  t.after(() => Promise.all(servers.map((server) => server.stop())));
  const files = () => servers.map(({ configFile }) => readFileSync(configFile, 'utf8'));
  const before = files();
  return async () => {
    for (const server of servers) {
      const commands = String(await server.call('INFO', 'commandstats')).match(/(?<=^cmdstat_)[^:]+/gm) ?? [];
      const foreign = commands.filter((name) => !/^(info|ping|hello|client\|set)/.test(name));
      assert.deepEqual(foreign, [], 'the neighbour got a command');
    }
    assert.deepEqual(files(), before);
  };
}

const password = 'lived-in';
const variable = 'UNDERSTUDY_ADVICE_PASSWORD';
const nobody = { uid: 65_534, gid: 65_534 };
const canRunAsNobody = spawnSync('test', ['-r', mainFile, '-a', '-x', process.execPath], nobody).status === 0;

export const installations: readonly Installation[] = [
  { has: 'only data' },
  { has: 'snapshots without an AOF', lacks: ['aof', 'units'] },
  {
    has: 'nearly full memory',
    prepare: async ({ a, nodes }) => {
      // Large enough for the rest to hold the backlog and the clients' buffers.
      for (let at = 0; at < 60; at += 1) await a.call('SETRANGE', `archive:${at}`, 500_000, '.');
      const limit = Math.ceil(Number(await a.info('used_memory')) / 0.91);
      for (const node of nodes) {
        await node.call('CONFIG', 'SET', 'maxmemory', limit);
        await set(node, 'maxmemory-policy', 'allkeys-lru');
        await node.call('CONFIG', 'REWRITE');
      }
      return async () => {
        for (const node of nodes) assert.equal(await node.info('evicted_keys'), '0');
      };
    },
  },
  {
    has: 'failing saves',
    lacks: ['aof', 'saves'],
    server: () => ({ settings: { 'stop-writes-on-bgsave-error': 'no' } }),
    prepare: async ({ nodes }) => {
      for (const node of nodes) await failSaves(node);
    },
  },
  {
    has: 'an included ACL user',
    isNeverRewritten: true,
    server: (t) => ({ config: [`include ${ownFile(t, 'users.conf', 'user shop on >shop ~* &* +@all\n')}`] }),
  },
  { has: 'protected mode', server: () => ({ settings: { 'protected-mode': 'yes' } }) },
  {
    has: 'a module',
    isNeverRewritten: true,
    skip: spawnSync('cc', ['--version']).status !== 0 && 'needs a C compiler',
    server: includedModule,
  },
  { has: 'a neighbour Redis on 127.0.0.1', server: () => ({ host: '127.0.0.2' }), prepare: neighbours },
  {
    has: 'a password in a variable',
    server: () => ({ password }),
    auth: () => {
      process.env[variable] = password;
      return { passwordFrom: { env: variable } };
    },
  },
  {
    has: 'a controller without root or systemd',
    lacks: ['units'],
    skip: !canRunAsNobody && 'needs root, and a checkout that other users can read',
    server: () => ({ password }),
    launch: { spawn: { ...nobody, cwd: '/', env: { PATH: process.env.PATH } } },
    auth: ({ passwordFile }) => ({ passwordFrom: { file: passwordFile } }),
    // The secret belongs to root, as one that is mounted into a container.
    prepare: async ({ folder, passwordFile }) => {
      chownSync(folder, nobody.uid, nobody.gid);
      chmodSync(passwordFile, 0o644);
    },
  },
];
